package io.stoker.scheduler;

import io.stoker.model.Allocation;
import io.stoker.model.Eviction;
import io.stoker.model.GangPlacement;
import io.stoker.model.PendingReason;
import io.stoker.model.Plan;
import io.stoker.model.PolicySpec;
import io.stoker.model.Realm;
import io.stoker.model.Resize;
import io.stoker.model.TopologyRules;
import io.stoker.scheduler.capacity.Fingerprint;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.defrag.Defragmentation;
import io.stoker.scheduler.elastic.ElasticGrowth;
import io.stoker.scheduler.elastic.ElasticShrink;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.placement.StartSizes;
import io.stoker.scheduler.preemption.Preemption;
import io.stoker.scheduler.queue.JobCursor;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.Reasons;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.quota.QueueGate;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.reservation.PromisedPlace;
import io.stoker.scheduler.reservation.PromisedPlaces;
import io.stoker.scheduler.reservation.WindowView;
import io.stoker.scheduler.running.ElasticGangs;
import io.stoker.scheduler.state.Policies;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// One run of the planner: what was kept or promised before comes first, then each realm's jobs in
/// line ([RealmPass]). It collects what the passes decide.
final class Cycle {
    /// The counted work after which a cycle ends and leaves the rest to the next one: some tens of
    /// milliseconds. It is counted, not timed, so that a run stays deterministic.
    static final long BUDGET = 200_000;

    /// What the turn of one job counts as, beside what it tries out on nodes.
    static final long TURN_WORK = 4;

    final SchedulerState state;
    final PendingQueue queue;
    final FreeIndex free;
    final PolicySpec policy;
    final long now;
    final int mostPlacements;
    final Placer placer;
    final QueueGate gate;
    final WindowView view;
    final Map<Shape.Key, PendingReason> barred = new LinkedHashMap<>();
    final Optional<Preemption> preemption;
    final Optional<Defragmentation> defragmentation;
    final StartSizes sizes;
    final ElasticShrink shrink;
    final ElasticGrowth growth;
    final List<Resize> grown = new ArrayList<>();
    final List<GangPlacement> claims = new ArrayList<>();
    private final List<Shape> served = new ArrayList<>();
    final List<GangPlacement> placements = new ArrayList<>();
    final List<CycleReport.Refusal> refusals = new ArrayList<>();
    final List<Reasons.Blocked> blocked = new ArrayList<>();
    final Set<Long> settled = new LinkedHashSet<>();
    private PromisedPlaces promised;
    private int considered;
    private long work;
    private long startWork;
    private boolean goesOn;

    Cycle(SchedulerState state, PolicySpec policy, long now, int mostPlacements) {
        this.state = state;
        this.queue = state.pending();
        this.promised = state.promised();
        this.free = state.free();
        this.view = new WindowView(state.windows(), state.free());
        boolean preempts = !policy.preemption().equals("off");
        this.gate = new QueueGate(state.running(), state.free(), now, preempts);
        this.policy = policy;
        this.now = now;
        this.mostPlacements = mostPlacements;
        this.placer = Placer.of(state, policy);
        this.work = -free.steps();
        this.preemption =
                preempts
                        ? Optional.of(new Preemption(state, policy, placer, gate, now))
                        : Optional.empty();
        this.sizes = new StartSizes(placer, gate, policy.elastic());
        ElasticGangs elastic = state.running().elastic();
        this.shrink = new ElasticShrink(free, elastic, placer, sizes, now);
        this.growth = new ElasticGrowth(free, elastic, placer, gate, view, now);
        this.defragmentation =
                Policies.defragments(policy)
                        ? Optional.of(
                                new Defragmentation(
                                        state, policy, placer, gate, view, now, this::claim))
                        : Optional.empty();
    }

    CyclePlan run() {
        long sum = free.allocatedSum();
        int mark = free.mark();
        settleClaims();
        settlePromises();
        for (Realm realm : Realm.values()) {
            // Where nobody waits there is nothing to do, unless gangs may grow or promises are kept
            // from cycle to cycle.
            if (queue.waitsIn(realm)
                    || mayGrow(realm)
                    || policy.backfill().equals("conservative")
                    || queue.lanes().isUnfinished(realm)) {
                new RealmPass(this, realm).run();
            }
        }
        preemption.ifPresent(by -> claims.addAll(by.claims()));
        List<Eviction> evictions = new ArrayList<>();
        preemption.ifPresent(by -> evictions.addAll(by.evictions()));
        defragmentation.ifPresent(by -> evictions.addAll(by.evictions()));
        List<Resize> resizes = new ArrayList<>(shrink.resizes());
        resizes.addAll(grown);
        queue.memory().end(!placements.isEmpty() || !resizes.isEmpty(), sum + placedSum());
        free.rollback(mark);
        for (Shape shape : served) {
            putBack(shape);
        }
        Optional<Long> blockedBy = blocked.stream().findFirst().map(Reasons.Blocked::jobId);
        Reasons reasons = queue.end(blocked, barred);
        return new CyclePlan(
                new Plan(placements, claims, evictions, resizes),
                new CycleReport(
                        now,
                        considered,
                        preemption.map(Preemption::steps).orElse(0),
                        work(),
                        placements.size(),
                        refusals,
                        blockedBy,
                        reasons),
                goesOn ? now : preemption.map(Preemption::againAt).orElse(0L));
    }

    /// {@return whether running gangs may grow}
    boolean mayGrow(Realm realm) {
        return policy.elastic() || !state.running().elastic().asked(realm).isEmpty();
    }

    /// Starts the gangs whose kept places are free by now, and keeps what is free of the others.
    private void settleClaims() {
        for (Claims.Claim claim : state.claims().all()) {
            int mark = free.mark();
            gate.placed(claim.job(), sizes.gpuMilli(claim.job().spec(), claim.workers().size()));
            if (claim.ready() && lands(claim.job(), claim.workers())) {
                free.commit(mark);
                placements.add(claim.placement());
                continue;
            }
            free.rollback(mark);
            keep(claim.workers(), claim.job().spec().topology());
        }
    }

    /// {@return whether gangs may move: only in a cycle that stops and shrinks none}
    boolean mayMove() {
        return preemption.filter(by -> !by.evictions().isEmpty()).isEmpty()
                && shrink.shrunk().isEmpty()
                && placements.size() < mostPlacements;
    }

    private void claim(PendingJob job, List<Allocation> place) {
        claims.add(new GangPlacement(job.jobId(), place));
        keep(place, job.spec().topology());
    }

    /// Keeps what is free of a place; the rest is awaited.
    void keep(List<Allocation> place, TopologyRules rules) {
        if (preemption.isPresent()) {
            preemption.get().keep(place);
        } else {
            place.forEach(worker -> free.occupy(free.freePart(worker)));
        }
        free.settle(rules, place);
    }

    /// Starts the promised jobs whose time has come, whatever the order says.
    private void settlePromises() {
        for (PromisedPlace slot : state.promised().all()) {
            Optional<PendingJob> job = queue.job(slot.jobId());
            boolean due = !slot.place().isEmpty() && slot.startAt() <= now;
            long gpuMilli =
                    job.map(one -> sizes.gpuMilli(one.spec(), slot.place().size())).orElse(0L);
            if (due && job.isPresent() && gate.refuses(job.get(), gpuMilli).isEmpty()) {
                int mark = free.mark();
                if (lands(job.get(), slot.place())) {
                    free.commit(mark);
                    placements.add(new GangPlacement(slot.jobId(), slot.place()));
                    gate.placed(job.get(), gpuMilli);
                    settled.add(slot.jobId());
                } else {
                    free.rollback(mark);
                }
            }
        }
        if (!settled.isEmpty()) {
            promised = state.promised().copy();
            settled.forEach(promised::remove);
        }
    }

    private boolean lands(PendingJob job, List<Allocation> workers) {
        TopologyRules rules = job.spec().topology();
        if (!free.permits(rules, workers)) {
            return false;
        }
        for (Allocation worker : workers) {
            if (!free.fits(worker)) {
                return false;
            }
            free.occupy(worker);
        }
        free.settle(rules, workers);
        return true;
    }

    private long placedSum() {
        long sum = 0;
        for (GangPlacement gang : placements) {
            sum += sumOf(gang.workers());
        }
        for (Resize gang : grown) {
            sum += sumOf(gang.joining());
        }
        return sum;
    }

    private static long sumOf(List<Allocation> workers) {
        long sum = 0;
        for (Allocation worker : workers) {
            sum += Fingerprint.of(worker);
        }
        return sum;
    }

    /// {@return the places that promised jobs are still to get}
    PromisedPlaces promised() {
        return promised;
    }

    /// {@return the counted work so far}
    long work() {
        return work + free.steps() + (preemption.isPresent() ? preemption.get().steps() : 0);
    }

    /// {@return the work that counts against the budget: starts have `mostPlacements` as their
    /// bound}
    long spent() {
        return work() - startWork;
    }

    void countStart(long steps) {
        startWork += steps;
    }

    void count(long steps) {
        work += steps;
    }

    boolean goesOn() {
        return goesOn;
    }

    /// Asks for another cycle at once.
    void goOn() {
        goesOn = true;
    }

    /// Moves the head of a shape other than by one job.
    void move(Shape shape, Consumer<JobCursor> how) {
        JobCursor cursor = shape.placed();
        boolean first = cursor.passed() == 0;
        boolean left = cursor.atEnd();
        how.accept(cursor);
        if (first && cursor.passed() > 0) {
            served.add(shape);
        }
        if (!left) {
            afterPassing(shape);
        } else if (!cursor.atEnd()) {
            shape.demand().add(shape);
        }
    }

    /// Counts a job that is looked at.
    void look() {
        considered++;
    }

    /// Makes the shape's next job its head; a shape without one leaves the heaps for this cycle.
    void pass(Shape shape) {
        if (shape.placed().passed() == 0) {
            served.add(shape);
        }
        shape.placed().step();
        afterPassing(shape);
    }

    private static void afterPassing(Shape shape) {
        if (shape.placed().atEnd()) {
            shape.demand().remove(shape);
        } else {
            shape.demand().headChanged(shape);
        }
    }

    /// The same for all tasks of an array that are alike: none of them would do.
    void skip(Shape shape) {
        if (shape.placed().passed() == 0) {
            served.add(shape);
        }
        shape.placed().skip();
        afterPassing(shape);
    }

    private static void putBack(Shape shape) {
        boolean left = shape.placed().atEnd();
        shape.placed().reset();
        if (left) {
            shape.demand().add(shape);
        } else {
            shape.demand().headChanged(shape);
        }
    }
}
