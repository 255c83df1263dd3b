package io.stoker.scheduler;

import io.stoker.model.Realm;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.Line;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import java.util.List;
import java.util.Optional;

/// Tries the jobs of one realm with each shape taking its turn, as a [Line] says: where queues
/// decide and not only jobs, or where each refused job may be promised a place. Shapes that were
/// refused in an earlier cycle take their turn too, as the ones that may make others wait.
final class TurnWalk {

    private final Cycle cycle;
    private final Realm realm;
    private final PendingQueue queue;
    private final TimeGuard guard;
    private final JobTrial trial;
    private final Line line;

    TurnWalk(Cycle cycle, Realm realm, TimeGuard guard, JobTrial trial, Line line) {
        this.cycle = cycle;
        this.realm = realm;
        this.queue = cycle.queue;
        this.guard = guard;
        this.trial = trial;
        this.line = line;
    }

    void run() {
        for (Demand demand : queue.demands(realm)) {
            demand.refused().forEach(line::add);
            for (Shape shape : List.copyOf(demand.ready().items())) {
                if (queue.paused(shape.key().queue())) {
                    JobTrial.pause(demand, shape);
                } else {
                    line.add(shape);
                }
            }
        }
        while (cycle.placements.size() < cycle.mostPlacements) {
            Optional<Shape> next = line.next();
            if (next.isEmpty() || trial.allWait()) {
                while (trial.movesDisplaced(Optional.empty(), Optional.empty())) {
                    // Those who were stopped take what is left.
                }
                return;
            }
            takeTurn(next.get());
        }
    }

    private void takeTurn(Shape shape) {
        Demand demand = shape.demand();
        if (!mayBeTried(shape)) {
            if (trial.makesRoom(shape)) {
                tookPlace(shape);
            } else {
                trial.refused(shape.head());
                passResting(shape);
            }
            return;
        }
        if (trial.waitsBehind(demand)) {
            line.leaves(shape);
            return;
        }
        int before = cycle.placements.size();
        QueuedJob head = shape.head();
        boolean madeRoom = trial.look(demand, head);
        if (cycle.placements.size() > before) {
            line.holds(shape, cycle.placements.getLast().workers());
        } else if (madeRoom
                || shape.rest() == Shape.Rest.REFUSED
                        && (shape.placed().atEnd() || shape.head() != head)) {
            tookPlace(shape);
            return;
        }
        if (mayBeTried(shape) && !shape.placed().atEnd()) {
            line.again(shape);
        } else {
            passResting(shape);
        }
    }

    /// The head got a place that others must leave first; the next of its kind takes its turn.
    private void tookPlace(Shape shape) {
        line.holds(shape, trial.keptLast());
        if (shape.placed().atEnd()) {
            line.leaves(shape);
        } else {
            line.again(shape);
        }
    }

    private static boolean mayBeTried(Shape shape) {
        return shape.rest() == Shape.Rest.READY && shape.demand().exhausted().isEmpty();
    }

    /// The first job of a shape stands for all, unless each is to be promised something.
    private void passResting(Shape shape) {
        boolean refusedOnly =
                shape.rest() == Shape.Rest.READY || shape.rest() == Shape.Rest.REFUSED;
        if (guard.hearsAll() && guard.asksForMore() && refusedOnly && !shape.placed().atEnd()) {
            cycle.pass(shape);
        }
        if (guard.hearsAll() && guard.asksForMore() && refusedOnly && !shape.placed().atEnd()) {
            line.again(shape);
        } else {
            line.leaves(shape);
        }
    }
}
