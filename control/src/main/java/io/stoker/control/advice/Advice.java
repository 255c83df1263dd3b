package io.stoker.control.advice;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.pending.PendingReason;
import io.stoker.scheduler.explain.Obstacles;
import java.util.List;
import java.util.Optional;

/// What trying a job on a fork of the state found out.
///
/// @param startsNow the place it would get at once, in rank order; empty when it would wait
/// @param reasons why it would wait: what decides first, then everything else that would keep it by
///   itself
/// @param blockers who stands in its way, earliest expected release first
/// @param whatWouldHelp changes that were each tried, and under which it would start
/// @param nodes what each node says to one worker of it
public record Advice(
        List<Allocation> startsNow,
        List<PendingReason> reasons,
        List<Blocker> blockers,
        List<Help> whatWouldHelp,
        Obstacles.Tally nodes) {

    public Advice {
        startsNow = List.copyOf(startsNow);
        reasons = List.copyOf(reasons);
        blockers = List.copyOf(blockers);
        whatWouldHelp = List.copyOf(whatWouldHelp);
    }

    /// {@return why it would wait, in the first place}
    public Optional<PendingReason> reason() {
        return reasons.stream().findFirst();
    }

    /// {@return a cycle's reason, with the job's own count of free GPUs} A cycle counts once for
    /// all jobs that it refuses together, whichever nodes each may use.
    public static PendingReason recounted(PendingReason ofCycle, List<PendingReason> own) {
        return ofCycle.countsFreeGpus()
                ? own.stream().filter(PendingReason::countsFreeGpus).findFirst().orElse(ofCycle)
                : ofCycle;
    }

    /// A job that stands in the way of the other.
    ///
    /// @param jobId who
    /// @param user its submitter
    /// @param gpuMilli thousandths of GPUs it holds; 0 for one that waits itself
    /// @param expectedReleaseAt epoch ms, 0 when nobody said how long it runs
    public record Blocker(long jobId, String user, long gpuMilli, long expectedReleaseAt) {}

    /// A change under which the job would start.
    ///
    /// @param change what to write in the job file, such as `workers: 3`, or to do
    /// @param who who can make it
    /// @param evictions jobs that would be evicted for it, 0 when none
    public record Help(String change, Who who, int evictions) {

        /// A change of the job file.
        public Help(String change, int evictions) {
            this(change, Who.SUBMITTER, evictions);
        }
    }

    /// Who can make a change.
    public enum Who {
        /// Whoever submits the job.
        SUBMITTER,
        /// Whoever runs the cluster.
        OPERATOR
    }
}
