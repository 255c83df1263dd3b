package io.stoker.bench.realistic;

import io.stoker.bench.throughput.ManyAgents;
import io.stoker.model.Cause;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.StartWorker;
import io.stoker.protocol.proto.StopWorker;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.protocol.proto.WorkerExited;
import io.stoker.protocol.proto.WorkerStarted;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Answers the controller's orders as agents do, without processes: a worker starts at once, and
/// ends after its `duration_ms` or when it is told to stop.
final class StandInWorkers implements ManyAgents.Listener, AutoCloseable {

    private static final int TERMINATED = 143;

    private record Worker(long jobId, long epoch, int rank) {}

    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().name("stand-in-workers").daemon().factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    /// Owned by the timer's thread.
    private final Map<Worker, Future<?>> running = new HashMap<>();

    private final AtomicLong started = new AtomicLong();
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong stopped = new AtomicLong();
    private long reports;

    /// Gangs so far, counted by their rank 0.
    record Counts(long started, long completed, long stopped) {}

    Counts counts() {
        return new Counts(started.get(), completed.get(), stopped.get());
    }

    @Override
    public void received(ToAgent message, Consumer<FromAgent> reply) {
        if (message.hasStart()) {
            timer.execute(() -> start(message.getStart(), reply));
        } else if (message.hasStop()) {
            timer.execute(() -> stop(message.getStop(), reply));
        }
    }

    private void start(StartWorker order, Consumer<FromAgent> reply) {
        var worker =
                new Worker(order.getJobId(), order.getEpoch(), order.getAllocation().getRank());
        // The controller repeats an order that it has no answer to yet.
        if (running.containsKey(worker)) {
            return;
        }
        long millis =
                order.getSpec().getWorkload().getBuiltin().getParametersList().stream()
                        .filter(pair -> pair.getName().equals("duration_ms"))
                        .mapToLong(pair -> Long.parseLong(pair.getValue()))
                        .sum();
        running.put(
                worker,
                timer.schedule(
                        () -> exit(worker, 0, Cause.SUCCESS.name(), completed, reply),
                        millis,
                        TimeUnit.MILLISECONDS));
        started.addAndGet(worker.rank() == 0 ? 1 : 0);
        reply.accept(
                FromAgent.newBuilder()
                        .setStarted(
                                WorkerStarted.newBuilder()
                                        .setJobId(worker.jobId())
                                        .setEpoch(worker.epoch())
                                        .setRank(worker.rank())
                                        .setReport(++reports))
                        .build());
    }

    private void stop(StopWorker order, Consumer<FromAgent> reply) {
        exit(
                new Worker(order.getJobId(), order.getEpoch(), order.getRank()),
                TERMINATED,
                order.getCause(),
                stopped,
                reply);
    }

    private void exit(
            Worker worker, int code, String cause, AtomicLong count, Consumer<FromAgent> reply) {
        Future<?> end = running.remove(worker);
        if (end != null) {
            end.cancel(false);
            count.addAndGet(worker.rank() == 0 ? 1 : 0);
        }
        reply.accept(
                FromAgent.newBuilder()
                        .setExited(
                                WorkerExited.newBuilder()
                                        .setJobId(worker.jobId())
                                        .setEpoch(worker.epoch())
                                        .setRank(worker.rank())
                                        .setCode(code)
                                        .setCause(cause)
                                        .setReport(++reports))
                        .build());
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
