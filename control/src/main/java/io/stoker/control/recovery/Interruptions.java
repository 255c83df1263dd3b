package io.stoker.control.recovery;

import io.stoker.control.node.StalledClaims;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.JobKind;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.command.RecoveryCommand.RecoverJob;
import io.stoker.model.event.Event;
import io.stoker.model.health.NodeFaults;
import io.stoker.model.plan.GangPlacement;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.recovery.Interrupted;
import io.stoker.scheduler.recovery.Reassignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The jobs that a failure has interrupted since the last scheduling cycle. A new leader forgets
/// them, and they start from their queues.
public final class Interruptions {
    /// Assumed for a node without a past repair, and the minimum for a job without an estimate.
    private static final long ASSUMED_MILLIS = 3_600_000;

    private final Set<Long> jobs = new TreeSet<>();

    public void clear() {
        jobs.clear();
    }

    public boolean isEmpty() {
        return jobs.isEmpty();
    }

    /// {@return whether failure risk chooses among the spares that gangs hold}
    public static boolean steers(ClusterState state) {
        return !state.free().risky().isEmpty();
    }

    /// {@return whether the event leaves a job that needs a choice} A claim that a further failure
    /// ends needs a new one.
    public boolean observe(Event event, ClusterState state) {
        return switch (event) {
            case Event.JobRequeued e ->
                    interrupted(state, e.jobId()) != null && jobs.add(e.jobId());
            case Event.GangClaimed e ->
                    !state.policy().recovers()
                            && interrupted(state, e.jobId()) != null
                            && jobs.add(e.jobId());
            case Event.ClaimDropped e ->
                    !e.reordered() && interrupted(state, e.jobId()) != null && jobs.add(e.jobId());
            default -> false;
        };
    }

    /// {@return a choice for each job that still waits} The jobs are forgotten.
    public List<Reassignment.Choice> choose(long now, ClusterState state) {
        var gangs = new ArrayList<Interrupted>();

        for (long id : jobs) {
            if (interrupted(state, id) instanceof Job job) {
                gangs.add(describe(state, job));
            }
        }
        jobs.clear();
        return Reassignment.plan(state.scheduling(), state.policy(), gangs, now, steers(state));
    }

    /// {@return the commands for what [#choose] finds}
    public List<RecoverJob> recover(long now, ClusterState state) {
        return choose(now, state).stream()
                .filter(one -> state.policy().recovers() || !one.workers().isEmpty())
                .filter(one -> !stalls(Math.max(now, state.lastAt()), state, one))
                .map(one ->
                        new RecoverJob(
                                now,
                                one.jobId(),
                                Objects.requireNonNull(state.jobs().get(one.jobId()))
                                        .attempts()
                                        .getLast()
                                        .epoch(),
                                one.recovery(),
                                one.workers()))
                .toList();
    }

    /// Such a claim would be dropped and chosen again without end. Its job waits in the queue.
    private static boolean stalls(long now, ClusterState state, Reassignment.Choice choice) {
        return !choice.workers().isEmpty()
                && StalledClaims.reasonIfClaimed(
                                now, state, new GangPlacement(choice.jobId(), choice.workers()))
                        .isPresent();
    }

    private static @Nullable Job interrupted(ClusterState state, long jobId) {
        Job job = state.jobs().get(jobId);
        if (job == null
                || job.attempts().isEmpty()
                || !state.policy().recovers()
                        && !(job.claimed()
                                && job.spec().topology().spares() > 0
                                && steers(state))) {
            return null;
        }
        Cause cause = job.attempts().getLast().cause();
        return (cause == Cause.NODE || cause == Cause.GPU || cause == Cause.NETWORK)
                        && job.mayWait()
                        && job.promise() == null
                        && state.pausedBy(job.spec()).isEmpty()
                        && Interrupted.supports(job.spec())
                ? job
                : null;
    }

    private static Interrupted describe(ClusterState state, Job job) {
        PendingJob pending = job.pending();
        int avoided = pending.avoidNodes().isEmpty() ? -1 : pending.avoidNodes().getLast();
        var members = new ArrayList<Interrupted.Member>();
        long waitMillis = 0;
        for (Worker worker : job.attempts().getLast().lastOfEachRank()) {
            Allocation place = worker.allocation();
            // Right-sizing may have changed the request since.
            boolean outdated =
                    !place.equals(
                            Allocation.of(
                                    place.rank(),
                                    place.nodeId(),
                                    place.gpuMask(),
                                    place.migSlices(),
                                    job.spec().worker()));
            boolean failed =
                    outdated
                            || worker.left()
                            || place.nodeId() == avoided
                            || !state.free().takesWork(place);
            members.add(new Interrupted.Member(place, worker.holding(), failed));
            waitMillis = Math.max(waitMillis, failed ? repairMillis(state, place.nodeId()) : 0);
        }
        long remainingMillis =
                pending.remainingMillis() > 0
                        ? pending.remainingMillis()
                        : Math.max(ASSUMED_MILLIS, job.keptMillis());
        return new Interrupted(
                pending,
                members,
                waitMillis,
                remainingMillis,
                job.spec().kind() == JobKind.SERVICE);
    }

    private static long repairMillis(ClusterState state, int nodeId) {
        return (long)
                state
                        .faultHistories()
                        .getOrDefault(nodeId, NodeFaults.none(nodeId))
                        .recent()
                        .stream()
                        .filter(fault -> fault.repairedAt() > 0)
                        .mapToLong(fault -> fault.repairedAt() - fault.at())
                        .average()
                        .orElse(ASSUMED_MILLIS);
    }
}
