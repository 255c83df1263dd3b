package io.stoker.scheduler;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.feature.PodJob;
import io.stoker.model.plan.GangPlacement;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.Run;
import java.util.List;
import java.util.Optional;

/// Room that others make for a job that found none: elastic gangs shrink first, then gangs are
/// stopped, and those who were stopped are found another place. One for each realm and cycle.
final class MadeRoom {

    private final PlanDraft draft;
    private final OwnedNodesPass owned;
    private final Realm realm;
    private final Optional<Preemption> preemption;
    private final TimeGuard guard;
    private boolean shrinkTried;

    private List<Allocation> keptLast = List.of();

    MadeRoom(PlanDraft draft, Realm realm, TimeGuard guard, OwnedNodesPass owned) {
        this.draft = draft;
        this.owned = owned;
        this.realm = realm;
        this.preemption = draft.preemption;
        this.guard = guard;
    }

    /// {@return the place that the last job got for which others made room}
    List<Allocation> keptLast() {
        return keptLast;
    }

    /// Stops gangs for the head of a shape that was refused, if that makes room for it.
    boolean makes(Shape shape) {
        return makes(shape, true);
    }

    /// @param guarded whether the job must leave reserved starts alone
    boolean makes(Shape shape, boolean guarded) {
        QueuedJob head = shape.head();
        boolean shrinks = draft.policy.elastic() && !shrinkTried;
        boolean owns = !draft.state.owners().nodesOf(head.job().spec().queue()).isEmpty();
        if (preemption.isEmpty() && !shrinks && !owns || PodJob.neverPreempts(head.job().spec())) {
            return false;
        }
        if (guarded && !isOpen(head) || !draft.isCandidate(head.job())) {
            return false;
        }
        // The job must keep the rules even if the slowest gang uses its whole grace period.
        long delay = draft.rules.isPlain() ? 0 : draft.state.running().longestGraceMillis();
        long before = draft.budget.work();
        Run whole = Run.claim(head.job(), draft.now, delay);
        List<Allocation> place = owns ? owned.claimWithCommonNodes(head, whole) : List.of();
        place = place.isEmpty() && shrinks ? shrinksFor(head, whole) : place;
        // Who gives workers in this cycle is not looked at as a victim in the same one.
        if (place.isEmpty() && preemption.isPresent() && draft.shrink.shrunk().isEmpty()) {
            place =
                    preemption
                            .get()
                            .makeRoom(
                                    shape,
                                    whole,
                                    draft.sizes.smallest(head.job(), shape.key()).places())
                            .orElse(List.of());
        }
        if (place.isEmpty()) {
            return false;
        }
        draft.rules.count(whole, place);
        draft.budget.countClaim(draft.budget.work() - before);
        draft.settled.add(head.job().jobId());
        keptLast = place;
        draft.cursors.pass(shape);
        return true;
    }

    private boolean isOpen(QueuedJob job) {
        TimeGuard.Room room = guard.enter(job);
        guard.leave();
        return room == TimeGuard.Room.OPEN;
    }

    /// Lets elastic gangs give room, for one job a cycle, and before anybody is stopped in it.
    private List<Allocation> shrinksFor(QueuedJob head, Run whole) {
        Run run = whole.withPlaces(draft.sizes.smallest(head.job(), head.shape().key()).places());
        if (!draft.claimed.victims().isEmpty()
                || draft.rules.refuses(run).isPresent()
                || draft.idleNodes(head).isEmpty()) {
            return List.of();
        }
        shrinkTried = true;
        List<Allocation> place =
                draft.view.search(
                        run,
                        () ->
                                draft.shrink.makesRoomFor(
                                        head, head.shape().demand().target(draft.free)));
        if (!place.isEmpty()) {
            draft.claims.add(new GangPlacement(head.job().jobId(), place));
            draft.claimed.keep(place, head.shape().key().topology());
            draft.claimed.reservePower();
        }
        return place;
    }

    /// Finds the first of those who were stopped another place, if it comes before these.
    boolean movesDisplaced(Optional<QueuedJob> next, Optional<QueuedJob> rests) {
        Optional<PendingJob> first = preemption.flatMap(Preemption::nextDisplaced);
        if (first.isEmpty()
                || !draft.policy.backfill().equals("none")
                || first.get().spec().realm() != realm) {
            return false;
        }
        boolean comesFirst = isBefore(first.get(), next) && isBefore(first.get(), rests);
        if (comesFirst) {
            preemption.ifPresent(Preemption::placeDisplaced);
        }
        return comesFirst;
    }

    private boolean isBefore(PendingJob job, Optional<QueuedJob> other) {
        if (other.isEmpty()) {
            return true;
        }
        int higher = draft.state.running().tenants().tier(job.spec()) - other.get().shape().tier();
        return higher != 0 ? higher > 0 : draft.queue.order().before(job, other.get().job());
    }
}
