package io.stoker.scheduler;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.plan.GangPlacement;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.List;

/// Starts the jobs that hold claims, in one cycle: on the claimed place, or on another one that is
/// free earlier.
final class ClaimedStarts {
    /// @param parts what is free of its place, and kept from others
    private record Waiting(Claims.Claim claim, Run run, List<Allocation> parts) {}

    private final PlanDraft draft;
    private final SchedulerState state;
    private final FreeIndex free;
    private final Rules rules;
    private final List<Waiting> waiting = new ArrayList<>();

    ClaimedStarts(PlanDraft draft) {
        this.draft = draft;
        this.state = draft.state;
        this.free = draft.free;
        this.rules = draft.rules;
    }

    /// Starts the gangs whose kept places are free by now, and keeps what is free of the others.
    void startOrKeep() {
        for (Claims.Claim claim : state.claims().all()) {
            Run run = Run.claimedStart(claim.job(), draft.now).withPlaces(claim.workers().size());
            boolean due =
                    claim.ready() && !draft.queue.isSetAside(claim.job()) && !awaitsLimit(run);
            rules.count(run, claim.workers());
            if (due && draft.takes(run, claim.workers())) {
                free.settle(run.spec().topology(), claim.workers());
                draft.placements.add(claim.placement());
                continue;
            }
            boolean late = due && rules.excludes(run, claim.workers()).isPresent();
            if (late) {
                // The victims stopped too late. The commit answers this start by dropping the
                // claim.
                draft.placements.add(claim.placement());
            }
            List<Allocation> parts =
                    draft.claimed.keepParts(claim.workers(), run.spec().topology());
            // Simulated workers always stop in time.
            if (due && !late && run.spec().realm() == Realm.REAL) {
                waiting.add(new Waiting(claim, run, parts));
            }
        }
        draft.claimed.reservePower();
    }

    /// A victim counts against the limits of its queue, partition and QOS until it is gone, even if
    /// the claimed place is free earlier.
    private boolean awaitsLimit(Run run) {
        return state.running().tenants().anyLimit()
                && rules.refuses(run).isPresent()
                && state.running().stopping().stream()
                        .anyMatch(gang ->
                                state.running()
                                        .tenants()
                                        .tree()
                                        .shareLimits(gang.job().spec(), run.spec()));
    }

    /// Starts those of the others that fit now. They have had their turn, so they go before the
    /// queue.
    void startElsewhere() {
        for (Waiting one : waiting) {
            if (draft.isFull() || draft.budget.spent() > CycleBudget.STEPS / 2) {
                return;
            }
            int mark = free.mark();
            one.parts().forEach(free::vacate);
            List<Allocation> place = search(one.claim());
            if (!place.isEmpty() && draft.takes(one.run(), place)) {
                free.settle(one.run().spec().topology(), place);
                draft.claimed.forget(one.claim().workers(), one.parts());
                draft.placements.add(new GangPlacement(one.run().jobId(), place));
                free.commit(mark);
            } else {
                free.rollback(mark);
            }
        }
    }

    /// {@return a free place as large as the claimed one, or none} Nothing stays taken.
    private List<Allocation> search(Claims.Claim claim) {
        PendingJob job = claim.job();
        int size = claim.workers().size();
        Shape.Key whole = Shape.Key.of(job.spec(), job.avoidNodes(), false).at(job, draft.now);
        Shape.Key gang =
                size == job.spec().places()
                        ? whole
                        : whole.withoutSpares(Math.min(size, job.spec().workers()));
        int mark = free.mark();
        List<Allocation> place =
                draft.view
                        .search(
                                Run.start(job, draft.now).withPlaces(size),
                                () ->
                                        draft.placer.place(
                                                job.jobId(),
                                                gang,
                                                free.target(gang.realm(), gang.worker().gpus())))
                        .workers();
        free.rollback(mark);
        return place;
    }
}
