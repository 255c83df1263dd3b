package io.stoker.simulator.fleet;

import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.command.Command;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.search.AssumedTrial;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.RunningWorker;
import io.stoker.model.worker.WorkerState;
import io.stoker.scheduler.job.Endings;
import io.stoker.simulator.fleet.WorkerReports.Ended;
import io.stoker.simulator.fleet.WorkerReports.Joined;
import io.stoker.simulator.fleet.WorkerReports.Saved;
import io.stoker.simulator.fleet.WorkerReports.Started;
import io.stoker.simulator.physics.AttemptCost;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// The workers of all nodes of a fleet: how they start, run, slow down and end.
final class Workforce {

    private static final int KILLED = 137;
    private static final int TERMINATED = 143;

    /// Until a worker notices that a GPU it got is broken (assumed). It takes time, so a job that
    /// is sent there again and again gets nowhere, but time goes on.
    private static final long FAILS_AFTER_MILLIS = 10_000;

    final WorkerPool pool = new WorkerPool();
    private final Checkpoints checkpoints = new Checkpoints();
    private final FleetModel model;
    private final Timers timers;
    private final FleetPort port;
    private final List<SimulatedNode> nodes;
    private final Pacing pacing;
    private final Optional<Reloads> reloads;

    /// By epoch, of gangs whose workers do not work for themselves.
    private final Map<Long, SharedWork> shared = new LinkedHashMap<>();

    private int liveWorkers;
    private int endlessWorkers;

    /// @param specs the fleet's nodes, by index
    /// @param nodes the same, which may still be joining the list
    Workforce(
            List<NodeSpec> specs,
            FleetModel model,
            Timers timers,
            FleetPort port,
            List<SimulatedNode> nodes) {
        this.pacing = new Pacing(model.physics(), specs, nodes, pool);
        this.model = model;
        this.reloads = model.physics().reload().map(Reloads::new);
        this.timers = timers;
        this.port = port;
        this.nodes = nodes;
    }

    Optional<FleetUse.Reloaded> reloaded() {
        return reloads.map(Reloads::total);
    }

    /// {@return how many live}
    int live() {
        return liveWorkers;
    }

    /// {@return how many of them never end by themselves}
    int endless() {
        return endlessWorkers;
    }

    /// {@return what this attempt's time goes into beside its work; nothing when it is over}
    AttemptCost cost(long epoch) {
        return shared.get(epoch) instanceof PacedWork work ? work.cost() : AttemptCost.NONE;
    }

    /// Adds the node's live workers to a list.
    void addRunning(SimulatedNode node, List<RunningWorker> running) {
        for (int i = 0; i < node.workerCount(); i++) {
            SimulatedWorker worker = pool.at(node.workerSlot(i));
            running.add(new RunningWorker(worker.jobId, worker.epoch, worker.rank));
        }
    }

    void drop(SimulatedNode node, long epoch, int rank) {
        int slot = find(node, epoch, rank);
        if (slot >= 0) {
            forget(node, pool.at(slot));
        }
    }

    /// Ends all workers of a node without a word: their machine went down.
    void forgetAll(SimulatedNode node) {
        while (node.workerCount() > 0) {
            SimulatedWorker worker = pool.at(node.workerSlot(0));
            worker.work.ifPresent(work -> work.nodeLost(timers.now()));
            left(node, worker, false);
            forget(node, worker);
        }
    }

    /// Ends the workers of a node that hold one of these GPUs (or any, or none, when all bits are
    /// set), in the order in which they were ordered.
    void endAll(SimulatedNode node, long gpuMask, WorkerExit exit) {
        endThose(node, worker -> gpuMask == -1 || (worker.gpuMask & gpuMask) != 0, exit);
    }

    /// Ends the workers of a node whose jobs want no more than `mostGpuMilli` in all.
    void endSmall(SimulatedNode node, long mostGpuMilli, WorkerExit exit) {
        endThose(node, worker -> worker.gangGpuMilli <= mostGpuMilli, exit);
    }

    private void endThose(SimulatedNode node, Predicate<SimulatedWorker> which, WorkerExit exit) {
        List<SimulatedWorker> struck = new ArrayList<>();
        for (int i = 0; i < node.workerCount(); i++) {
            SimulatedWorker worker = pool.at(node.workerSlot(i));
            if (which.test(worker)) {
                struck.add(worker);
            }
        }
        for (SimulatedWorker worker : struck) {
            left(node, worker, false);
            end(node, worker, exit);
        }
    }

    /// Notes what the worker leaves for the job's next attempt, unless it was told to stop and has
    /// done so.
    private void left(SimulatedNode node, SimulatedWorker worker, boolean told) {
        if (worker.stopping || !worker.awaited) {
            return;
        }
        if (worker.runMillis == RunTimes.FOREVER) {
            checkpoints.forget(worker.jobId);
            return;
        }
        if (!worker.hasState) {
            checkpoints.abandon(worker.jobId);
            return;
        }
        long ran = 0;
        if (worker.work.isPresent()) {
            SharedWork work = worker.work.get();
            boolean saves = told && worker.checkpoint.onNotice();
            ran = saves ? work.doneMillis(timers.now()) : work.writtenMillis(timers.now());
        } else if (worker.started) {
            ran = doneMillis(node, worker);
        }
        checkpoints.left(
                worker.jobId,
                worker.epoch,
                worker.checkpoint,
                worker.keptMillis,
                ran,
                told,
                worker.work.isPresent());
    }

    /// {@return how long what a started worker has done would take on a sound GPU, ms}
    private long doneMillis(SimulatedNode node, SimulatedWorker worker) {
        if (worker.work.isPresent()) {
            return worker.work.get().doneMillis(timers.now());
        }
        long left = Math.max(0, worker.endsAt - timers.now());
        return worker.runMillis - (isSlow(node, worker) ? left / 2 : left);
    }

    /// The first worker that is asked saves for its gang, which stops until all is written.
    void save(SimulatedNode node, Order.AskToSave order) {
        int slot = find(node, order.epoch(), order.rank());
        if (slot < 0
                || !pool.at(slot).started
                || pool.at(slot).stopping
                || !pool.at(slot).awaited) {
            return;
        }
        SimulatedWorker worker = pool.at(slot);
        long now = timers.now();
        long done = worker.runMillis == RunTimes.FOREVER ? 0 : doneMillis(node, worker);
        long work = Math.max(0, done - worker.checkpoint.startMillis(worker.keptMillis));
        if (!worker.checkpoint.resumes()
                || !checkpoints.begin(
                        worker.jobId, new Checkpoints.Requested(worker.epoch, work, now))) {
            return;
        }
        long takes = 0;
        if (worker.work.orElse(null) instanceof PacedWork paced) {
            takes = pacing.saveMillis(paced);
            paced.pause(takes, now, this::endsAt);
        }
        timers.callAt(now + takes, TimerCode.of(TimerCode.SAVED, worker.generation, slot));
    }

    private void saved(SimulatedNode node, SimulatedWorker worker) {
        if (worker.stopping) {
            return;
        }
        checkpoints
                .finish(worker.jobId)
                .ifPresent(whole -> {
                    if (worker.work.orElse(null) instanceof ReplacingWork gang) {
                        gang.saved(whole.workMillis());
                    }
                    long took = timers.now() - whole.begunAt();
                    say(
                            node,
                            new Saved(
                                    worker.jobId,
                                    worker.epoch,
                                    worker.rank,
                                    whole.begunAt(),
                                    took));
                });
    }

    /// Workers on a slow GPU need twice the time for what is left of their run (assumed).
    void slow(SimulatedNode node, int gpu, boolean slow) {
        long bit = 1L << gpu;
        if (((node.slowGpus & bit) != 0) == slow) {
            return;
        }
        node.slowGpus ^= bit;
        for (int i = 0; i < node.workerCount(); i++) {
            SimulatedWorker worker = pool.at(node.workerSlot(i));
            boolean onlySlowOne = (worker.gpuMask & node.slowGpus & ~bit) == 0;
            if ((worker.gpuMask & bit) == 0
                    || !onlySlowOne
                    || worker.runMillis == RunTimes.FOREVER) {
                continue;
            }
            if (!worker.started) {
                continue;
            }
            if (worker.work.isPresent()) {
                if (!worker.stopping) {
                    worker.work.get().changes(slow, timers.now(), this::endsAt);
                }
                continue;
            }
            long left = Math.max(0, worker.endsAt - timers.now());
            endsAt(worker, timers.now() + (slow ? left * 2 : left / 2));
        }
    }

    /// Starts a worker, unless it lives already.
    void start(int index, SimulatedNode node, Order.StartWorker order) {
        if (find(node, order.epoch(), order.allocation().rank()) >= 0) {
            return;
        }
        SimulatedWorker worker = admit(index, node, order);
        long now = timers.now();
        long startMillis =
                model.startupMillis() + pacing.startMillis(worker, order.spec().workers(), now);
        if (reloads.isPresent()) {
            startMillis += reloads.get().start(order, node.spec, worker.keptMillis > 0);
        }
        if ((worker.gpuMask & node.brokenGpus) != 0) {
            startMillis = Math.max(startMillis, FAILS_AFTER_MILLIS);
        }
        timers.callAt(
                now + startMillis, TimerCode.of(TimerCode.STARTED, worker.generation, worker.slot));
    }

    /// {@return a new worker, which holds its GPUs and does not run yet}
    private SimulatedWorker admit(int index, SimulatedNode node, Order.StartWorker order) {
        SimulatedWorker worker = pool.take();
        worker.begin(
                index,
                order,
                model.runs().of(order.jobId(), order.spec()),
                checkpoints.keptMillis(order.jobId(), order.epoch()));
        node.add(worker.slot, worker.epoch);
        liveWorkers++;
        Membership membership = order.gang().membership();
        if (pacing.isShared(order) && worker.runMillis != RunTimes.FOREVER) {
            SharedWork work =
                    shared.computeIfAbsent(order.epoch(), _ -> pacing.work(worker, order));
            if (work instanceof ReplacingWork gang) {
                worker.hasState = membership.generation() == 0;
                gang.follow(membership, timers.now(), this::endsAt);
            }
            work.live++;
            worker.work = Optional.of(work);
        }
        if (worker.runMillis == RunTimes.FOREVER) {
            endlessWorkers++;
        }
        node.gpus.change(timers.now(), worker.gpuMask, worker.milliEach, worker.utilizationRatio);
        node.gpus.limit(timers.now(), order.allocation());
        return worker;
    }

    void tell(Order.TellGang order) {
        if (shared.get(order.epoch()) instanceof ReplacingWork gang) {
            gang.follow(order.gang().membership(), timers.now(), this::endsAt);
        }
    }

    void reachabilityChanged(SimulatedNode node) {
        for (int i = 0; i < node.workerCount(); i++) {
            if (shared.get(node.workerEpoch(i)) instanceof ReplacingWork gang) {
                gang.lookAgain(timers.now(), this::endsAt);
            }
        }
    }

    /// Takes over the workers of a gang that run already.
    ///
    /// @param place where in the fleet a node is, by its number in the cluster; below 0 for a node
    ///   that is not in it
    void takeOver(JobImage job, AttemptImage attempt, IntUnaryOperator place) {
        List<SimulatedWorker> running = new ArrayList<>();
        Membership membership = ReplacingWork.membershipOf(job.spec(), attempt);
        for (WorkerImage image : attempt.workers()) {
            int index = place.applyAsInt(image.allocation().nodeId());
            if (image.state() == WorkerState.RUNNING && index >= 0) {
                Order.StartWorker order =
                        new Order.StartWorker(
                                image.allocation().nodeId(),
                                job.id(),
                                attempt.number(),
                                attempt.epoch(),
                                image.allocation(),
                                job.spec(),
                                new Order.Gang(List.of(), "", 0, List.of(), membership));
                SimulatedWorker worker = admit(index, nodes.get(index), order);
                worker.started = true;
                worker.endsAt = image.startedAt();
                worker.awaitRung(timers, image.startedAt());
                running.add(worker);
            }
        }
        long now = timers.now();
        running.stream()
                .flatMap(one -> one.work.stream())
                .findFirst()
                .ifPresent(work ->
                        work.takeOver(ReplacingWork.workerMillis(job.spec(), attempt, now)));
        for (SimulatedWorker worker : running) {
            if (worker.work.isPresent() && !attempt.roster().hasJoined(worker.rank)) {
                load(worker);
            } else if (worker.work.isPresent()) {
                worker.work.get().runs(worker, false, now, this::endsAt);
            } else if (worker.runMillis != RunTimes.FOREVER) {
                endsAt(worker, Math.max(now, worker.endsAt + worker.runMillis));
            }
        }
        if (attempt.startedAt() != 0 && shared.get(attempt.epoch()) instanceof ReplacingWork gang) {
            gang.form(now, this::endsAt);
        }
    }

    /// Takes over what a job has saved.
    void takeOver(JobImage job) {
        checkpoints.takeOver(job.id(), job.keptMillis());
    }

    /// Stops a worker; answers for one that is not there.
    void stop(SimulatedNode node, Order.StopWorker order) {
        int slot = find(node, order.epoch(), order.rank());
        if (slot < 0) {
            WorkerExit gone = new WorkerExit(KILLED, order.cause(), "the node has no such worker");
            say(node, new Ended(order.jobId(), order.epoch(), order.rank(), gone));
            return;
        }
        SimulatedWorker worker = pool.at(slot);
        if (worker.stopping) {
            return;
        }
        left(node, worker, order.cause().withNotice());
        if (order.cause() == Cause.RESIZED
                && !(worker.work.orElse(null) instanceof ReplacingWork)) {
            reloads.ifPresent(all -> all.left(order.jobId(), order.epoch(), order.rank()));
        }
        if (worker.started) {
            worker.work.ifPresent(
                    work -> work.stops(worker, isSlow(node, worker), timers.now(), this::endsAt));
        }
        worker.stopping = true;
        worker.exit = new WorkerExit(TERMINATED, order.cause(), "stopped");
        long patience = Math.min(model.stopMillis(), order.graceMillis());
        timers.callAt(
                timers.now() + patience,
                TimerCode.of(TimerCode.STOPPED, worker.generation, worker.slot));
    }

    /// A worker's timer came due.
    void due(int kind, int slot, int generation) {
        SimulatedWorker worker = pool.at(slot);
        if (!worker.live || worker.generation != generation) {
            return;
        }
        SimulatedNode node = nodes.get(worker.node);
        switch (kind) {
            case TimerCode.STARTED -> started(node, worker);
            case TimerCode.EXITED -> exited(node, worker);
            case TimerCode.SAVED -> saved(node, worker);
            case TimerCode.LOADED -> loaded(node, worker);
            case TimerCode.RUNG -> say(node, worker.reachRung(timers));
            default -> end(node, worker, worker.exit);
        }
    }

    private void started(SimulatedNode node, SimulatedWorker worker) {
        if (worker.stopping) {
            return;
        }
        if ((worker.gpuMask & node.brokenGpus) != 0) {
            end(node, worker, new WorkerExit(1, Cause.GPU, "a GPU it holds is broken"));
            return;
        }
        worker.started = true;
        say(node, new Started(worker.jobId, worker.epoch, worker.rank));
        worker.awaitRung(timers, timers.now());
        boolean slow = isSlow(node, worker);
        if (!worker.hasState) {
            load(worker);
        } else if (worker.work.isPresent()) {
            run(node, worker, worker.work.get());
        } else if (worker.runMillis != RunTimes.FOREVER) {
            endsAt(worker, timers.now() + (slow ? worker.runMillis * 2 : worker.runMillis));
        }
        if (pacing.neighboursMatter()) {
            pacing.neighbourChanged(node, worker, timers.now(), this::endsAt);
        }
    }

    private void load(SimulatedWorker worker) {
        worker.hasState = false;
        long millis =
                model.physics()
                        .replacement()
                        .loadMillis()
                        .orElse(worker.checkpoint.restartMillis());
        timers.callAt(
                timers.now() + millis,
                TimerCode.of(TimerCode.LOADED, worker.generation, worker.slot));
    }

    private void loaded(SimulatedNode node, SimulatedWorker worker) {
        if (!worker.stopping && worker.work.orElse(null) instanceof ReplacingWork gang) {
            if (gang.canBeJoined()) {
                run(node, worker, gang);
            } else {
                end(node, worker, new WorkerExit(1, Cause.NODE, "no peer has the training state"));
            }
        }
    }

    /// Of a gang's first members only the last reports its join, which makes reported joins count.
    private void run(SimulatedNode node, SimulatedWorker worker, SharedWork work) {
        work.runs(worker, isSlow(node, worker), timers.now(), this::endsAt);
        if (work instanceof ReplacingWork gang && gang.isFormed()) {
            say(node, new Joined(worker.jobId, worker.epoch, worker.rank));
        }
    }

    private static boolean isSlow(SimulatedNode node, SimulatedWorker worker) {
        return (worker.gpuMask & node.slowGpus) != 0;
    }

    private void endsAt(SimulatedWorker worker, long at) {
        worker.endsAt = at;
        // Each replacement postpones the end of all workers; a timer that is early sets itself
        // again.
        if (at < worker.timerAt || !(worker.work.orElse(null) instanceof ReplacingWork)) {
            worker.timerAt = at;
            timers.callAt(at, TimerCode.of(TimerCode.EXITED, worker.generation, worker.slot));
        }
    }

    private void exited(SimulatedNode node, SimulatedWorker worker) {
        if (worker.stopping) {
            return;
        }
        if (timers.now() < worker.endsAt) {
            // A slow-down moved the end, or a wall clock fired a little early.
            worker.timerAt = RunTimes.FOREVER;
            endsAt(worker, worker.endsAt);
            return;
        }
        if (worker.exit.cause() == Cause.SUCCESS) {
            if (worker.nextReport > 0) {
                say(
                        node,
                        new WorkerReports.Trial(worker.jobId, worker.epoch, AssumedTrial.REPORTS));
            }
            checkpoints.forget(worker.jobId);
            if (reloads.isPresent()) {
                reloads.get().forget(worker.jobId);
            }
        } else {
            left(node, worker, false);
        }
        end(node, worker, worker.exit);
    }

    /// Ends a worker and says so.
    private void end(SimulatedNode node, SimulatedWorker worker, WorkerExit exit) {
        long jobId = worker.jobId;
        long epoch = worker.epoch;
        int rank = worker.rank;
        if (!node.reachable) {
            node.unacknowledged.add(new RunningWorker(jobId, epoch, rank));
        }
        forget(node, worker);
        say(node, new Ended(jobId, epoch, rank, exit));
    }

    /// Ends a worker without a word.
    private void forget(SimulatedNode node, SimulatedWorker worker) {
        node.gpus.change(timers.now(), worker.gpuMask, -worker.milliEach, worker.utilizationRatio);
        node.remove(worker.slot);
        liveWorkers--;
        worker.work.ifPresent(work -> {
            if (worker.started && !worker.stopping) {
                work.stops(worker, isSlow(node, worker), timers.now(), this::endsAt);
            }
            work.gone(timers.now(), this::endsAt);
            if (work.live == 0) {
                shared.remove(worker.epoch, work);
                pacing.over(work);
            }
        });
        if (worker.runMillis == RunTimes.FOREVER) {
            endlessWorkers--;
        }
        if (worker.started && pacing.neighboursMatter()) {
            pacing.neighbourChanged(node, worker, timers.now(), this::endsAt);
        }
        pool.give(worker);
    }

    /// Says something, now or when the node is heard again.
    private void say(SimulatedNode node, LongFunction<Command> words) {
        if (node.reachable && node.registered) {
            port.report(words);
        } else {
            node.unsaid.add(words);
        }
    }

    private int find(SimulatedNode node, long epoch, int rank) {
        for (int i = 0; i < node.workerCount(); i++) {
            if (node.workerEpoch(i) == epoch && pool.at(node.workerSlot(i)).rank == rank) {
                return node.workerSlot(i);
            }
        }
        return -1;
    }

    /// See [SimulatedFleet#prefetch].
    void prefetch(long[] codes, int count, Endings soon) {
        int ending = 0;
        long sum = 0;
        for (int i = 0; i < count; i++) {
            if (TimerCode.kind(codes[i]) == TimerCode.EXITED) {
                codes[ending++] = codes[i];
                SimulatedWorker worker = pool.at(TimerCode.owner(codes[i]));
                sum += worker.jobId + worker.node + (worker.work.isEmpty() ? 0 : 1);
            }
        }
        for (int i = 0; i < ending; i++) {
            SimulatedWorker worker = pool.at(TimerCode.owner(codes[i]));
            SimulatedNode node = nodes.get(worker.node);
            soon.add(worker.jobId, worker.epoch, node.nodeId);
            sum += node.slowGpus + node.gpus.count();
        }
        for (int i = 0; i < ending; i++) {
            SimulatedWorker worker = pool.at(TimerCode.owner(codes[i]));
            SimulatedNode node = nodes.get(worker.node);
            sum += node.workerEpoch(0) + node.workerSlot(0) + node.gpus.prefetch(worker.gpuMask);
        }
        soon.keep(sum);
    }
}
