package io.stoker.scheduler;

import io.stoker.model.capacity.Realm;
import io.stoker.model.plan.Plan;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.job.CutOff;
import io.stoker.scheduler.job.CutOffCounts;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.PlaceShape;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.Promises;
import io.stoker.scheduler.queue.Reasons;
import io.stoker.scheduler.reservation.PromisedPlace;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.state.SchedulerState;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// One run of the planner: what was kept or promised before comes first, then the owners of nodes,
/// then each realm's jobs in line ([RealmPass]). The passes add to one [PlanDraft].
final class Cycle {
    private final SchedulerState state;
    private final PendingQueue queue;
    private final long now;
    private final PlanDraft draft;
    private final OwnedNodesPass owned;

    Cycle(SchedulerState state, PolicySpec policy, long now, CycleLimits limits) {
        this.state = state;
        this.queue = state.pending();
        this.now = now;
        this.draft = new PlanDraft(state, policy, now, limits);
        this.owned = new OwnedNodesPass(draft);
    }

    CyclePlan run() {
        long sum = draft.free.allocatedSum();
        int mark = draft.free.mark();
        runPasses();
        switch (draft.budget.ending()) {
            case COMPLETE -> queue.lanes().notPaused();
            case PAUSED -> queue.lanes().paused(true);
            case INTERRUPTED -> queue.lanes().paused(false);
            case OUT_OF_STEPS, DECIDED -> {}
        }
        Plan plan = draft.toPlan();
        queue.memory()
                .end(
                        !plan.placements().isEmpty() || !plan.resizes().isEmpty(),
                        sum + draft.placedSum());
        draft.claimed.releasePower();
        draft.free.rollback(mark);
        draft.cursors.reset();
        return new CyclePlan(plan, report(), draft.budget.goesOn() ? now : againAt());
    }

    private void runPasses() {
        var claimants = new ClaimedStarts(draft);
        claimants.startOrKeep();
        settlePromises();
        claimants.startElsewhere();
        owned.run();
        for (Realm realm : Realm.values()) {
            // Where nobody waits there is nothing to do, unless gangs may grow or promises are kept
            // from cycle to cycle.
            if (queue.waitsIn(realm)
                    || draft.mayGrow(realm)
                    || draft.policy.backfill().equals("conservative")
                    || queue.lanes().isUnfinished(realm)) {
                new RealmPass(draft, realm, owned).run();
            }
        }
    }

    /// Starts the promised jobs whose time has come, whatever the order says.
    private void settlePromises() {
        for (PromisedPlace slot : state.promised().all()) {
            Optional<PendingJob> job = queue.job(slot.jobId()).filter(draft::isCandidate);
            if (job.isPresent() && !slot.place().isEmpty() && slot.startAt() <= now) {
                Run run = Run.start(job.get(), now).withPlaces(slot.place().size());
                if (PlaceShape.mismatch(run.spec(), slot.place()).isEmpty()
                        && draft.rules.refuses(run).isEmpty()
                        && draft.takes(run, slot.place())) {
                    draft.start(job.get(), slot.place());
                    draft.settled.add(slot.jobId());
                }
            }
        }
    }

    private CycleReport report() {
        Optional<Long> blockedBy =
                draft.blocked.isEmpty()
                        ? Optional.empty()
                        : Optional.of(draft.blocked.getFirst().jobId());
        Reasons reasons = queue.end(draft.blocked, draft.barred);
        int preemptionSteps = draft.preemption.map(Preemption::steps).orElse(0);
        CutOffCounts counts = draft.free.listing().cutOffs();
        if (preemptionSteps >= CutOff.PREEMPTION_STEPS.limit()) {
            counts.reached(CutOff.PREEMPTION_STEPS);
        }
        if (draft.budget.ending() == CycleBudget.Ending.OUT_OF_STEPS) {
            counts.reached(CutOff.CYCLE_STEPS);
        }
        return new CycleReport(
                now,
                draft.considered(),
                preemptionSteps,
                draft.budget.work(),
                draft.placements.size(),
                draft.refusals,
                blockedBy,
                reasons,
                counts.totals());
    }

    /// A promised start needs a cycle of its own when no gang ends by then: the gangs that it
    /// waited for may have moved forward.
    private long againAt() {
        long at = draft.preemption.map(Preemption::againAt).orElse(0L);
        at = at == 0 || owned.againAt() != 0 && owned.againAt() < at ? owned.againAt() : at;
        for (Realm realm : Realm.values()) {
            List<Promises.Promise> promises = queue.promises().all(realm);
            long startAt = promises.isEmpty() ? 0 : promises.getFirst().startAt();
            if (startAt > now && (at == 0 || startAt < at) && startAt < firstExpectedEndAt()) {
                at = startAt;
            }
        }
        return at;
    }

    private long firstExpectedEndAt() {
        Iterator<RunningGang> gangs = state.running().byExpectedEnd().iterator();
        return gangs.hasNext() ? gangs.next().expectedEndAt() : RunningGang.UNKNOWN_END;
    }
}
