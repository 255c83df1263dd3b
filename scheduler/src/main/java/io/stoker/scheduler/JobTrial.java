package io.stoker.scheduler;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.pending.PendingReason;
import io.stoker.scheduler.backfill.TimeGuard;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.Shortage;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.order.LearnedOrder;
import io.stoker.scheduler.placement.PlaceShape;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.placement.StartSizes;
import io.stoker.scheduler.queue.Demand;
import io.stoker.scheduler.queue.JobCursor;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.running.Held;
import io.stoker.scheduler.running.Tenants;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What becomes of one job whose turn it is: it is placed, others give room for it, it is left out
/// of this cycle, or it is refused and may make others wait. One for each realm and cycle.
final class JobTrial {

    private static final Placer.Outcome NOWHERE = new Placer.Outcome(0, List.of());

    /// The owner may start later in the same cycle, which no event tells.
    private static final long OWNER_RETRY_MILLIS = 10_000;

    private final PlanDraft draft;

    private final PendingQueue queue;
    private final FreeIndex free;

    private final long now;
    private final RuleView view;
    private final StartSizes sizes;
    private final TimeGuard guard;
    private final MadeRoom made;
    private final Protection protection;
    private final QuotaOwners owners;
    final BorrowerReservation borrowed;
    private final List<QueuedJob> leftOut = new ArrayList<>();
    private final Set<Demand.Key> passedOver = new LinkedHashSet<>();
    private final Set<Demand> passedOverDemands = new LinkedHashSet<>();

    JobTrial(PlanDraft draft, Realm realm, TimeGuard guard, OwnedNodesPass owned) {
        this.draft = draft;
        this.protection = new Protection(draft, realm);
        this.owners = new QuotaOwners(draft, realm);
        this.borrowed = new BorrowerReservation(guard, owners);
        this.queue = draft.queue;
        this.free = draft.free;

        this.now = draft.now;
        this.view = draft.view;
        this.sizes = draft.sizes;
        this.guard = guard;
        this.made = new MadeRoom(draft, realm, guard, owned);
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
        return protection.isDecided() || guard.head().isPresent();
    }

    /// {@return the next shorter job of the shape, while no refused job is protected} A job that
    /// would run into a reservation gets no protection, but a shorter one may.
    Optional<QueuedJob> shorterToProtect(QueuedJob refused) {
        return anyRefused()
                ? Optional.empty()
                : refused.shape().placed().firstShorter(refused.runMillis());
    }

    /// {@return whether all others must wait for a job that was refused}
    boolean allWait() {
        return draft.policy.strict() && protection.head().isPresent();
    }

    /// {@return the job that others may not pass, if there is one}
    Optional<QueuedJob> unpassed() {
        return protection.head();
    }

    /// {@return whether jobs of this demand must wait for a job that was refused}
    boolean waitsBehind(Demand demand) {
        return protection.stops(demand);
    }

    /// Stops gangs for the head of a shape that was refused, or lets elastic ones shrink, if that
    /// makes room for it.
    boolean makesRoom(Shape shape) {
        return !waitsBehind(shape.demand())
                && owners.delayedByStartOf(shape.head()).isEmpty()
                && made.makes(shape);
    }

    /// The same for a job that neither a reserved start nor a protected job binds.
    boolean makesRoomOutOfTurn(Shape shape) {
        return owners.delayedByStartOf(shape.head()).isEmpty() && made.makes(shape, false);
    }

    /// {@return the place that the last job got for which others made room}
    List<Allocation> keptLast() {
        return made.keptLast();
    }

    /// Finds the first of those who were stopped another place, if it comes before these.
    boolean movesDisplaced(Optional<QueuedJob> next, Optional<QueuedJob> rests) {
        return protection.head().isEmpty() && made.movesDisplaced(next, rests);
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
        if (draft.settled.contains(head.job().jobId())) {
            draft.cursors.pass(shape);
            return false;
        }
        if (queue.isSetAside(head.job())) {
            passOver(demand);
            draft.cursors.skip(shape);
            return false;
        }
        draft.look();
        Optional<PendingReason> refusal = sizes.refuses(head);
        Optional<QueuedJob> owner =
                refusal.isEmpty() ? owners.delayedByStartOf(head) : Optional.empty();
        if (owner.isPresent()) {
            draft.barred.put(shape.key(), new PendingReason.Priority(owner.get().job().jobId()));
            queue.alarms().set(shape, now + OWNER_RETRY_MILLIS);
            passOver(demand);
            draft.cursors.skip(shape);
            return false;
        }
        if (refusal.isEmpty()) {
            return seek(demand, head);
        }
        if (makesRoom(shape)) {
            return true;
        }
        limit(demand, head, refusal.get());
        return false;
    }

    /// A rule refuses the job. Its shape rests, unless the rules admit a shorter job of it.
    private void limit(Demand demand, QueuedJob head, PendingReason reason) {
        Shape shape = head.shape();
        long retryAt = draft.rules.retryAt(reason);
        if (retryAt != 0) {
            queue.alarms().set(shape, retryAt);
            Optional<QueuedJob> shorter = shape.placed().firstShorter(head.runMillis());
            while (shorter.flatMap(sizes::refuses).isPresent()) {
                shorter = shape.placed().firstShorter(shorter.get().runMillis());
            }
            if (shorter.isPresent()) {
                QueuedJob next = shorter.get();
                draft.barred.put(shape.key(), reason);
                draft.cursors.move(shape, cursor -> cursor.skipWhile(job -> job.before(next)));
                return;
            }
        }

        shape.setLimitedAt(draft.state.running().tenants().version(head.job().spec()));
        rest(demand, shape, reason, Shape.Rest.LIMITED);
        Optional<Held> full = heldAtLimit(head.job(), reason);
        // A learned order, or a queue's own, ranks by all shapes in line.
        if (full.isPresent()
                && shape.placed().passed() == 0
                && !queue.ranking().hasOwn()
                && !(queue.order() instanceof LearnedOrder)) {
            demand.park(shape, full.get(), queue.lanes());
        } else {
            draft.preemption.ifPresent(by -> by.retryInQuota(shape, head.job()));
        }
    }

    /// {@return the use that must change before the job can start} Empty when the refusal counts
    /// planned runs, or preemption might lift it.
    private Optional<Held> heldAtLimit(PendingJob job, PendingReason reason) {
        Tenants tenants = draft.state.running().tenants();
        Optional<Held> full =
                switch (reason) {
                    case PendingReason.UserLimit limit ->
                            ifHolds(
                                    tenants.held(limit.queue(), limit.user()),
                                    limit.jobs(),
                                    limit.gpuMilli());
                    case PendingReason.QueueLimit limit ->
                            ifHolds(tenants.counted(limit.queue()), limit.jobs(), limit.gpuMilli());
                    default -> Optional.empty();
                };
        boolean ofUser = reason instanceof PendingReason.UserLimit;
        return full.filter(
                _ -> draft.preemption.filter(by -> by.mayLiftLimit(job, ofUser)).isEmpty());
    }

    private static Optional<Held> ifHolds(Held held, int jobs, long gpuMilli) {
        return jobs > 0 && held.jobs() == jobs && held.gpuMilli() == gpuMilli
                ? Optional.of(held)
                : Optional.empty();
    }

    private boolean seek(Demand demand, QueuedJob head) {
        Shape shape = head.shape();
        boolean tooLong = shape.placed().isTooLong(head) && guard.promisedPlace(head).isEmpty();
        TimeGuard.Room room = tooLong ? TimeGuard.Room.NONE : guard.enter(head);
        if (room == TimeGuard.Room.NONE) {
            leaveOut(demand, head);
            return false;
        }
        Target target = demand.target(free);
        long before = draft.budget.work();
        Run run = Run.start(head.job(), now);
        Exclusions excluded = exclusions(run, room);
        Shape.Key gang = shape.key().at(head.job(), now);
        Placer.Outcome outcome =
                room == TimeGuard.Room.TOO_LITTLE
                        ? NOWHERE
                        : draft.preferred.place(
                                run,
                                draft.state.windows().selections().inputNodes(head.job()),
                                excluded,
                                () -> sizes.place(head, gang, target));
        guard.leave();
        List<Allocation> workers =
                outcome.workers().isEmpty() ? takePromised(run, head) : outcome.workers();
        if (workers.isEmpty()
                && room != TimeGuard.Room.OPEN
                && draft.rules.refuses(run).isEmpty()
                && guard.relocatesFor(head)) {
            workers = takePromised(run, head);
        }
        if (!workers.isEmpty()) {
            draft.start(head.job(), workers);
            guard.placed(head, workers);
            draft.budget.countStart(CycleBudget.TURN_WORK + draft.budget.work() - before);
            draft.cursors.pass(shape);
            return false;
        }
        boolean behind = protection.affects(demand);
        boolean guarded = room != TimeGuard.Room.OPEN || !excluded.isEmpty();
        // Only a lack of room may be remembered: what is kept or excluded changes with time alone.
        boolean lacksRoom =
                !behind
                        && !(guarded
                                && (!gang.roles().isEmpty()
                                        || target.fitting() >= sizes.least(gang)));
        if (lacksRoom) {
            refuse(shape, target, outcome, excluded, guarded);
        } else {
            noteExcluded(head, room, excluded);
        }
        if ((lacksRoom || room == TimeGuard.Room.OPEN) && makesRoom(shape)) {
            return true;
        }
        if (lacksRoom) {
            refused(head);
        } else {
            leaveOut(demand, head);
        }
        return false;
    }

    private Exclusions exclusions(Run run, TimeGuard.Room room) {
        return room == TimeGuard.Room.TOO_LITTLE ? Exclusions.NONE : draft.rules.exclusions(run);
    }

    private void noteExcluded(QueuedJob head, TimeGuard.Room room, Exclusions excluded) {
        Shape shape = head.shape();
        // Promises go by a job's time limit, which its expected run time does not tell.
        if (draft.state.promised().isEmpty() || room == TimeGuard.Room.TOO_LITTLE) {
            if (excluded.isEmpty() || !draft.state.windows().anyReserved()) {
                shape.placed().setTooLongMillis(head.runMillis());
            } else {
                shape.placed().setTooLongByLimit(head, room == TimeGuard.Room.OPEN);
            }
        }
        if (room == TimeGuard.Room.OPEN && !protection.affects(excluded)) {
            excluded.reason().ifPresent(why -> draft.barred.put(shape.key(), why));
        }
        long until = shape.key().waitsUntil(head.job(), now);
        if (until != 0 && protection.affects(shape.demand())) {
            queue.alarms().set(shape, until);
        }
    }

    /// {@return the place that backfilling kept for the job, now taken; empty when the rules no
    /// longer allow it}
    private List<Allocation> takePromised(Run run, QueuedJob head) {
        List<Allocation> place = guard.promisedPlace(head);
        boolean taken =
                !place.isEmpty()
                        && PlaceShape.mismatch(run.spec(), place).isEmpty()
                        && draft.rules.refuses(run.withPlaces(place.size())).isEmpty()
                        && draft.takes(run, place);
        return taken ? place : List.of();
    }

    /// Leaves the job out of this cycle alone: another of its shape may end in time.
    private void leaveOut(Demand demand, QueuedJob job) {
        boolean keepsRoom = keepsRoomFor(job);
        if (keepsRoom) {
            guard.refused(job);
        }
        passOver(demand);
        if (keepsRoom && guard.head().isEmpty()) {
            protection.refused(job);
            if (startsDespitePromises(demand, job)) {
                return;
            }
        }
        if (draft.mayGrow(demand.key().realm())) {
            leftOut.add(job);
        }
        if (guard.hearsAll() && guard.asksForMore()) {
            draft.cursors.pass(job.shape());
        } else {
            draft.cursors.skip(job.shape());
        }
        if (draft.policy.backfill().equals("none")
                && job.shape().placed().tooLongMillis() != Long.MAX_VALUE) {
            draft.cursors.move(job.shape(), JobCursor::skipTooLong);
        }
    }

    /// A protected job stops the jobs behind it, so it must not wait for the starts that they were
    /// promised.
    private boolean startsDespitePromises(Demand demand, QueuedJob job) {
        if (protection.head().orElse(null) != job || guard.promisedJobs().isEmpty()) {
            return false;
        }
        Shape.Key gang = job.shape().key().at(job.job(), now);
        List<Allocation> workers =
                view.search(
                                Run.start(job.job(), now),
                                () -> sizes.place(job, gang, demand.target(free)))
                        .workers();
        if (workers.isEmpty()) {
            return false;
        }
        guard.breakPromises();
        draft.start(job.job(), workers);
        guard.placed(job, workers);
        draft.cursors.pass(job.shape());
        return true;
    }

    private void refuse(
            Shape shape,
            Target target,
            Placer.Outcome outcome,
            Exclusions excluded,
            boolean guarded) {
        Demand demand = shape.demand();
        Shortage shortage = target.shortage();
        if (shortage.fitting() == 0 && !guarded) {
            demand.exhausted(shortage);
        }
        Shape.Key least = sizes.leastOf(shape.key());
        PendingReason reason = outcome.reason(least, shortage);
        if (guarded) {
            reason = view.recount(reason, excluded, target, least.workers());
        }
        long until = shape.key().waitsUntil(shape.head().job(), now);
        if (until != 0) {
            queue.alarms().set(shape, until);
            reason = least.waitsFor(until, outcome.fitted(), reason);
        }
        rest(demand, shape, reason, Shape.Rest.REFUSED);
    }

    private void rest(Demand demand, Shape shape, PendingReason reason, Shape.Rest where) {
        shape.setReason(reason);
        if (draft.refusals.size() < CycleReport.MOST_REFUSALS) {
            draft.refusals.add(
                    new CycleReport.Refusal(
                            shape.head().job().jobId(), shape.waiting(), shape.reason()));
        }
        demand.move(shape, where);
        if (shape.retryAt() > now) {
            queue.alarms().setWithoutWake(shape, shape.retryAt());
        }
    }

    /// A job found no room, in this cycle or an earlier one. Room is kept for it only while the
    /// rules let it start.
    void refused(QueuedJob head) {
        Shape shape = head.shape();
        if (draft.preemption.isEmpty()
                && draft.policy.elastic()
                && !shape.placed().atEnd()
                && shape.head() == head
                && makesRoom(shape)) {
            return;
        }
        if ((guard.asksForMore() || !anyRefused()) && mayStart(head) && keepsRoomFor(head)) {
            guard.refused(head);
            if (guard.head().isEmpty()) {
                protection.refused(head);
            }
        }
    }

    /// Room that is kept for a borrower would keep the owner of a quota from reclaiming, so such a
    /// job gets at most a [BorrowerReservation].
    private boolean keepsRoomFor(QueuedJob job) {
        boolean keeps = !guard.asksForMore() && anyRefused() || owners.competingWith(job).isEmpty();
        if (!keeps) {
            borrowed.refused(job);
        }
        return keeps;
    }

    boolean mayStart(QueuedJob job) {
        return draft.isCandidate(job.job()) && sizes.refuses(job).isEmpty();
    }

    /// {@return the jobs that were left out of this cycle alone; noted only where gangs may grow}
    List<QueuedJob> leftOut() {
        return leftOut;
    }

    /// The last job had its turn.
    void end() {
        protection.end();
    }
}
