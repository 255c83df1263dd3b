package io.stoker.scheduler.preemption;

import io.stoker.model.Allocation;
import io.stoker.model.Eviction;
import io.stoker.model.GangPlacement;
import io.stoker.model.PendingReason;
import io.stoker.model.PolicySpec;
import io.stoker.model.Realm;
import io.stoker.model.WorkerRequest;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.queue.FailedEviction;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.quota.QueueGate;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;

/// Makes room in one cycle for jobs that found no place: looks for gangs to stop, and keeps the
/// place for the job that gets it.
///
/// It looks at the cluster as it will be once everybody who was told to stop is gone and every
/// place that is kept is taken, so that nobody is stopped for room that is about to be free. What
/// others are about to leave can be enough; then the place is kept and nobody is stopped.
///
/// Whoever is stopped is looked for again in its turn, and moves on to another place in the same
/// plan if there is one. So planning again stops nobody, except for a job that needed the quota of
/// another who is stopped ([QueueGate]).
///
/// A job for which nothing was found is not searched for again before something that runs, or the
/// job, has changed, or a gang has run for its minimum time. One cycle takes [#MOST_STEPS] steps at
/// most.
public final class Preemption {

    /// Nodes and workers looked at in one cycle at most: half a second's work.
    static final int MOST_STEPS = 1_000_000;

    /// Pause before a cycle goes on that had no steps left for some jobs.
    private static final long GO_ON_MILLIS = 50;

    private final FreeIndex free;
    private final RunningJobs running;
    private final Claims kept;
    private final PolicySpec policy;
    private final Placer placer;
    private final Rivalry rivalry;
    private final long now;
    private final List<GangPlacement> claims = new ArrayList<>();
    private final List<Eviction> evictions = new ArrayList<>();
    private final Map<Long, Long> leadOf = new TreeMap<>();
    private final PriorityQueue<RunningGang> displaced;
    private final List<RunningGang> leaving = new ArrayList<>();
    private final List<Allocation> awaited = new ArrayList<>();
    private final VainSearches vain;
    private final boolean allSeeAll;
    private Optional<SpareOffers> spare = Optional.empty();
    private int steps;
    private long againAt = Long.MAX_VALUE;
    private Optional<Miss> miss = Optional.empty();

    /// A job for which no room was found. None would be for a later job of its [Lane] with no
    /// higher priority and at least this CPU and memory, until somebody gets a place.
    public record Miss(int priority, int cpuMilli, long memoryMib) {}

    /// @param gate what this cycle has placed counts for quotas, too
    public Preemption(
            SchedulerState state, PolicySpec policy, Placer placer, QueueGate gate, long now) {
        this.free = state.free();
        this.running = state.running();
        this.kept = state.claims();
        this.policy = policy;
        this.placer = placer;
        this.now = now;
        Order order = state.pending().orderInQueues();
        this.rivalry = Rivalry.of(policy, state, gate.reclaims(), now);
        this.vain = new VainSearches(rivalry);
        this.allSeeAll = state.windows().isEmpty();
        this.displaced =
                new PriorityQueue<>((a, b) -> order.before(stopped(a), stopped(b)) ? -1 : 1);
    }

    /// {@return the job as it waits once it is stopped}
    private PendingJob stopped(RunningGang gang) {
        return gang.job().afterStop(gang.runsSince(now), now);
    }

    /// {@return the first in order of those who were stopped and have no other place yet, as it
    /// will wait}
    public Optional<PendingJob> nextDisplaced() {
        return Optional.ofNullable(displaced.peek()).map(this::stopped);
    }

    /// Those who were stopped and have no other place wait in their queues.
    public void forgetDisplaced() {
        displaced.clear();
    }

    /// Finds the first of those who were stopped another place, where there is one or others behind
    /// it make room: the next cycle would do the same, and so has nothing left to stop anybody for.
    public void placeDisplaced(QueueGate gate) {
        RunningGang gang = displaced.remove();
        PendingJob job = stopped(gang);
        if (gate.refusesAgain(gang)) {
            return;
        }
        if (search(job, 0) instanceof EvictionSearch.Result.Found found) {
            take(job, leadOf.getOrDefault(job.jobId(), job.jobId()), found);
            gate.placedAgain(gang, job);
        }
    }

    /// {@return places to keep}
    public List<GangPlacement> claims() {
        return claims;
    }

    /// {@return gangs to stop}
    public List<Eviction> evictions() {
        return evictions;
    }

    /// {@return nodes and workers looked at so far}
    public int steps() {
        return steps;
    }

    /// {@return when to plan again although nothing changes, epoch ms; 0 for never}
    public long againAt() {
        return againAt == Long.MAX_VALUE ? 0 : againAt;
    }

    /// Keeps as much of a place as is free now; the rest is awaited.
    public void keep(List<Allocation> place) {
        for (Allocation worker : place) {
            Allocation part = free.freePart(worker);
            free.occupy(part);
            long mask = worker.gpuMask() & ~part.gpuMask();
            Allocation rest =
                    new Allocation(
                            worker.rank(),
                            worker.nodeId(),
                            mask,
                            worker.milliEach(),
                            worker.cpuMilli() - part.cpuMilli(),
                            worker.memoryMib() - part.memoryMib(),
                            worker.networkMbps() - part.networkMbps(),
                            worker.scratchMib() - part.scratchMib(),
                            mask == 0 ? 0 : worker.migSlices(),
                            worker.powerWatts());
            if (mask != 0
                    || rest.cpuMilli() > 0
                    || rest.memoryMib() > 0
                    || rest.networkMbps() > 0
                    || rest.scratchMib() > 0) {
                awaited.add(rest);
            }
        }
    }

    /// {@return whether nobody has searched for this shape's head as things are now; what this
    /// cycle did makes everything new}
    private boolean isNews(Shape shape) {
        return !claims.isEmpty()
                || shape.searched()
                        .filter(memory -> memory.equals(memory(shape, memory.untilAt())))
                        .filter(memory -> now < memory.untilAt() && !rivalry.movesWithTime())
                        .isEmpty();
    }

    /// What was found after this cycle took something holds only if it is carried out.
    private void remember(Shape shape, long untilAt) {
        shape.setSearched(
                claims.isEmpty() ? Optional.of(memory(shape, untilAt)) : Optional.empty());
    }

    private FailedEviction memory(Shape shape, long untilAt) {
        return new FailedEviction(
                shape.head().job(),
                policy,
                running.version(),
                free.version(shape.key().realm()),
                kept.version(),
                running.tenants().version(),
                untilAt);
    }

    /// Looks for room for the head of a shape that was refused.
    ///
    /// @return the place that is kept for it from now on
    public Optional<List<Allocation>> makeRoom(Shape shape) {
        PendingJob wanted = shape.head().job();
        boolean roomToCome = !leaving.isEmpty() || !running.stopping().isEmpty();
        if (!roomToCome && !rivalry.mayYield(running, wanted)) {
            if (!rivalry.lapsed(wanted)) {
                miss = Optional.of(new Miss(wanted.priority(), 0, 0));
            }
            return Optional.empty();
        }
        if (!isNews(shape)) {
            shape.searched().ifPresent(memory -> againAt = Math.min(againAt, memory.untilAt()));
            missed(shape);
            return Optional.empty();
        }
        boolean first = steps == 0;
        return switch (search(wanted, shape.waiting() - 1)) {
            case EvictionSearch.Result.Found found -> {
                take(wanted, wanted.jobId(), found);
                yield Optional.of(found.place());
            }
            case EvictionSearch.Result.Nothing nothing -> {
                remember(shape, nothing.againAt());
                againAt = Math.min(againAt, nothing.againAt());
                shape.notExpired();
                missed(shape);
                yield Optional.empty();
            }
            case EvictionSearch.Result.Expired _ -> {
                if (first) {
                    remember(shape, Long.MAX_VALUE);
                } else {
                    // Others had taken their steps: it gets all of them another time.
                    againAt = Math.min(againAt, now + GO_ON_MILLIS);
                }
                expired(shape);
                yield Optional.empty();
            }
        };
    }

    private void missed(Shape shape) {
        WorkerRequest worker = shape.key().worker();
        boolean leastOtherwise =
                shape.key().topology().isNone()
                        && worker.networkMbps() == 0
                        && worker.scratchMib() == 0
                        && !free.power().active();
        if (leastOtherwise && allSeeAll && !shape.isExpired()) {
            miss =
                    Optional.of(
                            new Miss(
                                    shape.head().job().priority(),
                                    worker.cpuMilli(),
                                    worker.memoryMib()));
        }
    }

    /// {@return the last miss since this was last asked}
    public Optional<Miss> takeMiss() {
        Optional<Miss> last = miss;
        miss = Optional.empty();
        return last;
    }

    private void expired(Shape shape) {
        shape.expired(new PendingReason.PreemptionSearchExpired(MOST_STEPS));
    }

    /// Looks at the cluster as it will be, and leaves it as it is.
    ///
    /// @param alike how many more jobs like this one wait
    private EvictionSearch.Result search(PendingJob wanted, int alike) {
        Shape.Key gang = Shape.Key.of(wanted.spec(), wanted.avoidNodes(), false).at(wanted, now);
        // Reservations show different nodes to different jobs.
        Optional<VainSearches.Vain> before =
                allSeeAll ? vain.covering(wanted, gang) : Optional.empty();
        if (before.isPresent()) {
            return new EvictionSearch.Result.Nothing(before.get().againAt());
        }
        if (steps >= MOST_STEPS) {
            return new EvictionSearch.Result.Expired(steps);
        }
        Optional<SpareOffers> known =
                spare.filter(offers -> offers.serve(wanted, gang, rivalry, free));
        int mark = free.mark();
        Realm realm = wanted.spec().realm();
        for (RunningGang goes : running.stopping()) {
            if (goes.job().spec().realm() == realm) {
                free.vacate(goes);
                steps += goes.held().size();
            }
        }
        for (Allocation leaver : running.elastic().leavers()) {
            free.vacate(leaver);
            steps++;
        }
        leaving.forEach(free::vacate);
        awaited.forEach(free::occupy);
        steps += awaited.size();
        EvictionSearch search =
                new EvictionSearch(
                        free, running, placer, rivalry, wanted, gang, now, MOST_STEPS - steps);
        EvictionSearch.Result result = search.find(allSeeAll ? alike : 0, known);
        steps += search.steps();
        spare = search.left().or(() -> spare);
        free.rollback(mark);
        if (result instanceof EvictionSearch.Result.Nothing nothing) {
            vain.add(wanted, gang, nothing.againAt());
        }
        return result;
    }

    private void take(PendingJob wanted, long lead, EvictionSearch.Result.Found found) {
        vain.clear();
        for (RunningGang victim : found.victims()) {
            evictions.add(new Eviction(victim.jobId(), victim.epoch(), rivalry.why(victim), lead));
            leadOf.put(victim.jobId(), lead);
            rivalry.stopped(victim);
            displaced.add(victim);
            leaving.add(victim);
            steps += victim.held().size();
        }
        claims.add(new GangPlacement(wanted.jobId(), found.place()));
        keep(found.place());
        free.settle(wanted.spec().topology(), found.place());
        spare.ifPresent(offers -> offers.taken(found.place(), found.victims(), free));
    }
}
