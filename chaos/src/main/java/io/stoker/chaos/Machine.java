package io.stoker.chaos;

import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.agent.core.WorkerKey;
import io.stoker.chaos.world.NodeDisk;
import io.stoker.chaos.world.Program;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.generator.Draws;
import io.stoker.model.worker.Order;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// A machine with its GPUs and the processes of its workers. They outlive the agent, and leave an
/// exit code behind that the next agent finds.
final class Machine {

    private static final long MEAN_RUN_MILLIS = 1_200;

    /// Some run longer than any lease, or nobody would see what outlives one.
    private static final long MEAN_LONG_RUN_MILLIS = 25_000;

    private static final long REPLACING_RUN_MILLIS = 6_000;

    /// Longer than the guard of the lease needs to look.
    private static final long WAKING_MILLIS = 600;

    /// Longer than any save.
    private static final long SAVE_MILLIS = 450;

    private static final long STEPS_AN_EPOCH = 1_000;
    private static final double LONG_RUNS = 0.08;
    private static final WorkerExit KILLED =
            new WorkerExit(137, Cause.NODE, "killed with the agent or machine");

    /// Hears workers, as long as the agent lives.
    interface Ears {
        void down(WorkerKey key, WorkerExit exit);

        void said(WorkerKey key, CheckpointReport saved);
    }

    /// Sees processes come and go, as no part of Stoker can.
    interface Watcher {
        void began(int node, WorkerKey key, Order.StartWorker order);

        void saved(WorkerKey key, long step);

        /// It has exited with its work unfinished, in answer to a drain's signal.
        void interrupted(WorkerKey key);

        /// Its whole machine stands still.
        void paused(WorkerKey key);

        /// Its machine has run again for long enough to end it.
        void awake(WorkerKey key);

        /// It will run no more code, and has not ended.
        void killed(WorkerKey key);

        void ended(int node, WorkerKey key);
    }

    private record Work(WorkerKey key, Order.StartWorker order, boolean stubborn, long number) {}

    private final int number;
    private final long seed;
    private final Program kernel;
    private final Watcher watcher;
    private final Map<WorkerKey, Work> live = new TreeMap<>();
    private final Map<WorkerKey, WorkerExit> exits = new TreeMap<>();
    private final Map<WorkerKey, Integer> saves = new TreeMap<>();
    private final Map<WorkerKey, Long> exitedAt = new TreeMap<>();
    private final LongSupplier clock;
    private long pauses;
    private Optional<Ears> ears = Optional.empty();
    private long nextWork = 1;

    /// No worker can start while this is set.
    boolean diskFull;

    /// Every start is refused while this is set, and the agent finds nothing wrong.
    boolean lacksMount;

    final NodeDisk disk;

    /// How long the next start hangs or crawls.
    long startDelayMillis;

    /// How long the next process that is told to end stays in the kernel.
    long blockMillis;

    private final Set<WorkerKey> blocked = new TreeSet<>();
    private final Set<WorkerKey> killed = new TreeSet<>();

    /// @param number of its node, as this world counts them
    /// @param kernel in which everything on it runs
    Machine(int number, long seed, Program kernel, LongSupplier clock, Watcher watcher) {
        this.clock = clock;
        this.number = number;
        this.seed = seed;
        this.kernel = kernel;
        this.disk = new NodeDisk(kernel);
        this.watcher = watcher;
    }

    /// Who hears workers from now on; empty for nobody.
    void listen(Optional<Ears> now) {
        ears = now;
    }

    boolean runs(WorkerKey key) {
        return live.containsKey(key);
    }

    /// {@return whether a process runs no more code, and still holds its GPUs}
    boolean survivesKill(WorkerKey key) {
        return killed.contains(key);
    }

    long takeStartDelayMillis() {
        long millis = startDelayMillis;
        startDelayMillis = 0;
        return millis;
    }

    long pid(WorkerKey key) {
        return Optional.ofNullable(live.get(key)).orElseThrow().number();
    }

    /// {@return how a worker ended that does not run}
    WorkerExit exit(WorkerKey key) {
        return exits.getOrDefault(key, KILLED);
    }

    /// {@return the time since a worker's exit on this machine's clock, as `ExitTime` reads it}
    long exitAgoMillis(WorkerKey key) {
        long now = clock.getAsLong();
        return now - exitedAt.getOrDefault(key, now);
    }

    /// Starts the process of a worker. Its course is drawn from its name: the same in every run.
    void start(WorkerKey key, Order.StartWorker order) {
        Draws draws =
                Draws.stream(seed, "work/" + key.jobId() + "/" + key.epoch() + "/" + key.rank());
        var work = new Work(key, order, draws.happens(0.1), nextWork++);
        for (WorkerKey other : killed) {
            Allocation held = Objects.requireNonNull(live.get(other)).order().allocation();
            Allocation wanted = order.allocation();
            Violation.require(
                    (held.gpuMask() & wanted.gpuMask()) == 0
                            || held.milliEach() + wanted.milliEach() <= GpuRequest.WHOLE_MILLI,
                    "I1: job %d gets a GPU on which job %d survives KILL",
                    key.jobId(),
                    other.jobId());
        }
        live.put(key, work);
        exits.remove(key);
        watcher.began(number, key, order);
        long mean = draws.happens(LONG_RUNS) ? MEAN_LONG_RUN_MILLIS : MEAN_RUN_MILLIS;
        long runMillis =
                order.spec().time().expectedMillis() > 0
                        ? order.spec().time().expectedMillis()
                        : 20 + (long) draws.exponential(mean);
        boolean serves = !RolePrograms.isAwaited(order.spec(), order.gang().rankOf(key.rank()));
        WorkerExit drawn =
                draws.happens(serves ? 0.5 : 0.9)
                        ? WorkerExit.SUCCESS
                        : draws.happens(0.3)
                                ? new WorkerExit(137, Cause.OUT_OF_MEMORY, "out of memory")
                                        .withMemoryKill(true)
                                : WorkerExit.ofCode(1 + draws.below(3));
        WorkerExit exit = StallTrial.hasBadValue(order.spec()) ? WorkerExit.ofCode(1) : drawn;
        // A gang replaces workers only until one has finished.
        if (exit.cause() == Cause.SUCCESS && !order.gang().membership().peers().isEmpty()) {
            runMillis += REPLACING_RUN_MILLIS;
        }
        // Most servers end only when they are stopped.
        if (!serves || exit.cause() != Cause.SUCCESS || draws.happens(0.2)) {
            kernel.after(runMillis, () -> end(work, exit));
        }
    }

    /// Tells a worker a stage of its stop.
    ///
    /// @return whether it hears that
    boolean tell(WorkerKey key, Stage stage) {
        Work work = live.get(key);
        if (work == null) {
            return true;
        }
        if (blockMillis > 0 && blocked.add(key)) {
            kernel.after(blockMillis, () -> unblock(work));
            blockMillis = 0;
        }
        switch (stage) {
            case NOTICE -> {
                if (work.stubborn()) {
                    return false;
                }
                save(work);
            }
            case TERM -> {
                if (!work.order().gang().membership().peers().isEmpty()) {
                    // Also after it was removed from its gang.
                    kernel.after(1, () -> saved(work));
                }
                if (!work.stubborn()) {
                    kernel.after(5 + work.number() % 100, () -> end(work, WorkerExit.ofCode(143)));
                }
            }
            case KILL ->
                    kernel.after(1 + work.number() % 5, () -> kill(work, WorkerExit.ofCode(137)));
        }
        return true;
    }

    /// Asks a worker to save and go on. Every third job saves and exits with 0 instead.
    ///
    /// @return whether it hears that
    boolean askToSave(WorkerKey key, SaveReason why) {
        Work work = live.get(key);
        if (work != null && !work.stubborn()) {
            save(work);
            if (key.jobId() % 3 == 0) {
                kernel.after(SAVE_MILLIS, () -> exitsAfterSave(work, why));
            }
        }
        return work == null || !work.stubborn();
    }

    private void exitsAfterSave(Work work, SaveReason why) {
        if ((why == SaveReason.DRAIN || why == SaveReason.REQUEST)
                && live.get(work.key()) == work
                && !blocked.contains(work.key())) {
            watcher.interrupted(work.key());
        }
        end(work, WorkerExit.SUCCESS);
    }

    private void save(Work work) {
        kernel.after(50 + work.number() % 400, () -> saved(work));
    }

    /// Of every other job each worker saves a part.
    private void saved(Work work) {
        WorkerKey key = work.key();
        if (live.get(key) != work || blocked.contains(key)) {
            return;
        }
        long step = key.epoch() * STEPS_AN_EPOCH + saves.merge(key, 1, Integer::sum);
        JobSpec spec = work.order().spec();
        int parts = key.jobId() % 2 == 0 && !spec.elastic().active() ? spec.workers() : 1;
        var saved =
                new CheckpointReport(
                        CheckpointReport.Outcome.SAVED,
                        step,
                        "/checkpoint",
                        1_000,
                        50,
                        work.order().gang().rankOf(key.rank()) % parts,
                        parts,
                        "");
        watcher.saved(key, step);
        ears.ifPresent(one -> one.said(key, saved));
    }

    /// Everything on it stands still until its kernel thaws. Then its workers save before anybody
    /// can stop them.
    void pause() {
        long mine = ++pauses;
        kernel.freeze();
        live.keySet().forEach(watcher::paused);
        kernel.run(() -> {
            List.copyOf(live.values()).forEach(this::saved);
            kernel.after(
                    WAKING_MILLIS,
                    () -> {
                        if (pauses == mine) {
                            live.keySet().forEach(watcher::awake);
                        }
                    });
        });
    }

    /// {@return the time that its job gives a worker that runs to stop in}
    long graceMillis(WorkerKey key) {
        return Optional.ofNullable(live.get(key)).orElseThrow().order().spec().stop().graceMillis();
    }

    /// Kills everything at once, shims included: nobody tells of an exit code.
    void killAll() {
        blocked.clear();
        kill(_ -> true);
    }

    void kill(Predicate<WorkerKey> chosen) {
        for (Work work : List.copyOf(live.values())) {
            if (chosen.test(work.key())) {
                kill(work, KILLED);
            }
        }
    }

    private void kill(Work work, WorkerExit exit) {
        if (blocked.contains(work.key()) && killed.add(work.key())) {
            watcher.killed(work.key());
        }
        end(work, exit);
    }

    private void unblock(Work work) {
        blocked.remove(work.key());
        end(work, WorkerExit.ofCode(137));
    }

    private void end(Work work, WorkerExit exit) {
        if (live.get(work.key()) != work || blocked.contains(work.key())) {
            return;
        }
        live.remove(work.key());
        killed.remove(work.key());
        exits.put(work.key(), exit);
        exitedAt.put(work.key(), clock.getAsLong());
        watcher.ended(number, work.key());
        ears.ifPresent(one -> one.down(work.key(), exit));
    }
}
