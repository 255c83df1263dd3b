package io.stoker.scheduler;

import io.stoker.model.capacity.Realm;
import io.stoker.scheduler.backfill.GuardRoom;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.elastic.ElasticGrowth;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.Line;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Reasons;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The part of a cycle that concerns one realm. Realms share no nodes.
///
/// Who is tried, in which order, is for a walk to say: [DemandWalk] where one order ranks all jobs,
/// [TurnWalk] where each kind of job takes its turn or jobs are backfilled. [JobTrial] says what
/// becomes of one job.
final class RealmPass {

    private final PlanDraft draft;
    private final Realm realm;
    private final JobTrial trial;
    private final TimeGuard guard;
    private final Optional<Line> turns;

    RealmPass(PlanDraft draft, Realm realm, OwnedNodesPass owned) {
        this.draft = draft;
        this.realm = realm;
        this.turns = draft.state.turns(draft.policy, realm, draft.now);
        turns.ifPresent(line -> owned.countIn(line, realm));
        GuardRoom room =
                new GuardRoom(
                        realm,
                        draft.queue,
                        draft.free,
                        draft.state.running(),
                        draft.placer,
                        draft.view,
                        draft.state.rulesVersion(),
                        draft.now);
        this.guard = TimeGuard.of(draft.policy, room, draft.preemption.isPresent());
        this.trial = new JobTrial(draft, realm, guard, owned);
    }

    void run() {
        // A gang may grow or shrink although no job could start.
        if (!draft.mayGrow(realm) && guard.quiet()) {
            guard.before().ifPresent(draft.blocked::add);
            return;
        }
        boolean backfills = draft.policy.backfill().equals("easy") && !draft.policy.elastic();
        if (turns.isPresent() || guard.hearsAll() || backfills) {
            new TurnWalk(draft, realm, guard, trial, turns).run();
        } else {
            draft.queue.lanes().finish(realm, 0);
            new DemandWalk(draft, realm, guard, trial).run();
        }
        trial.end();
        if (draft.queue.ranking().tracksPriorities() && !draft.policy.strict()) {
            guard.waitedFor()
                    .or(trial::unpassed)
                    .ifPresent(first ->
                            new PriorityPass(draft, first, trial::makesRoomOutOfTurn).run(realm));
        }
        draft.preemption.ifPresent(Preemption::forgetDisplaced);
        if (draft.defragmentation.isPresent() && draft.mayMove()) {
            draft.defragmentation
                    .get()
                    .run(realm, guard.head().or(trial::unpassed), trial::mayStart);
        }
        // Jobs that had no turn come before growth.
        if (draft.mayGrow(realm) && !draft.budget.isCutShort()) {
            boolean all = draft.policy.elastic();
            Set<RunningGang> changed = new LinkedHashSet<>(draft.shrink.shrunk());
            changed.addAll(draft.claimed.victims());
            var growth =
                    new ElasticGrowth(
                            draft.free,
                            draft.state.running().elastic(),
                            draft.placer,
                            draft.view,
                            draft.queue,
                            draft.now);
            draft.grown.addAll(growth.grow(realm, all, this::waiting, changed));
        }
        Optional<Reasons.Blocked> behindHead = behindHead();
        behindHead.ifPresent(draft.blocked::add);
        // A victim's minimum run time ends without any change that would end the quiet cycles.
        boolean awaitsVictim = draft.preemption.filter(by -> by.againAt() != 0).isPresent();
        guard.end(behindHead, !draft.budget.goesOn() && !awaitsVictim);
    }

    private Optional<Reasons.Blocked> behindHead() {
        if (trial.passedOver().isEmpty()) {
            return Optional.empty();
        }
        return guard.waitedFor()
                .map(head ->
                        new Reasons.Blocked(
                                realm, head.job().jobId(), head.shape().key(), trial.passedOver()));
    }

    /// {@return the nodes that jobs could use which wait only for room}
    private BitSet waiting() {
        List<QueuedJob> jobs = new ArrayList<>(trial.leftOut());
        for (Demand demand : draft.queue.demands(realm)) {
            demand.refused().forEach(shape -> jobs.add(shape.head()));
            demand.ready().items().forEach(shape -> jobs.add(shape.head()));
        }
        var nodes = new BitSet();
        for (int i = 0; i < jobs.size() && nodes.cardinality() < draft.free.openNodes(realm); i++) {
            if (trial.mayStart(jobs.get(i))) {
                nodes.or(draft.idleNodes(jobs.get(i)));
            }
        }
        return nodes;
    }
}
