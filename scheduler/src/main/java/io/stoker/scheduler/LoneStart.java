package io.stoker.scheduler;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.capacity.Fingerprint;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.state.Policies;
import io.stoker.scheduler.state.SchedulerState;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// The short way through a cycle. Where one job alone waits, nothing is kept, promised, reserved or
/// limited, and neither the policy nor a person has gangs stopped, moved or resized, a [Cycle]
/// looks for one place and is done: so does this. Where there is no place, the cycle goes its whole
/// way, because it has reasons to give.
final class LoneStart {

    private LoneStart() {}

    /// {@return what a whole cycle would come to; empty where it might do more than start one job}
    ///
    /// @param state with its queue prepared for the cycle; left as it was
    static Optional<CyclePlan> plan(
            SchedulerState state, PolicySpec policy, long now, int mostPlacements) {
        Optional<QueuedJob> lone = mostPlacements > 0 ? state.pending().lone() : Optional.empty();
        if (lone.isEmpty()
                || state.pending().isSetAside(lone.get().job())
                || !startsOnly(state, policy)
                || state.running().elastic().anyAsked()
                || !state.claims().isEmpty()
                || !state.owners().isEmpty()
                || !state.windows().selections().inputNodes(lone.get().job()).isEmpty()
                || !onlyRoomDecides(lone.get().job(), state.rules(policy, now), now)) {
            return Optional.empty();
        }
        FreeIndex free = state.free();
        QueuedJob job = lone.get();
        List<Allocation> workers =
                Placer.of(state, policy)
                        .look(
                                job.job().jobId(),
                                job.shape().key().at(job.job(), now),
                                job.shape().demand().target(free));
        if (workers.isEmpty()) {
            return Optional.empty();
        }
        long sum = free.allocatedSum();
        for (int rank = 0; rank < workers.size(); rank++) {
            sum += Fingerprint.of(workers.get(rank));
        }
        state.pending().memory().end(true, sum);
        return Optional.of(
                new CyclePlan(
                        new Plan(List.of(new GangPlacement(job.job().jobId(), workers))),
                        new CycleReport(
                                now,
                                1,
                                0,
                                CycleBudget.TURN_WORK + workers.size(),
                                1,
                                List.of(),
                                Optional.empty(),
                                state.pending().end(List.of(), Collections.emptyMap()),
                                free.listing().cutOffs().totals()),
                        0));
    }

    private static boolean startsOnly(SchedulerState state, PolicySpec policy) {
        return policy.backfill().equals("none")
                && !state.mayPreempt(policy)
                && !policy.elastic()
                && !Policies.defragments(policy);
    }

    /// {@return whether only room decides whether the job starts, and with how many workers}
    private static boolean onlyRoomDecides(PendingJob job, Rules rules, long now) {
        Run run = Run.start(job, now);
        return !job.spec().elastic().active()
                && rules.refuses(run).isEmpty()
                && rules.exclusions(run).isEmpty();
    }
}
