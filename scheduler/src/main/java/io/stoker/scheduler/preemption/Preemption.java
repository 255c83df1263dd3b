package io.stoker.scheduler.preemption;

import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.feature.NoRequeue;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.plan.Eviction;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.CutOff;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.placement.ClaimedPlaces;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.queue.FailedEviction;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.reservation.NodeOwners;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.QuotaRule;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Makes room in one cycle for jobs that found no place: looks for gangs to stop, and keeps the
/// place for the job that gets it.
///
/// It looks at the cluster as it will be once everybody who was told to stop is gone and every
/// place that is kept is taken, so that nobody is stopped for room that is about to be free. What
/// others are about to leave can be enough; then the place is kept and nobody is stopped.
///
/// Whoever is stopped is looked for again in its turn, and moves on to another place in the same
/// plan if there is one. So planning again stops nobody, except for a job that needed the quota of
/// another who is stopped ([QuotaRule]).
///
/// A job for which nothing was found is not searched for again before something that runs, or the
/// job, has changed, or a gang has run for its minimum time. One cycle takes [#MOST_STEPS] steps at
/// most.
public final class Preemption {

    /// Nodes and workers looked at in one cycle at most: half a second's work.
    static final int MOST_STEPS = CutOff.PREEMPTION_STEPS.limit();

    /// Pause before a cycle goes on that had no steps left for some jobs.
    private static final long GO_ON_MILLIS = 50;

    private static final long QUOTA_RETRY_MILLIS = 10_000;

    private final FreeIndex free;
    private final RunningJobs running;
    private final NodeOwners owners;
    private final Claims kept;
    private final PendingQueue pending;
    private final PolicySpec policy;
    private final Placer placer;
    private final Rivalry rivalry;
    private final long now;
    private final List<GangPlacement> claims = new ArrayList<>();
    private final List<Eviction> evictions = new ArrayList<>();
    private final Map<Long, Long> leadOf = new TreeMap<>();
    private final PriorityQueue<RunningGang> displaced;
    private final RuleView view;
    private final Rules rules;
    private final ClaimedPlaces claimed;
    private final QuotaVictims quotaVictims;
    private final VainSearches vain;
    private final SlowStops slow;

    private Optional<SpareOffers> spare = Optional.empty();
    private int steps;
    private long againAt = Long.MAX_VALUE;
    private Optional<Miss> miss = Optional.empty();

    /// A job for which no room was found. None would be for a later job of its [Lane] with no
    /// higher priority and at least this CPU and memory, until somebody gets a place.
    public record Miss(int priority, int cpuMilli, long memoryMib) {}

    public Preemption(
            SchedulerState state,
            PolicySpec policy,
            Placer placer,
            RuleView view,
            ClaimedPlaces claimed,
            long now) {
        this.view = view;
        this.rules = view.rules();
        this.claimed = claimed;
        this.free = state.free();
        this.running = state.running();
        this.owners = state.owners();
        this.kept = state.claims();
        this.pending = state.pending();
        this.policy = policy;
        this.placer = placer;
        this.now = now;
        Order order = state.pending().ranking().inQueues();
        this.rivalry = Rivalry.of(policy, state, rules.quota().map(QuotaRule::reclaims), now);
        this.vain = new VainSearches(rivalry);
        this.slow = new SlowStops(free, running, rivalry, rules.quota().isPresent());
        this.quotaVictims = new QuotaVictims(running, rules, rivalry);
        this.displaced =
                new PriorityQueue<>(
                        Comparator.comparingInt((RunningGang gang) -> -rivalry.tier(gang.job()))
                                .thenComparing(
                                        (a, b) -> order.before(stopped(a), stopped(b)) ? -1 : 1));
    }

    /// {@return whether the policy lets a job stop a gang of its own queue and of a lower priority
    /// now}
    public static boolean outranks(
            SchedulerState state,
            PolicySpec policy,
            PendingJob wanted,
            RunningGang gang,
            long now) {
        return gang.job().spec().queue().equals(wanted.spec().queue())
                && gang.job().priority() < wanted.priority()
                && Rivalry.of(policy, state, Optional.empty(), now).yieldsInQueue(gang, wanted);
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

    /// The cycle has stopped this gang for the owner of its node.
    public void stoppedForOwner(RunningGang guest) {
        rivalry.readHolders();
        rivalry.stopped(guest);
        vain.clear();
        spare = Optional.empty();
    }

    /// Those who were stopped and have no other place wait in their queues.
    public void forgetDisplaced() {
        displaced.clear();
    }

    /// Finds the first of those who were stopped another place, where there is one or others behind
    /// it make room: the next cycle would do the same, and so has nothing left to stop anybody for.
    public void placeDisplaced() {
        RunningGang gang = displaced.remove();
        PendingJob job = stopped(gang);
        Run run = Run.move(gang, now, rules.isPlain() ? 0 : running.longestGraceMillis());
        // It alone may count on its share: its new place stands and falls with its stop.
        if (rules.refusesWithout(List.of(gang), run).isEmpty()
                && !pending.isSetAside(job)
                && !running.tenants().isPaused(job.spec().queue())
                && search(job, rules.exclusions(run), 0)
                        instanceof EvictionSearch.Result.Found found) {
            take(job, leadOf.getOrDefault(job.jobId(), job.jobId()), found);
            rules.count(run);
            rules.quota().ifPresent(quota -> quota.moved(gang));
        }
    }

    /// {@return whether the job would stay within its queue's quota}
    public boolean mayReclaim(PendingJob job) {
        return rivalry.mayReclaim(job);
    }

    /// {@return false if no job of its queue with as many GPUs would}
    public boolean similarMayReclaim(PendingJob job) {
        return rivalry.quotas().gpusStayWithin(job.spec());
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

    /// {@return the same, with the gangs that were read to see what quotas allow}
    public long work() {
        return steps + rivalry.gangsRead();
    }

    /// {@return when to plan again although nothing changes, epoch ms; 0 for never}
    public long againAt() {
        return againAt == Long.MAX_VALUE ? 0 : againAt;
    }

    /// {@return whether nobody has searched for this shape's head as things are now; what this
    /// cycle did makes everything new}
    private boolean isNews(Shape shape, Exclusions excluded) {
        return !claims.isEmpty()
                || shape.searched()
                        .filter(memory -> memory.equals(memory(shape, excluded, memory.untilAt())))
                        .filter(memory -> now < memory.untilAt() && !rivalry.movesWithTime())
                        .isEmpty();
    }

    /// What was found after this cycle took something holds only if it is carried out.
    private void remember(Shape shape, Exclusions excluded, long retryAt) {
        // A gang whose `preferredFor` is over accepts other places.
        long relaxesAt = shape.key().waitsUntil(shape.head().job(), now);
        long untilAt = relaxesAt == 0 ? retryAt : Math.min(retryAt, relaxesAt);
        shape.setSearched(
                claims.isEmpty()
                        ? Optional.of(memory(shape, excluded, untilAt))
                        : Optional.empty());
    }

    private FailedEviction memory(Shape shape, Exclusions excluded, long untilAt) {
        return new FailedEviction(
                shape.head().job(),
                policy,
                running.version(),
                free.version(shape.key().realm()),
                kept.version(),
                running.tenants().version(),
                List.of(excluded, view.kept()),
                untilAt);
    }

    /// Looks for room for the head of a shape that was refused.
    ///
    /// @param minWorkers an elastic job gets room for only so many when its queue is entitled to no
    ///   whole gang
    /// @return the place that is kept for it from now on
    public Optional<List<Allocation>> makeRoom(Shape shape, Run run, int minWorkers) {
        PendingJob whole = shape.head().job();
        if (minWorkers == run.places()) {
            return makeRoom(shape, whole, run);
        }
        PendingJob smallest = rivalry.smaller(whole, minWorkers);
        if (rules.refuses(run).isPresent()) {
            return makeRoomInQuota(whole, run)
                    .or(() -> makeRoom(shape, smallest, run.withPlaces(minWorkers)));
        }
        return rivalry.mayReclaim(smallest) && !rivalry.mayReclaim(whole)
                ? makeRoom(shape, smallest, run.withPlaces(minWorkers))
                : makeRoom(shape, whole, run);
    }

    private Optional<List<Allocation>> makeRoom(Shape shape, PendingJob wanted, Run run) {
        if (rules.refuses(run).isPresent()) {
            return makeRoomInQuota(wanted, run);
        }
        if (hasNoVictim(wanted)) {
            if (!rivalry.lapsed(wanted) && !rivalry.smallerMayReclaim(wanted)) {
                miss = Optional.of(new Miss(wanted.priority(), 0, 0));
            }
            return Optional.empty();
        }
        Exclusions excluded = rules.exclusions(run);
        if (!isNews(shape, excluded)) {
            shape.searched().ifPresent(memory -> againAt = Math.min(againAt, memory.untilAt()));
            missed(shape);
            return Optional.empty();
        }
        boolean first = steps == 0;
        return switch (search(wanted, excluded, shape.waiting() - 1)) {
            case EvictionSearch.Result.Found found -> {
                take(wanted, wanted.jobId(), found);
                yield Optional.of(found.place());
            }
            case EvictionSearch.Result.Nothing nothing -> {
                remember(shape, excluded, nothing.againAt());
                againAt = Math.min(againAt, nothing.againAt());
                shape.notExpired();
                missed(shape);
                yield Optional.empty();
            }
            case EvictionSearch.Result.Expired _ -> {
                if (first) {
                    remember(shape, excluded, Long.MAX_VALUE);
                } else {
                    // Others had taken their steps: it gets all of them another time.
                    againAt = Math.min(againAt, now + GO_ON_MILLIS);
                }
                expired(shape);
                yield Optional.empty();
            }
        };
    }

    /// {@return whether no gang is stopping, and none has a priority or tier that yields to the
    /// job}
    public boolean hasNoVictim(PendingJob wanted) {
        return evictions.isEmpty()
                && running.stopping().isEmpty()
                && !rivalry.mayYield(running, wanted);
    }

    /// Stops gangs of the job's own queue until its quota admits the job, and others as far as its
    /// place needs.
    private Optional<List<Allocation>> makeRoomInQuota(PendingJob wanted, Run run) {
        if (!running.anyProtected()) {
            return stopInQuota(wanted, run);
        }
        return rivalry.sparingProtected(() -> stopInQuota(wanted, run))
                .or(() -> stopInQuota(wanted, run));
    }

    private Optional<List<Allocation>> stopInQuota(PendingJob wanted, Run run) {
        List<RunningGang> own = quotaVictims.find(wanted, run);
        // What this cycle has stopped gives quota back only in the next one, and may then be
        // enough.
        if (own.isEmpty() || !evictions.isEmpty() || steps >= MOST_STEPS) {
            againAt = own.isEmpty() ? againAt : Math.min(againAt, now + GO_ON_MILLIS);
            return Optional.empty();
        }
        var search =
                new VainSearches.InQuota(
                        gangOf(wanted), own, wanted.progress().endedAt() == 0, free.allocatedSum());
        if (vain.covers(search, wanted)) {
            return Optional.empty();
        }
        Optional<EvictionSearch.Result.Found> found =
                later(wanted, () -> view.search(run, () -> searchInQuota(wanted, run, own)));
        if (found.isPresent() && slow.refuses(wanted, found.get().victims())) {
            found = rivalry.sparingSlow(() -> searchInQuotaAgain(wanted, run));
        }
        if (found.isEmpty() && view.isPlain() && !rivalry.sparesProtected()) {
            vain.add(search, wanted);
        }
        found.ifPresent(result -> {
            take(wanted, wanted.jobId(), result);
            // Their share now belongs to the job, so they cannot move with it.
            displaced.removeIf(gang -> quotaVictims.countsAgainst(gang, wanted));
        });
        return found.map(EvictionSearch.Result.Found::place);
    }

    private Optional<EvictionSearch.Result.Found> searchInQuotaAgain(PendingJob wanted, Run run) {
        List<RunningGang> own = quotaVictims.find(wanted, run);
        return own.isEmpty()
                ? Optional.empty()
                : later(wanted, () -> view.search(run, () -> searchInQuota(wanted, run, own)));
    }

    private Optional<EvictionSearch.Result.Found> searchInQuota(
            PendingJob wanted, Run run, List<RunningGang> own) {
        // Without its own victims the queue may be within its quota, and so entitled to reclaim. A
        // job gets that only
        // for its first run, or two queues could take turns without end.
        List<RunningGang> credited =
                own.stream()
                        .filter(gang ->
                                wanted.progress().endedAt() == 0
                                        && gang.job().spec().queue().equals(wanted.spec().queue()))
                        .toList();
        credited.forEach(gang -> rules.release(gang, 1));
        EvictionSearch search = newSearch(wanted);
        Set<RunningGang> victims = QuotaVictims.withRoom(own, search);
        credited.forEach(gang -> rules.release(gang, -1));
        Optional<EvictionSearch.Result.Found> found =
                quotaVictims.minimal(wanted, run, victims, search);
        steps += search.steps() + claimed.steps();
        return found;
    }

    /// Lets a job that a quota refuses look for victims again later. Gangs pass their minimum run
    /// time and change their rank without any event.
    public void retryInQuota(Shape shape, PendingJob job) {
        if (quotaVictims.mayExist(job)) {
            pending.alarms().setWithoutWake(shape, quotaRetryAt());
            quotaVictims.nextStoppableAt(job, now).ifPresent(at -> pending.alarms().set(shape, at));
        }
    }

    public long quotaRetryAt() {
        return (now / QUOTA_RETRY_MILLIS + 1) * QUOTA_RETRY_MILLIS;
    }

    /// {@return the lowest priority of a job of this queue that gets a [#retryInQuota]}
    public long minRetryPriority(String queue) {
        return quotaVictims.minPriority(queue);
    }

    /// {@return whether gangs that are stopped for the job's quota might also lift the limit of its
    /// user or queue}
    public boolean mayLiftLimit(PendingJob job, boolean ofUser) {
        if (!quotaVictims.mayExist(job) || ofUser && rules.quota().isEmpty()) {
            return false;
        }
        return !ofUser
                || running.ofUser(job.spec().queue(), job.spec().user()).stream()
                        .anyMatch(gang -> rivalry.mayEverYield(gang, job));
    }

    public QuotaScreen screen() {
        return new QuotaScreen(this, running, rules, rivalry);
    }

    /// {@return whether all further searches inside quotas are left to a cycle that is asked for
    /// already}
    boolean defersQuotaSearches() {
        return !evictions.isEmpty() && againAt <= now + GO_ON_MILLIS;
    }

    /// {@return by node, the whole GPUs that a search finds free}
    Map<Integer, Long> freeLater(Realm realm) {
        return claimed.later(() -> {
            Map<Integer, Long> masks = new LinkedHashMap<>();
            free.target(realm, WorkerRequest.gpus(1).gpus())
                    .forEachNode(node -> masks.put(node, free.table().usable(node)));
            return masks;
        });
    }

    private void missed(Shape shape) {
        WorkerRequest worker = shape.key().worker();
        boolean leastOtherwise =
                shape.key().topology().isNone()
                        && !shape.key().onePerNode()
                        && worker.networkMbps() == 0
                        && worker.scratchMib() == 0
                        && worker.named().isEmpty()
                        && !free.power().active();
        // Where users have shares, a later job of the lane may be older.
        if (leastOtherwise && !shape.isShared() && view.isPlain() && !shape.isExpired()) {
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
    private EvictionSearch.Result search(PendingJob wanted, Exclusions excluded, int alike) {
        Shape.Key gang = gangOf(wanted);
        Optional<VainSearches.Vain> before = vain.covering(wanted, gang, excluded);
        if (before.isPresent()) {
            return new EvictionSearch.Result.Nothing(before.get().againAt());
        }
        if (steps >= MOST_STEPS) {
            return new EvictionSearch.Result.Expired(steps);
        }
        Optional<SpareOffers> known =
                spare.filter(offers -> view.isPlain() && offers.serve(wanted, gang, rivalry, free));
        steps += claimed.steps();
        EvictionSearch.Result result =
                later(wanted, () -> view.search(excluded, () -> find(wanted, alike, known)));
        if (result instanceof EvictionSearch.Result.Found found
                && slow.refuses(wanted, found.victims())) {
            Supplier<EvictionSearch.Result> again = () -> find(wanted, 0, Optional.empty());
            result = rivalry.sparingSlow(() -> later(wanted, () -> view.search(excluded, again)));
            // Other jobs may stop slow gangs, so neither the offers nor a failure hold for them.
            spare = Optional.empty();
            return result;
        }
        if (result instanceof EvictionSearch.Result.Nothing nothing) {
            vain.add(wanted, gang, excluded, nothing.againAt());
        }
        return result;
    }

    private <T> T later(PendingJob wanted, Supplier<T> search) {
        return claimed.later(() -> {
            slow.hideFrom(wanted, now);
            return search.get();
        });
    }

    private EvictionSearch.Result find(PendingJob wanted, int alike, Optional<SpareOffers> known) {
        if (running.anyProtected()) {
            EvictionSearch.Result sparing =
                    rivalry.sparingProtected(() -> findAmongRivals(wanted, alike, known));
            // Offers are left for the next job only by the first search, so none of them is
            // protected.
            return sparing instanceof EvictionSearch.Result.Found
                    ? sparing
                    : findAmongRivals(wanted, 0, Optional.empty());
        }
        return findAmongRivals(wanted, alike, known);
    }

    private EvictionSearch.Result findAmongRivals(
            PendingJob wanted, int alike, Optional<SpareOffers> known) {
        EvictionSearch search = newSearch(wanted);
        EvictionSearch.Result result = search.find(view.isPlain() ? alike : 0, known);
        steps += search.steps();
        spare = search.left().or(() -> spare);
        return result;
    }

    private Shape.Key gangOf(PendingJob job) {
        return Shape.Key.of(job.spec(), job.avoidNodes(), false).at(job, now);
    }

    private EvictionSearch newSearch(PendingJob job) {
        // The search among all gangs that may follow needs steps too.
        int maxSteps = (MOST_STEPS - steps) / (rivalry.sparesProtected() ? 2 : 1);
        return new EvictionSearch(
                free, running, owners, placer, rivalry, job, gangOf(job), now, maxSteps);
    }

    private void take(PendingJob wanted, long lead, EvictionSearch.Result.Found found) {
        vain.clear();
        for (RunningGang victim : found.victims()) {
            evictions.add(new Eviction(victim.jobId(), victim.epoch(), rivalry.why(victim), lead));
            leadOf.put(victim.jobId(), lead);
            rivalry.stopped(victim);
            // Evicted pods may never be made again, so nobody makes room for them yet.
            if (!victim.job().spec().workload().standsForPods()
                    && !NoRequeue.of(victim.job().spec())
                    && !slow.isSlow(victim)) {
                displaced.add(victim);
            }
            claimed.stops(victim);
            steps += victim.held().size();
        }
        claims.add(new GangPlacement(wanted.jobId(), found.place()));
        claimed.keep(found.place(), wanted.spec().topology());
        claimed.reservePower();
        spare.ifPresent(offers -> offers.taken(found.place(), found.victims(), free));
    }
}
