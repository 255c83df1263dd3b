package io.stoker.scheduler;

import io.stoker.model.Allocation;
import io.stoker.model.GangPlacement;
import io.stoker.model.Realm;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.reservation.WindowView;
import java.util.List;
import java.util.Optional;

/// Room that others make for a job that found none: elastic gangs shrink first, then gangs are
/// stopped, and those who were stopped are found another place. One for each realm and cycle.
final class MadeRoom {

    private final Cycle cycle;
    private final Realm realm;
    private final Optional<Preemption> preemption;
    private final TimeGuard guard;
    private boolean shrinkTried;
    private long slowestStop = -1;
    private List<Allocation> keptLast = List.of();

    MadeRoom(Cycle cycle, Realm realm, TimeGuard guard) {
        this.cycle = cycle;
        this.realm = realm;
        this.preemption = cycle.preemption;
        this.guard = guard;
    }

    /// {@return the place that the last job got for which others made room}
    List<Allocation> keptLast() {
        return keptLast;
    }

    /// Stops gangs for the head of a shape that was refused, if that makes room for it.
    boolean makes(Shape shape) {
        QueuedJob head = shape.head();
        boolean shrinks = cycle.policy.elastic() && !shrinkTried;
        if (preemption.isEmpty() && !shrinks) {
            return false;
        }
        TimeGuard.Room room = guard.enter(head);
        guard.leave();
        if (room != TimeGuard.Room.OPEN || cycle.sizes.refuses(head).isPresent()) {
            return false;
        }
        showLater(head.job());
        List<Allocation> place = shrinks ? shrinksFor(head) : List.of();
        // Who gives workers in this cycle is not looked at as a victim in the same one.
        // Victims make room for all workers of an elastic gang, so its queue must allow all.
        if (place.isEmpty()
                && cycle.shrink.shrunk().isEmpty()
                && (!head.job().spec().elastic().active()
                        || cycle.gate.refuses(head.job()).isEmpty())) {
            place = preemption.flatMap(by -> by.makeRoom(shape)).orElse(List.of());
        }
        cycle.view.clear();
        if (place.isEmpty()) {
            return false;
        }
        cycle.gate.placed(head.job(), cycle.sizes.gpuMilli(head.job().spec(), place.size()));
        keptLast = place;
        cycle.pass(shape);
        return true;
    }

    /// Shows what a job may use that starts once those who stand in its way are gone: it must end
    /// before a reservation begins although the slowest of them takes all the time it has to stop.
    private void showLater(PendingJob job) {
        if (!cycle.view.isPlain()) {
            if (slowestStop < 0) {
                slowestStop = cycle.state.running().longestGraceMillis();
            }
            long end = WindowView.end(job, cycle.now + slowestStop);
            cycle.view.show(job.spec(), cycle.now, end);
        }
    }

    /// Lets elastic gangs give room, for one job a cycle, and before anybody is stopped in it.
    private List<Allocation> shrinksFor(QueuedJob head) {
        if (preemption.filter(by -> !by.evictions().isEmpty()).isPresent()) {
            return List.of();
        }
        shrinkTried = true;
        List<Allocation> place =
                cycle.shrink.makesRoomFor(head, head.shape().demand().target(cycle.free));
        if (!place.isEmpty()) {
            cycle.claims.add(new GangPlacement(head.job().jobId(), place));
            cycle.keep(place, head.shape().key().topology());
        }
        return place;
    }

    /// Finds the first of those who were stopped another place, if it comes before these.
    boolean movesDisplaced(Optional<QueuedJob> next, Optional<QueuedJob> rests) {
        Optional<PendingJob> first = preemption.flatMap(Preemption::nextDisplaced);
        if (first.isEmpty()
                || !cycle.policy.backfill().equals("none")
                || first.get().spec().realm() != realm) {
            return false;
        }
        boolean comesFirst = isBefore(first.get(), next) && isBefore(first.get(), rests);
        if (comesFirst) {
            showLater(first.get());
            preemption.ifPresent(kept -> kept.placeDisplaced(cycle.gate));
            cycle.view.clear();
        }
        return comesFirst;
    }

    private boolean isBefore(PendingJob job, Optional<QueuedJob> other) {
        return other.filter(head -> !cycle.queue.order().before(job, head.job())).isEmpty();
    }
}
