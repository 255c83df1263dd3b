package io.stoker.scheduler;

import io.stoker.model.capacity.Realm;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.plan.GangPlacement;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.queue.JobCursor;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.state.Policies;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

/// Lets jobs preempt that found a waiting job of a lower priority ahead of them. Ageing has earned
/// that job the GPUs that come free, but does not protect the jobs that run. One instance serves
/// one realm, after every job had its turn.
final class PriorityPass {
    /// Jobs that are tried in one cycle, from the highest priority down.
    private static final int MAX_JOBS = 64;

    private final PlanDraft draft;
    private final QueuedJob first;
    private final Predicate<Shape> makesRoom;
    private final Set<Long> placed = new LinkedHashSet<>();
    private final Set<Shape> served = new LinkedHashSet<>();

    /// @param first the job for which room is kept
    /// @param makesRoom stops gangs for the head of a shape
    PriorityPass(PlanDraft draft, QueuedJob first, Predicate<Shape> makesRoom) {
        this.draft = draft;
        this.first = first;
        this.makesRoom = makesRoom;
    }

    void run(Realm realm) {
        int floor = Math.max(first.job().priority(), draft.state.running().lowestPriority());
        for (long id : draft.queue.ranking().waitingAbove(realm, floor, MAX_JOBS)) {
            draft.queue.queued(id).map(QueuedJob::shape).ifPresent(this::serve);
        }
    }

    private void serve(Shape shape) {
        if (!served.add(shape)) {
            return;
        }
        if (placed.isEmpty()) {
            draft.placements.stream().map(GangPlacement::jobId).forEach(placed::add);
        }
        draft.cursors.move(shape, JobCursor::reset);
        while (!shape.placed().atEnd() && !draft.isFull()) {
            long id = shape.head().job().jobId();
            if (placed.contains(id) || draft.settled.contains(id)) {
                draft.cursors.pass(shape);
            } else if (!outranksFirst(shape.head()) || !preempts(shape)) {
                return;
            }
        }
    }

    private boolean outranksFirst(QueuedJob job) {
        boolean sameQueue = job.job().spec().queue().equals(first.job().spec().queue());
        return job.shape().tier() >= first.shape().tier()
                && (sameQueue || !Policies.takesTurns(draft.policy.order()))
                && draft.queue.ranking().inQueues().forPreemption().before(job.job(), first.job())
                && draft.sizes.refuses(job).isEmpty();
    }

    /// A job that would fit the kept GPUs alone must leave them, or the first job would starve.
    private boolean preempts(Shape shape) {
        QueuedJob job = shape.head();
        Target target = shape.demand().target(draft.free);
        Shape.Key gang = shape.key().at(job.job(), draft.now);
        int mark = draft.free.mark();
        boolean fits =
                !draft.view
                        .search(
                                Run.start(job.job(), draft.now),
                                () -> draft.sizes.place(job, gang, target))
                        .workers()
                        .isEmpty();
        draft.free.rollback(mark);
        if (fits) {
            var reason = new PendingReason.Priority(first.job().jobId());
            var kept = new Exclusions();
            target.forEachNode(node -> kept.gpus(node, draft.free.table().usable(node), reason));
            draft.view.keep(kept);
        }
        boolean made = makesRoom.test(shape);
        draft.view.keep(Exclusions.NONE);
        return made;
    }
}
