package io.stoker.scheduler;

import io.stoker.model.capacity.Realm;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.IndexedHeap;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

/// Tries the jobs of one realm where one order ranks them all: of each [Demand] only its first job,
/// so that a cycle costs what is placed and how many demands there are, not how many jobs wait.
///
/// Jobs that rest since an earlier cycle are not tried again. They are heard of in their turn, as
/// those who may make others wait, and those for whom others may be stopped.
final class DemandWalk {

    private final PlanDraft draft;
    private final Realm realm;
    private final PendingQueue queue;
    private final TimeGuard guard;
    private final JobTrial trial;
    private final IndexedHeap<Demand> demands = new IndexedHeap<>();
    private final PriorityQueue<QueuedJob> resting =
            new PriorityQueue<>((a, b) -> a == b ? 0 : a.before(b) ? -1 : 1);
    private final PriorityQueue<Shape> refusedOnes =
            new PriorityQueue<>((a, b) -> a == b ? 0 : a.before(b) ? -1 : 1);

    /// Demands of which all resting shapes are in `resting`, and not only the first.
    private final Set<Demand> listed = new LinkedHashSet<>();

    DemandWalk(PlanDraft draft, Realm realm, TimeGuard guard, JobTrial trial) {
        this.draft = draft;
        this.realm = realm;
        this.queue = draft.queue;
        this.guard = guard;
        this.trial = trial;
    }

    void run() {
        for (Demand demand : queue.demands(realm)) {
            settle(demand);
            if (!demand.ready().isEmpty() && demand.exhausted().isEmpty()) {
                demands.add(demand);
            }
            if (guard.asksForMore()) {
                rest(demand.resting());
                listed.add(demand);
            } else {
                demand.refusedHead().ifPresent(resting::add);
            }
            if (draft.preemption.isPresent()) {
                refusedOnes.addAll(demand.refused());
                refusedTogether(demand);
            }
        }
        while (!demands.isEmpty() && !draft.isFull()) {
            // What was refused rests, so the next cycle goes on here. Preemption has its own
            // budget.
            if (draft.preemption.isEmpty()
                    && trial.passedOver().isEmpty()
                    && draft.budget.spent() > CycleBudget.STEPS) {
                draft.budget.end(CycleBudget.Ending.OUT_OF_STEPS);
                return;
            }
            draft.budget.count(CycleBudget.TURN_WORK);
            Demand demand = demands.first();
            QueuedJob head = demand.ready().first().head();
            makeRoomBefore(Optional.of(head));
            if (draft.budget.endsEarly()) {
                return;
            }
            while (!resting.isEmpty() && resting.peek().before(head)) {
                refused(resting.remove());
            }
            if (trial.allWait()) {
                return;
            }
            if (trial.waitsBehind(demand)) {
                demands.remove(demand);
            } else {
                attempt(demand, head);
            }
            if (!demands.isEmpty()) {
                draft.budget.interruptIfDue();
            }
        }
        if (demands.isEmpty()) {
            makeRoomBefore(Optional.empty());
        }
        while (demands.isEmpty() && !resting.isEmpty()) {
            refused(resting.remove());
        }
    }

    /// A job that gets no protection does not stand for the others of its demand, nor for shorter
    /// ones of its shape.
    private void refused(QueuedJob job) {
        trial.refused(job);
        if (!trial.anyRefused()) {
            Demand demand = job.shape().demand();
            if (listed.add(demand)) {
                rest(demand.resting().stream().filter(shape -> job.before(shape.head())).toList());
            }
            trial.shorterToProtect(job).ifPresent(resting::add);
        }
    }

    /// Lists shapes that were refused with all of their demand, for [#makeRoomBefore].
    private void refusedTogether(Demand demand) {
        if (demand.exhausted().isPresent()
                && (draft.preemption.isPresent() || draft.policy.elastic())) {
            for (Shape shape : demand.ready().items()) {
                if (!queue.paused(shape.key().queue())) {
                    refusedOnes.add(shape);
                }
            }
        }
    }

    /// Stops gangs for jobs that rest, and finds those who are stopped another place, as far as
    /// these come before the next one in line.
    private void makeRoomBefore(Optional<QueuedJob> next) {
        while (moves(next)) {
            // The first in line comes first, whatever it is.
        }
        while (!refusedOnes.isEmpty() && !draft.budget.endsEarly()) {
            Shape shape = refusedOnes.element();
            QueuedJob head = shape.head();
            if (next.isPresent() && !head.before(next.get())) {
                return;
            }
            refusedOnes.remove();
            boolean claimed = trial.makesRoom(shape);
            if (claimed && !shape.placed().atEnd()) {
                refusedOnes.add(shape);
            }
            if (resting.remove(head) && !claimed) {
                refused(head);
            }
            while (moves(next)) {
                // Those who were stopped for it may come before the next that rests.
            }
            if (!refusedOnes.isEmpty()) {
                draft.budget.count(1);
                draft.budget.interruptIfDue();
            }
        }
    }

    private boolean moves(Optional<QueuedJob> next) {
        Optional<QueuedJob> rests = Optional.ofNullable(refusedOnes.peek()).map(Shape::head);
        return trial.movesDisplaced(next, rests);
    }

    /// Sets shapes of paused queues aside until the best one left may be tried.
    private void settle(Demand demand) {
        IndexedHeap<Shape> ready = demand.ready();
        while (!ready.isEmpty() && queue.paused(ready.first().key().queue())) {
            JobTrial.pause(demand, ready.first());
        }
    }

    private void rest(List<Shape> shapes) {
        for (Shape shape : shapes) {
            if (!queue.paused(shape.key().queue())) {
                resting.add(shape.head());
            }
        }
    }

    private void attempt(Demand demand, QueuedJob head) {
        Shape shape = head.shape();
        boolean madeRoom = trial.look(demand, head);
        if (madeRoom && shape.rest() == Shape.Rest.REFUSED && !shape.placed().atEnd()) {
            refusedOnes.add(shape);
        }
        if (!madeRoom && shape.rest() == Shape.Rest.REFUSED) {
            trial.shorterToProtect(head).ifPresent(resting::add);
        }
        refusedTogether(demand);
        settle(demand);
        if (demand.ready().isEmpty() || demand.exhausted().isPresent()) {
            demands.remove(demand);
            if (guard.asksForMore() || !trial.anyRefused()) {
                rest(demand.ready().items());
            }
        } else {
            demands.update(demand);
        }
    }
}
