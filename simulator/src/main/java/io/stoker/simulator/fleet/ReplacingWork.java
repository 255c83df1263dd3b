package io.stoker.simulator.fleet;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.WorkerState;
import io.stoker.simulator.physics.AttemptCost;
import io.stoker.simulator.physics.WorkMeter;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// The work of an attempt with `retries.scope: worker`. Its running workers are the members that
/// have the training state. They make no progress while one of them is dead or unreachable, during
/// the stall after one has left, and while their whole groups are below the minimum size.
final class ReplacingWork extends PacedWork implements WorkMeter {

    private final List<SimulatedNode> nodes;
    private final long stallMillis;
    private final long gangGpuMilli;

    private Membership membership = Membership.of(-1);
    private final BitSet members = new BitSet();
    private int[] rankByMember = new int[0];

    /// Members that have stopped and are still in the membership.
    private final BitSet dead = new BitSet();

    /// Whether the first members have all started.
    private boolean formed;

    private int size;

    /// Work that was done when a node took its local checkpoints along; -1 if none did.
    private long checkpointsLostAtMillis = -1;

    private long requestedSaveMillis;
    private long stoppedMillis;

    ReplacingWork(
            SimulatedWorker first,
            int workers,
            long stallMillis,
            List<SimulatedNode> nodes,
            World world) {
        super(
                first.keptMillis,
                first.checkpoint.startMillis(first.keptMillis),
                first.runMillis - first.checkpoint.startMillis(first.keptMillis),
                workers,
                true,
                world);
        this.stated = first.checkpoint;
        this.nodes = nodes;
        this.stallMillis = stallMillis;
        this.gangGpuMilli = (long) workers * Long.bitCount(first.gpuMask) * first.milliEach;
    }

    /// {@return the membership of an attempt that a fleet takes over; any change supersedes it}
    static Membership membershipOf(JobSpec spec, AttemptImage attempt) {
        Optional<WorkerRetries> rules = WorkerRetries.of(spec);
        if (rules.isEmpty() && spec.programs().isEmpty()) {
            return Membership.FIRST;
        }
        List<WorkerImage> members =
                attempt.workers().stream()
                        .filter(one -> one.member() && one.state() != WorkerState.SPARE)
                        .toList();
        return new Membership(
                0,
                members.size(),
                WorkerRetries.minWorkers(spec),
                rules.map(WorkerRetries::group).orElse(0),
                members.stream().anyMatch(one -> one.state() == WorkerState.EXITED),
                members.stream()
                        .map(one -> attempt.roster().entry(one.allocation().rank()))
                        .map(one ->
                                new Membership.Peer(
                                        one.member(), one.rank(), "", 0, one.replaces()))
                        .toList());
    }

    /// {@return the worker-milliseconds that an attempt has spent on its job's work}
    static long workerMillis(JobSpec spec, AttemptImage attempt, long now) {
        return RolePrograms.hasPrimary(spec) && attempt.startedAt() != 0
                ? (now - attempt.startedAt()) * RolePrograms.awaitedWorkers(spec)
                : attempt.workerMillis(now) - idleMillis(attempt, now);
    }

    /// {@return the worker-milliseconds that an attempt has spent waiting and joining}
    private static long idleMillis(AttemptImage attempt, long now) {
        long sum = 0;
        for (WorkerImage one : attempt.workers()) {
            if (one.state() != WorkerState.SPARE) {
                long fromAt = Math.max(one.joinedAt(), attempt.startedAt());
                sum +=
                        attempt.roster()
                                .idleMillis(
                                        one.allocation().rank(),
                                        fromAt,
                                        one.member() ? now : one.leftAt());
            }
        }
        return sum;
    }

    /// The whole gang follows the newest membership that any of its workers has received.
    void follow(Membership next, long now, Moved moved) {
        int newer = next.generation() - membership.generation();
        if (newer < 0 || newer == 0 && (membership.finishing() || !next.finishing())) {
            return;
        }
        settle(now);
        membership = next;
        members.clear();
        next.peers().forEach(peer -> members.set(peer.member()));
        rankByMember = new int[members.length()];
        next.peers().forEach(peer -> rankByMember[peer.member()] = peer.rank());
        for (SimulatedWorker worker : List.copyOf(running())) {
            if (!members.get(worker.rank)) {
                remove(worker);
                moved.ends(worker, RunTimes.FOREVER);
            }
        }
        for (int member : dead.stream().toArray()) {
            if (!members.get(member)) {
                dead.clear(member);
                stalledUntil = now + stallMillis;
            }
        }
        lookAgain(now, moved);
    }

    private void remove(SimulatedWorker worker) {
        running().remove(worker);
        worker.hasState = false;
        dead.set(worker.rank);
    }

    boolean isFormed() {
        return formed;
    }

    void form(long now, Moved moved) {
        formed = true;
        lookAgain(now, moved);
    }

    /// {@return whether a new worker finds a peer with the state, or has nothing left to do}
    boolean canBeJoined() {
        return !running().isEmpty() || isOver();
    }

    private boolean isOver() {
        return formed && isDone() || membership.finishing() && running().isEmpty();
    }

    @Override
    void runs(SimulatedWorker worker, boolean slow, long now, Moved moved) {
        settle(now);
        if (!worker.hasState && isOver()) {
            moved.ends(worker, now);
        } else if (members.get(worker.rank)) {
            worker.hasState = true;
            running().add(worker);
            formed |= running().size() == membership.peers().size();
            lookAgain(now, moved);
        }
    }

    @Override
    void stops(SimulatedWorker worker, boolean slow, long now, Moved moved) {
        if (worker.hasState) {
            settle(now);
            remove(worker);
            if (!isDone()) {
                halt(moved);
            }
        }
    }

    @Override
    void gone(long now, Moved moved) {
        live--;
    }

    @Override
    void changes(boolean slow, long now, Moved moved) {
        lookAgain(now, moved);
    }

    @Override
    void lookAgain(long now, Moved moved) {
        settle(now);
        if (!formed) {
            return;
        }
        if (isDone()) {
            running().forEach(worker -> moved.ends(worker, now));
            return;
        }
        BitSet ranks = new BitSet();
        boolean blocked = !dead.isEmpty();
        int slow = 0;
        for (SimulatedWorker worker : running()) {
            SimulatedNode node = nodes.get(worker.node);
            ranks.set(rankByMember[worker.rank]);
            blocked |= !node.reachable;
            slow += (worker.gpuMask & node.slowGpus) == 0 ? 0 : 1;
        }
        size = membership.finishing() ? wantedWorkers() : inWholeGroups(ranks);
        if (blocked || size < membership.minWorkers()) {
            halt(moved);
        } else {
            proceed(slow, now, moved);
        }
    }

    private int inWholeGroups(BitSet ranks) {
        int group = membership.group();
        int count = 0;
        for (int first = 0; first < ranks.length(); first += group) {
            count += ranks.nextClearBit(first) >= first + group ? group : 0;
        }
        return count;
    }

    @Override
    double share() {
        return (double) size / wantedWorkers();
    }

    /// The survivors keep the state, and their next checkpoint is whole again.
    @Override
    void nodeLost(long now) {
        if (savesOnNodes()) {
            checkpointsLostAtMillis = doneMillis(now);
        }
    }

    @Override
    long writtenMillis(long now) {
        long written = super.writtenMillis(now);
        return startMillis + savedMillis(written, false) > checkpointsLostAtMillis ? written : 0;
    }

    /// A checkpoint on request holds so much of this attempt's work.
    void saved(long workMillis) {
        requestedSaveMillis = workMillis;
    }

    private long savedMillis(long ranMillis, boolean told) {
        return Math.max(requestedSaveMillis, stated.savedMillis(keptMillis, ranMillis, told));
    }

    @Override
    AttemptCost cost() {
        return new AttemptCost(keptMillis, 1, 0, 0, pullMillis, meetMillis, Optional.of(this));
    }

    @Override
    public Reading read(long at, Cause cause) {
        long done = doneMillis(at);
        long work = Math.max(0, done - startMillis);
        long saved = cause == Cause.SUCCESS ? work : savedMillis(done, cause.withNotice());
        double useful = work == 0 ? 0 : spentWorking * saved / work;
        return new Reading(
                saved,
                area(useful),
                area(spentWorking - useful),
                area(spentRestarting),
                area(spentSaving),
                area(spentSlowed));
    }

    @Override
    void settle(long now) {
        stoppedMillis = stoppedMillis(now);
        super.settle(now);
    }

    @Override
    public long stoppedMillis(long at) {
        return stoppedMillis + (formed ? unsettledStopMillis(at) : 0);
    }

    private long area(double gangMillis) {
        return Math.round(gangMillis * gangGpuMilli);
    }
}
