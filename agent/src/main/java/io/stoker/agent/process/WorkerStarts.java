package io.stoker.agent.process;

import io.stoker.agent.account.UnconfirmedUser;
import io.stoker.agent.core.AgentAction;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.core.WorkerListener;
import io.stoker.agent.device.NodeDevices;
import io.stoker.agent.launch.MasterPort;
import io.stoker.agent.os.ElasticPool;
import io.stoker.agent.sandbox.JobUsers;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.start.Launcher;
import io.stoker.agent.start.PendingStart;
import io.stoker.agent.start.Restored;
import io.stoker.agent.start.WrapperWait;
import io.stoker.agent.workdir.StartMarker;
import io.stoker.model.ArrayTask;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Carries out starts so that one which hangs holds up no other, and aborts them. The deadlines are
/// the core's. Safe for any thread.
public final class WorkerStarts {

    /// Each hung start keeps a thread. Beyond this many, a job's retries and tasks wait without
    /// one.
    private static final int MAX_HUNG_PER_JOB = 64;

    private static final long RETRY_MILLIS = 1_000;

    private final ProcessWorkers workers;
    private final Launcher launch;
    private final WorkerListener listener;
    private final ElasticPool launchers = ProcessWorkers.pool("stoker-launch-");
    private final ElasticPool aborters = ProcessWorkers.pool("stoker-abort-");
    private final Map<WorkerKey, PendingStart> pending = new ConcurrentHashMap<>();

    /// The starts that have a thread, each with its array or job.
    private final Map<PendingStart, Long> launching = new ConcurrentHashMap<>();

    /// The last step of workers that have a process, but whose [StartMarker] was not seen cleared.
    private final Map<WorkerKey, AgentInput.StartWaits> inWrappers = new ConcurrentHashMap<>();

    private final AtomicLong launched = new AtomicLong();
    private final Set<WorkerKey> reported = ConcurrentHashMap.newKeySet();
    private final Map<WorkerKey, WorkerExit> killed = new ConcurrentHashMap<>();

    WorkerStarts(ProcessWorkers workers, Launcher launch, WorkerListener listener) {
        this.workers = workers;
        this.launch = launch;
        this.listener = listener;
    }

    /// @param leaseEndsAt when the lease and the worker's `lostAfter` end, on the agent's clock
    public PendingStart begin(WorkerKey key, LongSupplier leaseEndsAt) {
        var start = new PendingStart(key, leaseEndsAt);
        pending.put(key, start);
        start.reportTo(listener);
        return start;
    }

    /// {@return false if the start was aborted; otherwise the caller reports its result}
    public boolean finish(PendingStart start) {
        pending.remove(start.key(), start);
        return start.finish();
    }

    /// Makes the worker's process soon, and tells the listener.
    ///
    /// @param restored the checkpoint that was put back for it, if there is one
    public void launch(PendingStart start, Order.StartWorker order, Optional<Restored> restored) {
        long job = order.spec().task().map(ArrayTask::arrayId).orElse(order.jobId());
        List<PendingStart> hung =
                launching.entrySet().stream()
                        .filter(one ->
                                one.getValue() == job && !pending.containsKey(one.getKey().key()))
                        .map(Map.Entry::getKey)
                        .toList();
        if (hung.size() >= MAX_HUNG_PER_JOB) {
            start.step(hung.getFirst().step().what(), hung.getFirst().step().detail());
            CompletableFuture.runAsync(
                    () -> launch(start, order, restored),
                    CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS));
            return;
        }
        start.step("the starts before it", "", 0, launched::get);
        launch.node().gangs().set(start.key(), order.gang());
        launchers.execute(() -> {
            launched.incrementAndGet();
            launching.put(start, job);
            try {
                run(start, order, restored);
            } finally {
                launching.remove(start);
            }
        });
    }

    private void run(PendingStart start, Order.StartWorker order, Optional<Restored> restored) {
        WorkerKey key = start.key();
        LiveWorker worker;
        try {
            Optional<LiveWorker> warm = workers.spares().promote(start, order);
            worker =
                    warm.isPresent()
                            ? warm.get()
                            : LiveWorker.of(launch.start(start, order, restored));
        } catch (IOException | RuntimeException | Program.NotRunnable | MasterPort.Taken failed) {
            fail(start, exitOf(failed));
            return;
        }
        if (finish(start)) {
            workers.watch(key, worker);
            inWrappers.put(key, start.step());
        } else {
            launch.cleanUp(key);
        }
    }

    private static WorkerExit exitOf(Exception failed) {
        String message = String.valueOf(failed.getMessage());
        return switch (failed) {
            case Program.NotRunnable notRunnable -> notRunnable.exit();
            case JobUsers.UnknownAccount _, UnconfirmedUser _ ->
                    WorkerExit.refusal(WorkerExit.NO_ACCOUNT, Cause.NODE, message);
            // The next attempt has another port.
            case MasterPort.Taken _ -> new WorkerExit(126, Cause.NETWORK, message);
            case NodeDevices.ChannelTaken _ -> WorkerExit.refusal(126, Cause.NETWORK, message);
            case PendingStart.LeaseOver _ ->
                    new WorkerExit(
                            126,
                            Cause.NODE,
                            "it could not be started in time: this node's lease is over");
            case IllegalArgumentException _ -> mistake(message);
            case Exception _ when message.contains("Argument list too long") ->
                    mistake("arguments and environment are longer than this kernel allows");
            case Exception _ when message.contains("null character") ->
                    mistake("expected text without NUL characters in arguments and environment");
            default ->
                    WorkerExit.refusal(126, Cause.NODE, "this node could not start it: " + failed);
        };
    }

    private static WorkerExit mistake(String message) {
        return new WorkerExit(126, Cause.USER_ERROR, "run: " + message);
    }

    /// Ends a start that has no process. After an abort, it only releases what the start took
    /// since.
    public void fail(PendingStart start, WorkerExit exit) {
        if (finish(start)) {
            workers.fail(start.key(), exit);
        } else {
            launch.cleanUp(start.key());
        }
    }

    /// Ends a worker whose program has not run, whatever its start waits for. Does not block.
    ///
    /// @return whether it is certain already that the worker gets no process
    public boolean abort(WorkerKey key, WorkerExit exit) {
        PendingStart start = pending.get(key);
        boolean aborted = start != null && start.abort();
        aborters.execute(() -> {
            if (aborted || start != null && takeFromShim(key) && start.finish()) {
                pending.remove(key);
                workers.fail(key, exit);
            } else if (inWrappers.containsKey(key) && marker(key).isSet()) {
                killed.put(key, exit);
                workers.tell(key, AgentAction.Stage.KILL, exit.cause(), 0);
            }
        });
        return aborted;
    }

    /// A new process can hang while it enters its workdir. Its shim then finds the worker taken.
    private boolean takeFromShim(WorkerKey key) {
        try {
            return marker(key).directory().claim();
        } catch (IOException unwritable) {
            return false;
        }
    }

    private StartMarker marker(WorkerKey key) {
        return new StartMarker(launch.directory(key));
    }

    /// Watches the wrappers of a worker that an earlier agent started.
    void adopt(WorkerKey key) {
        inWrappers.put(key, WrapperWait.afterAdoption(key, marker(key).directory()));
    }

    /// Tells the listener which processes have not reached their programs. One thread at a time.
    void poll() {
        inWrappers.forEach((key, step) -> {
            if (workers.find(key).isEmpty() || !marker(key).isSet()) {
                inWrappers.remove(key);
                if (reported.remove(key)) {
                    listener.progress(new AgentInput.ProgramRuns(key));
                }
            } else if (reported.add(key)) {
                listener.progress(step);
            }
        });
    }

    Set<WorkerKey> pending() {
        return pending.keySet();
    }

    /// {@return the exit of a worker whose process an abort has killed, once}
    Optional<WorkerExit> takeAborted(WorkerKey key) {
        return Optional.ofNullable(killed.remove(key));
    }

    void close() {
        pending.values().forEach(PendingStart::abort);
        launchers.shutdown();
        aborters.shutdown();
    }
}
