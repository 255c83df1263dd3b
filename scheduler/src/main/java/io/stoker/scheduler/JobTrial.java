package io.stoker.scheduler;

import io.stoker.model.Allocation;
import io.stoker.model.GangPlacement;
import io.stoker.model.PendingReason;
import io.stoker.model.PolicySpec;
import io.stoker.model.Realm;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.Shortage;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.placement.StartSizes;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Reasons;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.reservation.WindowView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What becomes of one job whose turn it is: it is placed, others give room for it, it is left out
/// of this cycle, or it is refused and may make others wait. One for each realm and cycle.
final class JobTrial {

    private static final Placer.Outcome NOWHERE = new Placer.Outcome(0, List.of());

    private final Cycle cycle;
    private final Realm realm;
    private final PendingQueue queue;
    private final FreeIndex free;
    private final PolicySpec policy;
    private final long now;
    private final WindowView view;
    private final StartSizes sizes;
    private final TimeGuard guard;
    private final MadeRoom made;
    private Optional<Blocker> blocker = Optional.empty();
    private boolean firstRefused;
    private final Set<Demand.Key> passedOver = new LinkedHashSet<>();
    private final Set<Demand> passedOverDemands = new LinkedHashSet<>();

    JobTrial(Cycle cycle, Realm realm, TimeGuard guard) {
        this.cycle = cycle;
        this.realm = realm;
        this.queue = cycle.queue;
        this.free = cycle.free;
        this.policy = cycle.policy;
        this.now = cycle.now;
        this.view = cycle.view;
        this.sizes = cycle.sizes;
        this.guard = guard;
        this.made = new MadeRoom(cycle, realm, guard);
    }

    /// {@return the demands of which a job was left out of this cycle alone}
    Set<Demand.Key> passedOver() {
        return passedOver;
    }

    void passOver(Demand demand) {
        // Hashing the key would cost more than the rest of such a turn.
        if (passedOverDemands.add(demand)) {
            passedOver.add(demand.key());
        }
    }

    /// {@return whether a job was refused, which has decided if others may pass}
    boolean anyRefused() {
        return firstRefused || guard.head().isPresent();
    }

    /// {@return whether all others must wait for a job that was refused}
    boolean allWait() {
        return blocker.isPresent() && blocker.get().all();
    }

    /// {@return the job that others may not pass, if there is one}
    Optional<QueuedJob> unpassed() {
        return blocker.map(Blocker::head);
    }

    /// {@return whether jobs of this demand must wait for a job that was refused}
    boolean waitsBehind(Demand demand) {
        return blocker.isPresent() && blocker.get().stops(demand, free);
    }

    /// Stops gangs for the head of a shape that was refused, or lets elastic ones shrink, if that
    /// makes room for it.
    boolean makesRoom(Shape shape) {
        return !waitsBehind(shape.demand()) && made.makes(shape);
    }

    /// {@return the place that the last job got for which others made room}
    List<Allocation> keptLast() {
        return made.keptLast();
    }

    /// Finds the first of those who were stopped another place, if it comes before these.
    boolean movesDisplaced(Optional<QueuedJob> next, Optional<QueuedJob> rests) {
        return blocker.isEmpty() && made.movesDisplaced(next, rests);
    }

    static void pause(Demand demand, Shape shape) {
        shape.setReason(new PendingReason.QueuePaused(shape.key().queue()));
        demand.move(shape, Shape.Rest.PAUSED);
    }

    /// Tries the head of a shape.
    ///
    /// @return whether others make room for it
    boolean look(Demand demand, QueuedJob head) {
        Shape shape = head.shape();
        if (cycle.settled.contains(head.job().jobId())) {
            cycle.pass(shape);
            return false;
        }
        if (queue.isSetAside(head.job())) {
            passOver(demand);
            cycle.skip(shape);
            return false;
        }
        cycle.look();
        Optional<PendingReason> notOpen = view.refuses(head.job(), now);
        if (notOpen.isPresent()) {
            rest(demand, shape, notOpen.get(), Shape.Rest.REFUSED);
            return false;
        }
        Optional<PendingReason> closed = sizes.refuses(head);
        if (closed.isPresent()) {
            shape.setLimitedAt(cycle.state.running().tenants().version(shape.key().queue()));
            if (closed.get() instanceof PendingReason.BudgetExhausted exhausted) {
                queue.alarms().set(shape, exhausted.fitsAt());
            } else if (closed.get() instanceof LimitReached reached && reached.retryAt() != 0) {
                queue.alarms().set(shape, reached.retryAt());
            }
            rest(demand, shape, closed.get(), Shape.Rest.LIMITED);
            return false;
        }
        return seek(demand, head);
    }

    private boolean seek(Demand demand, QueuedJob head) {
        Shape shape = head.shape();
        if (head.runMillis() >= shape.placed().tooLongMillis()) {
            leaveOut(demand, head);
            return false;
        }
        Target target = demand.target(free);
        TimeGuard.Room room = guard.enter(head);
        long before = cycle.work();
        boolean shut = view.show(head.job(), now);
        if (room == TimeGuard.Room.NONE) {
            view.clear();
            leaveOut(demand, head);
            return false;
        }
        Placer.Outcome outcome =
                room == TimeGuard.Room.TOO_LITTLE
                        ? NOWHERE
                        : sizes.place(head, shape.key().at(head.job(), now), target);
        guard.leave();
        if (outcome.workers().isEmpty()) {
            outcome = takePromised(guard.promisedPlace(head), outcome);
        }
        view.clear();
        boolean guarded = room != TimeGuard.Room.OPEN || shut;
        if (!outcome.workers().isEmpty()) {
            free.settle(shape.key().topology(), outcome.workers());
            cycle.placements.add(new GangPlacement(head.job().jobId(), outcome.workers()));
            guard.placed(head, outcome.workers());
            cycle.countStart(Cycle.TURN_WORK + cycle.work() - before);
            cycle.gate.placed(
                    head.job(), sizes.gpuMilli(head.job().spec(), outcome.workers().size()));
            cycle.pass(shape);
        } else if (guarded && target.fitting() >= sizes.least(shape.key())) {
            shape.placed().setTooLongMillis(head.runMillis());
            if (room == TimeGuard.Room.OPEN) {
                view.reason(head.job(), now).ifPresent(why -> cycle.barred.put(shape.key(), why));
                // What is free is reserved, but others may make room elsewhere.
                if (makesRoom(shape)) {
                    return true;
                }
            }
            leaveOut(demand, head);
        } else {
            refuse(demand, shape, target, outcome, guarded);
            if (makesRoom(shape)) {
                return true;
            }
            refused(head);
        }
        return false;
    }

    private Placer.Outcome takePromised(List<Allocation> place, Placer.Outcome otherwise) {
        if (place.isEmpty()) {
            return otherwise;
        }
        int mark = free.mark();
        boolean allFree = true;
        for (Allocation worker : place) {
            allFree = allFree && free.fits(worker);
            if (allFree) {
                free.occupy(worker);
            }
        }
        if (allFree) {
            free.commit(mark);
            return new Placer.Outcome(place.size(), place);
        }
        free.rollback(mark);
        return otherwise;
    }

    /// Leaves the job out of this cycle alone: another of its shape may end in time.
    private void leaveOut(Demand demand, QueuedJob job) {
        guard.refused(job);
        passOver(demand);
        if (guard.hearsAll() && guard.asksForMore()) {
            cycle.pass(job.shape());
        } else {
            cycle.skip(job.shape());
        }
    }

    private void refuse(
            Demand demand, Shape shape, Target target, Placer.Outcome outcome, boolean guarded) {
        Shortage shortage = target.shortage();
        if (shortage.fitting() == 0 && !guarded) {
            demand.exhausted(shortage);
        }
        Shape.Key least = sizes.leastOf(shape.key());
        PendingReason reason = outcome.reason(least, shortage);
        long until = shape.key().waitsUntil(shape.head().job(), now);
        if (until != 0) {
            queue.alarms().set(shape, until);
            reason = least.waitsFor(until, outcome.fitted(), reason);
        }
        rest(demand, shape, reason, Shape.Rest.REFUSED);
    }

    private void rest(Demand demand, Shape shape, PendingReason reason, Shape.Rest where) {
        shape.setReason(reason);
        if (cycle.refusals.size() < CycleReport.MOST_REFUSALS) {
            cycle.refusals.add(
                    new CycleReport.Refusal(
                            shape.head().job().jobId(), shape.waiting(), shape.reason()));
        }
        demand.move(shape, where);
    }

    /// The first refused job of a realm decides whether others may pass.
    void refused(QueuedJob head) {
        if (cycle.preemption.isEmpty() && head.shape().head() == head && makesRoom(head.shape())) {
            return;
        }
        guard.refused(head);
        if (firstRefused || guard.head().isPresent()) {
            return;
        }
        firstRefused = true;
        Target target = head.shape().demand().target(free);
        boolean protectedNow =
                policy.reserveAfterMillis() > 0
                        && now - head.job().queuedAt() >= policy.reserveAfterMillis()
                        && target.fitsWhenEmpty(head.shape().key().workers());
        if (policy.strict() || protectedNow) {
            block(new Blocker(head, policy.strict(), target));
        }
    }

    private void block(Blocker found) {
        blocker = Optional.of(found);
        Set<Demand.Key> behind = new LinkedHashSet<>();
        for (Demand demand : queue.demands(realm)) {
            if (found.stops(demand, free)) {
                behind.add(demand.key());
            }
        }
        cycle.blocked.add(
                new Reasons.Blocked(
                        realm, found.head().job().jobId(), found.head().shape().key(), behind));
    }
}
