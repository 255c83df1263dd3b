package io.stoker.scheduler;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.feature.PodJob;
import io.stoker.model.plan.Eviction;
import io.stoker.model.plan.GangPlacement;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.IdleFit;
import io.stoker.scheduler.queue.Lane;
import io.stoker.scheduler.queue.Line;
import io.stoker.scheduler.queue.PlainLine;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.reservation.NodeOwners;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.Run;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Gives owners their nodes before any job has its turn, so that no order, reserved start, quota or
/// minimum run time is in their way. One instance serves one cycle.
///
/// An owner's job takes free room on its own nodes, else free room on common ones in its turn, and
/// else stops guests. Among one owner's jobs, the order of the queue holds, with its shares.
final class OwnedNodesPass {

    /// Kinds of jobs that are tried for each owner.
    private static final int MAX_SHAPES = 64;

    /// How long a job may wait for its turn at free common nodes, which would stop nobody.
    private static final long TURN_MILLIS = 1_000;

    private record Taken(Shape shape, List<Allocation> place) {}

    private final PlanDraft draft;
    private final NodeOwners owners;
    private final List<Taken> taken = new ArrayList<>(0);
    private long againAt;

    OwnedNodesPass(PlanDraft draft) {
        this.draft = draft;
        this.owners = draft.state.owners();
    }

    /// {@return when to plan again although nothing changes; 0 for never}
    long againAt() {
        return againAt;
    }

    void run() {
        if (owners.isEmpty()) {
            return;
        }
        for (Realm realm : Realm.values()) {
            if (draft.queue.waitsIn(realm)) {
                serve(realm);
            }
        }
    }

    /// Counts what this pass gave to users and queues in a line of the same cycle.
    void countIn(Line line, Realm realm) {
        for (Taken one : taken) {
            if (one.shape().key().realm() == realm) {
                line.holds(one.shape(), one.place());
            }
        }
    }

    private void serve(Realm realm) {
        // Making the line ranks the users, by which the lanes are sorted.
        Line line = draft.state.turns(draft.policy, realm, draft.now).orElseGet(PlainLine::new);
        List<Shape> shapes = firstShapesOfOwners(realm);
        shapes.forEach(line::add);
        Map<BitSet, Integer> triesLeft = new LinkedHashMap<>();
        for (Optional<Shape> next = line.next();
                next.isPresent() && !draft.isFull();
                next = line.next()) {
            Shape shape = next.get();
            BitSet own = owners.nodesOf(shape.key().queue());
            int tries = triesLeft.getOrDefault(own, MAX_SHAPES);
            if (tries == 0) {
                line.leaves(shape);
            } else if (!takesTurn(shape, line)) {
                triesLeft.put(own, mayNotBePassed(shape.head()) ? 0 : tries - 1);
                if (skipsToOtherJob(shape)) {
                    line.again(shape);
                } else {
                    line.leaves(shape);
                }
            }
        }
        draft.budget.count(line.steps());
        // The walks begin at the first job again, and pass those that are settled.
        shapes.forEach(shape -> shape.placed().reset());
    }

    private List<Shape> firstShapesOfOwners(Realm realm) {
        List<Shape> found = new ArrayList<>();
        for (Lane lane : draft.queue.lanes().of(realm, draft.queue.shapes())) {
            int most = owners.nodesOf(lane.queue()).isEmpty() ? 0 : MAX_SHAPES;
            for (int at = 0; at < lane.end() && most-- > 0; at = lane.next(at)) {
                found.add(lane.at(at));
            }
        }
        return found;
    }

    /// {@return whether the shape's head is settled} Its next job then stands in line.
    private boolean takesTurn(Shape shape, Line line) {
        QueuedJob job = shape.head();
        if (!draft.settled.contains(job.job().jobId())) {
            List<Allocation> place = settle(job);
            if (place.isEmpty()) {
                return false;
            }
            line.holds(shape, place);
            taken.add(new Taken(shape, place));
        }
        shape.placed().step();
        if (shape.placed().atEnd()) {
            line.leaves(shape);
        } else {
            line.again(shape);
        }
        return true;
    }

    /// The head may be set aside, or too long for a budget or for the time until a reservation.
    ///
    /// @return whether the shape has a new head that this may not apply to
    private boolean skipsToOtherJob(Shape shape) {
        QueuedJob head = shape.head();
        if (draft.queue.isSetAside(head.job())) {
            shape.placed().skip();
            return !shape.placed().atEnd();
        }
        Optional<QueuedJob> shorter =
                shape.placed().firstShorter(head.runMillis()).filter(_ -> mayBeTooLong(head));
        shorter.ifPresent(next -> shape.placed().skipWhile(job -> job.before(next)));
        return shorter.isPresent();
    }

    private boolean mayBeTooLong(QueuedJob job) {
        Run run = draft.sizes.smallest(job.job(), job.shape().key());
        return draft.rules
                .refusesOnOwnNodes(run)
                .map(reason -> draft.rules.retryAt(reason) != 0)
                .orElseGet(() -> !draft.rules.exclusions(run).isEmpty());
    }

    /// Later jobs are then left to their turns, where [Protection] holds.
    private boolean mayNotBePassed(QueuedJob job) {
        long afterMillis = draft.policy.reserveAfterMillis();
        return (draft.policy.strict()
                        || afterMillis > 0 && draft.now - job.job().queuedAt() >= afterMillis)
                && isAdmitted(job)
                && fitsOwnNodesWhenIdle(job);
    }

    private boolean fitsOwnNodesWhenIdle(QueuedJob job) {
        Run run = Run.start(job.job(), draft.now);
        Shape.Key gang = draft.sizes.leastOf(job.shape().key().at(job.job(), draft.now));
        return !IdleFit.nodes(draft.free.idle(), draft.rules, job.shape(), gang, ownOnly(run))
                .isEmpty();
    }

    private boolean isAdmitted(QueuedJob job) {
        return draft.isCandidate(job.job())
                && draft.rules
                        .refusesOnOwnNodes(draft.sizes.smallest(job.job(), job.shape().key()))
                        .isEmpty();
    }

    /// {@return the place that the job has started on or claimed, or none}
    private List<Allocation> settle(QueuedJob job) {
        if (!isAdmitted(job)) {
            return List.of();
        }
        long before = draft.budget.work();
        Run run = Run.start(job.job(), draft.now);
        List<Allocation> workers = draft.view.search(ownOnly(run), () -> place(job));
        if (!workers.isEmpty()) {
            draft.start(job.job(), workers);
            draft.budget.countStart(CycleBudget.TURN_WORK + draft.budget.work() - before);
        } else if (awaitsTurn(job, run)
                || PodJob.neverPreempts(run.spec())
                || draft.budget.spent() > CycleBudget.STEPS / 2) {
            return List.of();
        } else {
            Run claim = Run.claim(job.job(), draft.now, draft.state.running().longestGraceMillis());
            workers = claim(job, ownOnly(claim), true);
            if (workers.isEmpty()) {
                return List.of();
            }
            draft.rules.count(claim, workers);
            draft.budget.countClaim(draft.budget.work() - before);
        }
        draft.settled.add(job.job().jobId());
        return workers;
    }

    private boolean awaitsTurn(QueuedJob job, Run run) {
        long untilAt = job.job().waitsSince() + TURN_MILLIS;
        if (draft.now >= untilAt || draft.sizes.refuses(job).isPresent()) {
            return false;
        }
        int mark = draft.free.mark();
        boolean fits = !draft.view.search(run, () -> place(job)).isEmpty();
        draft.free.rollback(mark);
        againAt = fits && (againAt == 0 || untilAt < againAt) ? untilAt : againAt;
        return fits;
    }

    /// Stops guests for a gang that needs free common nodes beside its own, in that gang's turn.
    ///
    /// @return the claimed place, or none
    List<Allocation> claimWithCommonNodes(QueuedJob job, Run claim) {
        return draft.sizes.refuses(job).isEmpty() && draft.shrink.shrunk().isEmpty()
                ? claim(job, draft.rules.exclusions(claim), false)
                : List.of();
    }

    private List<Allocation> claim(QueuedJob job, Exclusions excluded, boolean ownNodesOnly) {
        List<RunningGang> guests = new Guests(draft, job.job().spec()).find(ownNodesOnly);
        if (guests.isEmpty()
                && draft.claimed.victims().isEmpty()
                && draft.state.running().stopping().isEmpty()) {
            return List.of();
        }
        var search = new GuestSearch(draft.free, () -> place(job));
        Optional<GuestSearch.Found> found =
                draft.claimed.later(() -> draft.view.search(excluded, () -> search.among(guests)));
        draft.budget.count(search.steps() + draft.claimed.steps());
        if (found.isEmpty()) {
            return List.of();
        }
        long jobId = job.job().jobId();
        for (RunningGang guest : found.get().victims()) {
            draft.evictions.add(
                    new Eviction(guest.jobId(), guest.epoch(), Eviction.Why.OWNER, jobId));
            draft.preemption.ifPresent(by -> by.stoppedForOwner(guest));
            draft.claimed.stops(guest);
        }
        List<Allocation> place = found.get().place();
        draft.claims.add(new GangPlacement(jobId, place));
        draft.claimed.keep(place, job.job().spec().topology());
        draft.claimed.reservePower();
        return place;
    }

    private Exclusions ownOnly(Run run) {
        return draft.rules.exclusionsAnd(
                run, draft.preferred.allBut(owners.nodesOf(run.spec().queue())));
    }

    private List<Allocation> place(QueuedJob job) {
        Shape.Key gang = job.shape().key().at(job.job(), draft.now);
        return draft.sizes
                .place(job, gang, draft.free.target(gang.realm(), gang.worker().gpus()))
                .workers();
    }
}
