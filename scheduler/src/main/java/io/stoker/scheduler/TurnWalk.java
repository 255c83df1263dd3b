package io.stoker.scheduler;

import io.stoker.model.capacity.Realm;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.line.SharedLine;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.Lane;
import io.stoker.scheduler.queue.Line;
import io.stoker.scheduler.queue.OrderedLine;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.PlainLine;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

/// Tries the jobs of one realm with each shape taking its turn, as a [Line] says: where queues
/// decide and not only jobs, or where jobs are backfilled. Shapes that were refused in an earlier
/// cycle take their turn too, as the ones that may make others wait. [LaneFeed] leaves out the
/// turns that would decide nothing.
///
/// A walk that exceeds [CycleBudget#STEPS] ends there. The next one finds the job that must not be
/// passed, and then goes on where this one ended. If the cluster changed between the two, it first
/// spends half a budget on the front of the queue, which gets what came free.
///
/// A request that waits ([CyclePause]) ends each of these parts early, but not before the round has
/// advanced.
final class TurnWalk {
    private final PlanDraft draft;
    private final Realm realm;
    private final PendingQueue queue;
    private final TimeGuard guard;
    private final JobTrial trial;
    private final Line line;

    /// Empty where the line must see all shapes.
    private final Optional<LaneFeed> feed;

    /// Whether one order ranks all jobs under EASY. A shape for which gangs are stopped then gets
    /// no reservation for its next job, as in [DemandWalk].
    private final boolean oneOrder;

    private final Set<Shape> claimed = new LinkedHashSet<>();

    /// Jobs that may be protected although the first of their shape, which is longer, is not.
    private final PriorityQueue<QueuedJob> shorter =
            new PriorityQueue<>((a, b) -> a == b ? 0 : a.before(b) ? -1 : 1);

    private boolean toResume;
    private boolean resumed;
    private boolean reachedAny;
    private boolean requestWaits;
    private boolean paused;
    private long resumedAt;
    private long limit;
    private long countedLineSteps;

    /// Whether a job had its first turn of the round since the walk resumed.
    private boolean advanced;

    TurnWalk(PlanDraft draft, Realm realm, TimeGuard guard, JobTrial trial, Optional<Line> turns) {
        this.draft = draft;
        this.realm = realm;
        this.queue = draft.queue;
        this.guard = guard;
        this.trial = trial;
        this.line = turns.orElseGet(PlainLine::new);
        this.oneOrder = turns.isEmpty() && !guard.hearsAll();
        this.feed =
                line instanceof OrderedLine ordered
                        ? Optional.of(new LaneFeed(draft, guard, trial, ordered))
                        : Optional.empty();
    }

    void run() {
        trial.borrowed.enable();
        start();
        boolean suspended = false;
        boolean complete = false;
        while (!draft.isFull()) {
            feed.ifPresent(LaneFeed::beforeTurn);
            Optional<Shape> next = line.next();
            countLineSteps();
            complete = next.isEmpty();
            suspended = next.isPresent() && !trial.allWait() && isOverdue() && mustStop();
            if (draft.budget.endsEarly()) {
                break;
            }
            if (next.isEmpty() || trial.allWait() || suspended) {
                while (trial.movesDisplaced(Optional.empty(), Optional.empty())) {
                    // Those who were stopped take what is left.
                }
                break;
            }
            while (!shorter.isEmpty() && shorter.element().before(next.get().head())) {
                QueuedJob job = shorter.remove();
                trial.refused(job);
                noteShorter(job);
            }
            visit(next.get());
        }
        countLineSteps();
        if (feed.isPresent()) {
            feed.get().end(complete);
        }

        // A cycle that ends early leaves an unfinished round as it is.
        if (draft.budget.endsEarly()
                || (suspended && queue.lanes().isRepeating(realm, version()))) {
            return;
        }
        if (suspended) {
            queue.lanes().suspend(realm, version(), draft.placements.size());
            draft.budget.end(paused ? CycleBudget.Ending.PAUSED : CycleBudget.Ending.OUT_OF_STEPS);
            return;
        }
        // A resumed walk passes over the jobs that its own starts have postponed.
        boolean postponed = resumed && line instanceof SharedLine && !draft.placements.isEmpty();
        if (queue.lanes().finish(realm, version()) || postponed) {

            draft.budget.end(CycleBudget.Ending.OUT_OF_STEPS);
        }
    }

    private void countLineSteps() {
        draft.budget.count(line.steps() - countedLineSteps);
        countedLineSteps = line.steps();
    }

    private long version() {
        return draft.free.version(realm) + queue.changes();
    }

    private void start() {
        long before = draft.budget.spent();
        List<Lane> lanes = queue.lanes().of(realm, queue.shapes());
        toResume = queue.lanes().isUnfinished(realm);

        for (Lane lane : lanes) {
            boolean queuePaused = queue.paused(lane.queue());
            List<Shape> ready = lane.demand().ready().items();
            if (queuePaused && ready.size() < lane.size()) {
                draft.budget.count(ready.size() / CycleBudget.READS_PER_STEP);
                ready.stream()
                        .filter(shape -> shape.lane() == lane)
                        .toList()
                        .forEach(shape -> enter(shape, true));
            } else if (queuePaused || feed.isEmpty()) {
                draft.budget.count(lane.size() / CycleBudget.READS_PER_STEP);
                for (int at = 0; at < lane.end(); at = lane.next(at)) {
                    enter(lane.at(at), queuePaused);
                }
            }
        }
        feed.ifPresent(lazily -> lazily.start(realm, lanes));
        countLineSteps();
        long front = queue.lanes().isDisturbed(realm, version()) ? CycleBudget.STEPS / 2 : 0;
        // However much it took to form the line, some jobs get a turn.
        limit =
                toResume
                        ? before + front
                        : Math.max(before + CycleBudget.STEPS, draft.budget.spent());
    }

    private void enter(Shape shape, boolean queuePaused) {
        if (queuePaused && shape.rest() == Shape.Rest.READY) {
            JobTrial.pause(shape.demand(), shape);
        } else if (!queuePaused && LaneFeed.takesTurns(shape)) {
            line.add(shape);
        }
    }

    private boolean isOverdue() {
        if (toResume) {
            requestWaits = requestWaits || draft.budget.requestWaits(0);
            return requestWaits || draft.budget.spent() > limit;
        }
        if (draft.budget.spent() > limit) {
            return true;
        }
        paused =
                (resumed ? advanced : reachedAny)
                        && (draft.budget.isCutShort() || draft.budget.requestWaits(resumedAt));
        return paused;
    }

    /// The budget is spent, or a request waits. Nobody is jumped over before it is known who must
    /// not be passed.
    private boolean mustStop() {
        if (!toResume) {
            // Finding the place to go on from may itself take the budget.
            return !resumed || advanced;
        }
        if (trial.anyRefused()
                && !trial.borrowed.isProvisional()
                && (guard.hearsAll() || !guard.asksForMore())) {
            toResume = false;
            resumed = true;
            limit = draft.budget.spent() + CycleBudget.STEPS / 2;
            guard.resume();
            feed.ifPresent(LaneFeed::resume);
        } else if (requestWaits) {
            draft.budget.interruptIfDue();
        }
        return false;
    }

    private void visit(Shape shape) {
        Lane lane = shape.lane();
        if (resumed && lane.hadTurn(shape.head())) {
            boolean tried = mayBeTried(shape) || guard.hearsAll() && guard.asksForMore();
            draft.cursors.move(shape, cursor -> cursor.skipWhile(lane::hadTurn));
            trial.passOver(shape.demand());
            againOrLeave(shape, tried);
        } else {
            lane.reach(shape.head());
            reachedAny = true;
            resumedAt = resumed && !advanced ? draft.budget.work() : resumedAt;
            advanced = resumed;
            draft.budget.count(CycleBudget.TURN_WORK);
            boolean exhausted = shape.demand().exhausted().isPresent();
            boolean withdrawn = trial.borrowed.withdrawFor(shape.head());
            takeTurn(shape);
            if (withdrawn) {
                trial.borrowed.restore(trial::mayStart);
                feed.ifPresent(LaneFeed::reservationChanged);
            }
            if (!exhausted && shape.demand().exhausted().isPresent()) {
                feed.ifPresent(lazily -> lazily.exhausted(shape.demand()));
            }
        }
        feed.ifPresent(lazily -> lazily.after(shape));
    }

    private void takeTurn(Shape shape) {
        Demand demand = shape.demand();
        if (!mayBeTried(shape)) {
            if (trial.makesRoom(shape)) {
                tookPlace(shape);
                return;
            }
            if (!claimed.contains(shape)) {
                trial.refused(shape.head());
                noteShorter(shape.head());
            }
            passResting(shape);
            return;
        }
        // A reserved start goes before a protected job, which may be waiting for just that place.
        if (trial.waitsBehind(demand) && guard.promisedPlace(shape.head()).isEmpty()) {
            againOrLeave(shape, false);
            return;
        }
        int before = draft.placements.size();
        QueuedJob head = shape.head();
        boolean madeRoom = trial.look(demand, head);
        if (draft.placements.size() > before) {
            line.holds(shape, draft.placements.getLast().workers());
        } else if (madeRoom
                || shape.rest() == Shape.Rest.REFUSED
                        && (shape.placed().atEnd() || shape.head() != head)) {
            tookPlace(shape);
            return;
        } else if (shape.rest() == Shape.Rest.REFUSED) {
            noteShorter(head);
        }
        if (mayBeTried(shape) && !shape.placed().atEnd()) {
            feed.ifPresent(lazily -> lazily.skipTooLong(shape));
            againOrLeave(shape, true);
        } else {
            passResting(shape);
        }
    }

    private void noteShorter(QueuedJob refused) {
        if (!guard.hearsAll() && draft.state.windows().anyReserved()) {
            trial.shorterToProtect(refused).ifPresent(shorter::add);
        }
    }

    /// The head got a place that others must leave first; the next of its kind takes its turn.
    private void tookPlace(Shape shape) {
        if (oneOrder && !mayBeTried(shape)) {
            claimed.add(shape);
        }
        line.holds(shape, trial.keptLast());
        againOrLeave(shape, true);
    }

    private void againOrLeave(Shape shape, boolean again) {
        if (again && !shape.placed().atEnd()) {
            line.again(shape);
        } else {
            line.leaves(shape);
            feed.ifPresent(lazily -> lazily.left(shape));
        }
    }

    static boolean mayBeTried(Shape shape) {
        return shape.rest() == Shape.Rest.READY && shape.demand().exhausted().isEmpty();
    }

    /// The first job of a shape stands for all, unless each is to be promised something.
    private void passResting(Shape shape) {
        boolean each = guard.hearsAll() && guard.asksForMore() && LaneFeed.takesTurns(shape);
        if (each && !shape.placed().atEnd()) {
            draft.cursors.pass(shape);
        }
        againOrLeave(shape, each);
    }
}
