package io.stoker.agent.loop;

import io.stoker.agent.core.AgentAction;
import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ElasticPool;
import io.stoker.agent.process.GuardTable;
import io.stoker.agent.process.LeaseGuard;
import io.stoker.agent.process.ProcessWorkers;
import io.stoker.agent.work.InsideWorkers;
import io.stoker.model.edge.Periodic;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Delivers stops and notices outside the agent's loop, in order for each worker. They touch the
/// disk and `/proc`, so the lease guard sends a TERM or KILL that is blocked there.
public final class WorkerSignals {
    private static final int THREADS = 4;
    private static final long SLOW_MILLIS = 500;
    private static final long OVERDUE_MILLIS = 2_000;

    private record Pending(Stage stage, long since) {}

    private final ProcessWorkers processes;
    private final InsideWorkers inside;
    private final GuardTable guard;
    private final Consumer<AgentInput> core;
    private final Executor threads = pool("stoker-signals");

    /// No guard can stop a built-in workload, so its cancellation never queues behind the disk.
    private final Executor cancels = pool("stoker-cancels");

    private final Map<WorkerKey, CompletableFuture<Void>> last = new ConcurrentHashMap<>();
    private final Map<WorkerKey, Pending> pending = new ConcurrentHashMap<>();

    public WorkerSignals(
            ProcessWorkers processes,
            InsideWorkers inside,
            GuardTable guard,
            Consumer<AgentInput> core) {
        this.processes = processes;
        this.inside = inside;
        this.guard = guard;
        this.core = core;
    }

    public void tell(AgentAction.Tell tell) {
        WorkerKey key = tell.key();
        if (inside.runs(key)) {
            enqueue(
                    key,
                    tell.stage() == Stage.KILL ? threads : cancels,
                    () -> inside.tell(key, tell.stage()));
            return;
        }
        var signal = new Pending(tell.stage(), LeaseGuard.now());
        pending.put(key, signal);
        enqueue(
                key,
                threads,
                () -> {
                    boolean heard =
                            processes.tell(key, tell.stage(), tell.cause(), tell.leftMillis());
                    pending.remove(key, signal);
                    if (!heard) {
                        core.accept(new AgentInput.NoticeUnheard(key));
                    }
                });
    }

    public void askToSave(AgentAction.AskToSave ask) {
        if (!inside.runs(ask.key())) {
            enqueue(
                    ask.key(),
                    threads,
                    () -> {
                        if (!processes.askToSave(ask.key(), ask.why(), ask.leftMillis())) {
                            core.accept(new AgentInput.NoticeUnheard(ask.key()));
                        }
                    });
        }
    }

    public void advise(AgentAction.Advise advise) {
        enqueue(
                advise.key(),
                threads,
                () -> processes.advise(advise.key(), advise.intervalMillis()));
    }

    /// A TERM that is merely slow is left alone, because a second one could interrupt a save.
    public void passOverdueToGuard(long now, boolean diskStalled) {
        pending.forEach((key, signal) -> {
            if (now - signal.since() >= OVERDUE_MILLIS
                    && (signal.stage() == Stage.KILL || signal.stage() == Stage.TERM && diskStalled)
                    && pending.remove(key, signal)) {
                guard.order(key, signal.stage());
            }
        });
    }

    private void enqueue(WorkerKey key, Executor executor, Runnable task) {
        CompletableFuture<Void> next =
                last.getOrDefault(key, CompletableFuture.completedFuture(null))
                        .thenRunAsync(new Periodic(task), executor);
        last.put(key, next);
        next.thenRun(() -> last.remove(key, next));
    }

    private static Executor pool(String name) {
        return new ElasticPool(
                THREADS, SLOW_MILLIS, Thread.ofPlatform().daemon().name(name).factory());
    }
}
