package io.stoker.scheduler.backfill;

import io.stoker.model.Allocation;
import io.stoker.model.PendingReason;
import io.stoker.model.Realm;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.placement.IdleFit;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.running.RunningJobs;
import java.util.List;

/// What a [TimeGuard] works with: one realm in one cycle.
///
/// @param realm the realm
/// @param queue who waits, and what they were promised
/// @param free what is free; changed in transactions only
/// @param running who holds what
/// @param placer the placement in use
/// @param view which nodes a job may see when
/// @param rulesVersion grows when reservations, claims, promised deadlines or nodes change
/// @param now the time of the cycle
public record GuardRoom(
        Realm realm,
        PendingQueue queue,
        FreeIndex free,
        RunningJobs running,
        Placer placer,
        RuleView view,
        long rulesVersion,
        long now) {
    /// The maximum time that GPUs stay idle for a job that waits for a reservation or maintenance
    /// to end.
    private static final long MAX_WINDOW_WAIT_MILLIS = 30 * 60_000;

    /// A later start on nodes that are reserved now would keep the reservation's own jobs off them.
    boolean mayReserve(QueuedJob job, long startAt, List<Allocation> place) {
        return startAt - now <= MAX_WINDOW_WAIT_MILLIS
                || view.rules().isPlain()
                || !waitsForWindow(job)
                        && view.rules()
                                .excludes(Run.start(job.job(), now), place)
                                .filter(PendingReason.ReservedForOthers.class::isInstance)
                                .isEmpty();
    }

    /// {@return whether the job would not start now even if no other job ran}
    boolean waitsForWindow(QueuedJob job) {
        Rules rules = view.rules();
        return !rules.isPlain()
                && IdleFit.nodes(
                                free.idle(),
                                rules,
                                job.shape(),
                                job.shape().key().at(job.job(), now),
                                rules.exclusions(Run.start(job.job(), now)))
                        .isEmpty();
    }
}
