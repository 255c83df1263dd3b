package io.stoker.scheduler;

import io.stoker.model.Realm;
import io.stoker.scheduler.backfill.GuardRoom;
import io.stoker.scheduler.backfill.PromiseGuard;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.Line;
import io.stoker.scheduler.queue.Reasons;
import io.stoker.scheduler.queue.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The part of a cycle that concerns one realm. Realms share no nodes.
///
/// Who is tried, in which order, is for a walk to say: [DemandWalk] where one order ranks all jobs,
/// [TurnWalk] where each kind of job takes its turn or jobs are backfilled. [JobTrial] says what
/// becomes of one job.
final class RealmPass {

    private final Cycle cycle;
    private final Realm realm;
    private final JobTrial trial;
    private final TimeGuard guard;
    private final Optional<Line> turns;

    RealmPass(Cycle cycle, Realm realm) {
        this.cycle = cycle;
        this.realm = realm;
        this.turns = cycle.state.turns(cycle.policy, realm, cycle.now);
        GuardRoom room =
                new GuardRoom(
                        realm,
                        cycle.queue,
                        cycle.free,
                        cycle.state.running(),
                        cycle.placer,
                        cycle.view,
                        cycle.now);
        this.guard =
                PromiseGuard.over(
                        TimeGuard.of(cycle.policy, room), cycle.promised(), cycle.free, cycle.now);
        this.trial = new JobTrial(cycle, realm, guard);
    }

    void run() {
        // A gang may grow or shrink although no job could start.
        if (!cycle.mayGrow(realm) && guard.quiet()) {
            guard.before().ifPresent(cycle.blocked::add);
            return;
        }
        boolean backfills = cycle.policy.backfill().equals("easy") && !cycle.policy.elastic();
        if (turns.isPresent() || guard.hearsAll() || backfills) {
            new TurnWalk(cycle, realm, guard, trial, turns).run();
        } else {
            cycle.queue.lanes().finish(realm, 0);
            new DemandWalk(cycle, realm, guard, trial).run();
        }
        cycle.preemption.ifPresent(Preemption::forgetDisplaced);
        if (cycle.defragmentation.isPresent() && cycle.mayMove()) {
            cycle.defragmentation
                    .get()
                    .run(realm, guard.head().or(trial::unpassed), cycle.promised());
        }
        if (cycle.mayGrow(realm)) {
            boolean all = cycle.policy.elastic();
            cycle.grown.addAll(cycle.growth.grow(realm, all, waiting(), cycle.shrink.shrunk()));
        }
        Optional<Reasons.Blocked> behindHead = behindHead();
        behindHead.ifPresent(cycle.blocked::add);
        guard.end(behindHead, !cycle.goesOn());
    }

    private Optional<Reasons.Blocked> behindHead() {
        if (trial.passedOver().isEmpty()) {
            return Optional.empty();
        }
        return guard.head()
                .or(() -> PromiseGuard.first(cycle.promised()).flatMap(cycle.queue::queued))
                .map(head ->
                        new Reasons.Blocked(
                                realm, head.job().jobId(), head.shape().key(), trial.passedOver()));
    }

    /// {@return what the jobs may use that still wait for room}
    private List<Target> waiting() {
        List<Target> targets = new ArrayList<>();
        for (Demand demand : cycle.queue.demands(realm)) {
            List<Shape> shapes = new ArrayList<>(demand.refused());
            shapes.addAll(demand.ready().items());
            Target target = demand.target(cycle.free);
            boolean waits =
                    trial.passedOver().contains(demand.key())
                            || shapes.stream()
                                    .anyMatch(shape ->
                                            !cycle.queue.paused(shape.key().queue())
                                                    && target.fitsWhenEmpty(
                                                            cycle.sizes.least(shape.key())));
            if (waits) {
                targets.add(target);
            }
        }
        return targets;
    }
}
