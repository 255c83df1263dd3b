package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.chaos.history.Call;
import io.stoker.chaos.history.JobCall;
import io.stoker.chaos.history.JobModel;
import io.stoker.chaos.history.Linearizability;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import io.stoker.dist.TestWaits;
import io.stoker.model.JobState;
import io.stoker.spec.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/// Callers that submit, look up and cancel the same jobs at real controllers, one at each, and a
/// watcher who goes from one controller to the next. What they were told is put before the checkers
/// that trials use.
final class RealHistory implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int CALLS_A_JOB = 10;

    private final Map<Integer, List<Call<JobCall>>> calls = new ConcurrentHashMap<>();
    private final Map<Integer, Long> numbers = new ConcurrentHashMap<>();
    private final AtomicInteger turns = new AtomicInteger();
    private final RealWatcher watcher;
    private final Future<?> watching;
    private final ExecutorService people = Executors.newVirtualThreadPerTaskExecutor();
    private volatile boolean over;

    /// @param controllers each asks one controller alone
    RealHistory(List<ServerClient> controllers) {
        for (ServerClient one : controllers) {
            people.execute(() -> {
                for (; !over; TestWaits.pause(PAUSE)) {
                    call(one, turns.getAndIncrement());
                }
            });
        }
        watcher = new RealWatcher(controllers);
        watching = people.submit(watcher);
    }

    RealWatcher watcher() {
        return watcher;
    }

    private void call(ServerClient controller, int turn) {
        int job = turn / CALLS_A_JOB;
        Long number = numbers.get(job);
        List<Call<JobCall>> own = calls.computeIfAbsent(job, _ -> new CopyOnWriteArrayList<>());
        boolean submits = number == null || turn % CALLS_A_JOB == 3;
        boolean cancels = !submits && turn % CALLS_A_JOB == 5;
        long askedAt = System.nanoTime();
        try {
            JobCall told =
                    submits
                            ? submit(controller, job)
                            : cancels ? cancel(controller, number) : look(controller, number);
            own.add(new Call<>(askedAt, System.nanoTime(), told));
        } catch (ClientException failed) {
            if (submits || cancels) {
                own.add(
                        new Call<>(
                                askedAt,
                                Call.NEVER,
                                submits ? new JobCall.Submit(0) : new JobCall.Cancel(true)));
            } else if (failed.kind() == ClientException.Kind.NOT_FOUND) {
                own.add(
                        new Call<>(
                                askedAt,
                                System.nanoTime(),
                                new JobCall.Look(false, JobState.PENDING)));
            }
        }
    }

    private JobCall submit(ServerClient controller, int job) {
        long number =
                controller
                        .call(
                                "POST",
                                "/api/v1/jobs",
                                "application/json",
                                "{\"run\":\"true\",\"held\":true}",
                                "history-" + job)
                        .body()
                        .at("metadata.id")
                        .whole();
        numbers.put(job, number);
        return new JobCall.Submit(number);
    }

    private static JobCall cancel(ServerClient controller, long number) {
        controller.post("/api/v1/jobs/%d/cancel".formatted(number), new Json.Obj(Map.of()));
        return new JobCall.Cancel(true);
    }

    private static JobCall look(ServerClient controller, long number) {
        Json job = controller.get("/api/v1/jobs/%d?consistent=true".formatted(number));
        return new JobCall.Look(true, JobState.valueOf(job.at("status.state").text()));
    }

    /// Checks all of it, once it is closed.
    ///
    /// @param leader what it has is what was committed
    void check(ServerClient leader) {
        assertThat(calls.values().stream().flatMap(List::stream).map(Call::what))
                .contains(new JobCall.Look(true, JobState.CANCELLED));
        calls.values()
                .forEach(own ->
                        assertThat(Linearizability.holds(new JobModel(), own))
                                .as("%s", own)
                                .isTrue());
        watcher.check(leader);
    }

    @Override
    public void close() {
        over = true;
        watching.cancel(true);
        people.close();
    }
}
