package io.stoker.scheduler.preemption;

import io.stoker.model.JobSpec;
import io.stoker.model.feature.PodJob;
import io.stoker.model.plan.Eviction;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.GangOrder;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.order.Orders;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.quota.ReclaimRule;
import io.stoker.scheduler.running.HolderTable;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.running.Tenants;
import io.stoker.scheduler.state.Policies;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Whose place a waiting job may take, and who goes first among those.
///
/// Under both rules "may take the place of" is part of one strict order of all jobs: so no chain of
/// evictions comes back to where it began. The one that is furthest behind goes first, and price
/// decides between equals; otherwise one that was stopped would next take the place of one even
/// further behind. Where the order knows priorities, nobody is stopped for a job of a lower one.
///
/// Where queues have quotas, a job within its queue's quota may also take what others borrow,
/// whatever their priority, and neither rule reaches into another queue ([ReclaimRule]).
///
/// A lower tier yields to a higher one under every order, and the rules hold within a tier.
final class Rivalry {

    /// A running gang whose place may be taken.
    ///
    /// @param gang the gang
    /// @param major lower goes first: how far behind it is
    /// @param minor the same, between equal majors
    /// @param price GPU-milliseconds that are lost with it, see [LostWork]
    record Rival(RunningGang gang, long major, long minor, long price) {

        /// Who is stopped first: the furthest behind, then the cheapest, then the newest.
        static final Comparator<Rival> FIRST =
                (one, other) -> {
                    int order = Long.compare(one.major, other.major);
                    order = order != 0 ? order : Long.compare(one.minor, other.minor);
                    order = order != 0 ? order : Long.compare(one.price, other.price);
                    return order != 0 ? order : Long.compare(other.gang.epoch(), one.gang.epoch());
                };
    }

    private final boolean byOrder;
    private final boolean onlyTiers;
    private final Tenants tenants;
    private final Predicate<String> sharesUsers;
    private final boolean knowsPriorities;
    private final boolean insideQueue;
    private final Order order;
    private final HolderTable holders;
    private final long now;
    private final Set<Long> stopped = new TreeSet<>();
    private final Optional<ReclaimRule> quotas;
    private Set<Long> reclaimable = Collections.emptySet();
    private boolean read;
    private long gangsRead;
    private boolean sparesProtected;
    private boolean sparesSlow;
    private final Map<Long, PendingJob> rankedAs = new TreeMap<>();

    /// The gangs of each queue that the last [#challenger] may reclaim from.
    private final Map<String, Collection<RunningGang>> borrowing = new LinkedHashMap<>();

    private final ReclaimByNode byNode = new ReclaimByNode();

    private final Set<Long> inQueueRefused = new TreeSet<>();

    private @Nullable Boolean staysInQueue;

    private Rivalry(
            PolicySpec policy,
            PendingQueue queue,
            Optional<ReclaimRule> quotas,
            RunningJobs running,
            long now) {
        this.quotas = quotas;
        this.byOrder = policy.preemption().equals(Policies.BY_ORDER);
        this.onlyTiers = policy.preemption().equals(PolicySpec.TIER_PREEMPTION);
        this.knowsPriorities = Policies.knowsPriorities(policy.order());
        this.insideQueue = Policies.takesTurns(policy.order()) || queue.ranking().hasOwn();
        this.order = queue.ranking().inQueues().forPreemption();
        this.sharesUsers = queue::sharesUsers;
        this.tenants = running.tenants();
        this.holders = running.holders();
        this.now = now;
    }

    /// Gangs of a strictly lower priority, without ageing.
    static Rivalry byPriority(RunningJobs running, long now) {
        return new Rivalry(
                PolicySpec.EMPTY_JOURNAL,
                new PendingQueue(new Orders.Priority(0)),
                Optional.empty(),
                running,
                now);
    }

    /// {@return the rule that a policy names, which must be one}
    ///
    /// - `priority`: gangs of a strictly lower priority, unless an earlier deadline puts them
    ///   first;
    /// - `order`: gangs that the order puts behind the waiting job; of no higher priority, where
    ///   the order knows priorities.
    ///
    /// Neither counts ageing. Where queues take turns, the order speaks of jobs of one queue only,
    /// and so does this.
    static Rivalry of(
            PolicySpec policy, SchedulerState state, Optional<ReclaimRule> quotas, long now) {
        return new Rivalry(policy, state.pending(), quotas, state.running(), now);
    }

    /// {@return the job that room is to be searched for, as the rule sees it}
    Challenger challenger(RunningJobs running, PendingJob wanted) {
        HolderTable.Ranks ranks = readHolders();
        boolean mayReclaim = mayReclaim(wanted);
        borrowing.clear();
        reclaimable = mayReclaim ? reclaimable(running, wanted) : Collections.emptySet();
        int tier = tier(wanted);
        boolean[] inTier = queues(running, wanted, !insideQueue);
        return new Challenger(
                holders,
                ranked(wanted),
                new Challenger.Rule(
                        ranks,
                        maxPriorityInTier(wanted),
                        inTier,
                        mayReclaim,
                        reclaimable,
                        sparesProtected || sparesSlow ? this::isSpared : null,
                        tier,
                        tier > 0 ? queues(running, wanted, true) : inTier,
                        sparesPeers(wanted)),
                now);
    }

    HolderTable.Ranks readHolders() {
        HolderTable.Ranks ranks = new HolderTable.Ranks(order, byOrder);
        if (!read) {
            holders.refresh(ranks, now);
            read = true;
        }
        return ranks;
    }

    /// {@return the result of a search that may stop no gang which a disruption budget protects}
    <T> T sparingProtected(Supplier<T> search) {
        sparesProtected = true;
        T result = search.get();
        sparesProtected = false;
        return result;
    }

    boolean sparesProtected() {
        return sparesProtected;
    }

    /// {@return the result of a search that may stop no gang which is slow to stop ([SlowStops])}
    <T> T sparingSlow(Supplier<T> search) {
        sparesSlow = true;
        T result = search.get();
        sparesSlow = false;
        return result;
    }

    private boolean isSpared(RunningGang gang) {
        return sparesProtected && PodJob.isProtected(gang.job().spec())
                || sparesSlow && Tenants.takesLongToStop(gang.job().spec());
    }

    /// Offers other borrowers to the last [#challenger], after those of the lowest priority left no
    /// place.
    ///
    /// @return whether there are any
    boolean reclaimByNode(FreeIndex free, PendingJob wanted, Shape.Key gang) {
        if (borrowing.isEmpty()) {
            return false;
        }
        // Waiting for a minimum run time, a shrink or a borrower's start is quicker than a stop
        // that takes an hour or more.
        List<RunningGang> all = byNode.merged(borrowing);
        List<RunningGang> borrowers = new ArrayList<>(all.size());
        boolean anySlow = false;
        for (RunningGang one : all) {
            if (mayStop(one)) {
                borrowers.add(one);
                anySlow |= Tenants.takesLongToStop(one.job().spec());
            }
        }
        if (anySlow
                && (all.stream().anyMatch(this::mayStopSoon)
                        || borrowing.keySet().stream().anyMatch(quotas()::hasPlanned))) {
            borrowers.removeIf(one -> Tenants.takesLongToStop(one.job().spec()));
        }
        if (borrowers.size() == reclaimable.size()) {
            return false;
        }
        Set<Long> others =
                quotas.orElseThrow()
                        .reclaimable(ReclaimByNode.order(free, gang, borrowers), wanted.spec());
        if (reclaimable.containsAll(others)) {
            return false;
        }
        reclaimable.clear();
        reclaimable.addAll(others);
        return true;
    }

    private boolean mayStopSoon(RunningGang gang) {
        JobSpec job = gang.job().spec();
        return (gang.mayStopAt() > now || !gang.leaving().isEmpty())
                && gang.live()
                && !tenants.protects(job)
                && !Tenants.isSlowToStop(job);
    }

    /// Gangs that take long to stop are left to [#reclaimByNode].
    private Set<Long> reclaimable(RunningJobs running, PendingJob wanted) {
        for (String queue : running.tenants().queues()) {
            Collection<RunningGang> gangs = running.ofQueue(queue);
            if (!gangs.isEmpty() && quotas().yields(queue, wanted.spec())) {
                borrowing.put(queue, gangs);
            }
        }
        return quotas().reclaimable(
                        List.copyOf(borrowing.values()),
                        gang -> mayStop(gang) && !Tenants.takesLongToStop(gang.job().spec()),
                        wanted.spec());
    }

    private boolean[] queues(RunningJobs running, PendingJob wanted, boolean across) {
        boolean[] yielding = new boolean[holders.queueCount()];
        int number = 0;
        for (String queue : holders.queues()) {
            boolean same = queue.equals(wanted.spec().queue());
            yielding[number++] =
                    same
                            ? preemptsInQueue(running, wanted)
                            : across
                                    && quotas.filter(rule -> !rule.permits(queue, wanted.spec()))
                                            .isEmpty();
        }
        return yielding;
    }

    /// {@return how many gangs the last [#challenger] may reclaim from}
    int reclaimableCount() {
        return reclaimable.size();
    }

    boolean mayReclaim(PendingJob wanted) {
        return quotas.filter(rule -> rule.mayReclaim(wanted.spec())).isPresent();
    }

    /// {@return whether a job with the same GPUs and fewer cores might reclaim, although this one
    /// may not}
    boolean smallerMayReclaim(PendingJob wanted) {
        return quotas.filter(rule -> rule.countsMore(wanted.spec())).isPresent();
    }

    /// {@return what a gang is stopped for}
    Eviction.Why why(RunningGang victim) {
        return reclaimable.contains(victim.epoch())
                ? Eviction.Why.RECLAIM
                : Eviction.Why.PREEMPTION;
    }

    /// {@return whether what it says of two jobs can change while one of them runs on}
    boolean movesWithTime() {
        return order.sinksWhileRunning();
    }

    /// {@return whether anybody might yield to that job; one look. Nobody does to one that could
    /// not end in time any more}
    boolean mayYield(RunningJobs running, PendingJob wanted) {
        if (lapsed(wanted)) {
            return false;
        }
        if (mayReclaim(wanted)) {
            return true;
        }
        return running.size() > 0 && running.lowestPriority() <= mostPriority(wanted);
    }

    /// {@return whether the job could not end in time any more}
    boolean lapsed(PendingJob job) {
        return order.lapsesAt(job) <= now;
    }

    /// {@return whether everybody who may be stopped for `other` may also be stopped for `one`}
    boolean stopsAll(PendingJob one, PendingJob other) {
        boolean sameQueue = one.spec().queue().equals(other.spec().queue());
        return (sameQueue || !insideQueue && quotas.isEmpty())
                && !inQueueRefused.contains(one.jobId())
                && tier(one) == tier(other)
                && (!sparesPeers(one) || sameQueue && sameUser(one, other))
                && maxPriorityInTier(one) >= maxPriorityInTier(other)
                && !isAhead(ranked(other), ranked(one));
    }

    /// {@return the job at a smaller size} It keeps its rank, or two such jobs could preempt each
    /// other without end under an order that prefers small jobs.
    PendingJob smaller(PendingJob whole, int workers) {
        rankedAs.put(whole.jobId(), whole);
        return whole.withWorkers(workers);
    }

    private PendingJob ranked(PendingJob job) {
        return rankedAs.getOrDefault(job.jobId(), job);
    }

    boolean isAhead(PendingJob one, PendingJob other) {
        int majors = Long.compare(order.major(one), order.major(other));
        return majors != 0 ? majors < 0 : order.minor(one) < order.minor(other);
    }

    /// {@return whether the job may stop gangs of its own queue} One that has run before may only
    /// if it fits the quota without them. Otherwise it could be reclaimed, its victims could
    /// reclaim in turn, and so on without end.
    boolean preemptsInQueue(RunningJobs running, PendingJob wanted) {
        if (quotas.isEmpty() || wanted.progress().endedAt() == 0) {
            return true;
        }
        long borrowed = quotas.get().borrowedWith(wanted.spec());
        for (RunningGang gang : running.ofQueue(wanted.spec().queue())) {
            // Lower gangs that stay can still make it a borrower, so a thrashing job counts on
            // none.
            if (borrowed <= 0
                    || wanted.progress().thrashing()
                    || gang.job().priority() > mostPriority(wanted)) {
                break;
            }
            borrowed -= yieldsInQueue(gang, wanted) ? quotas.get().counted(gang) : 0;
        }
        if (borrowed > 0) {
            inQueueRefused.add(wanted.jobId());
        }
        return borrowed <= 0;
    }

    /// {@return whether a gang of the job's own queue may be stopped for it now}
    boolean yieldsInQueue(RunningGang gang, PendingJob wanted) {
        return mayStop(gang) && outranks(wanted, gang);
    }

    /// {@return the gangs of other queues below `top` that may be stopped for the job: borrowers
    /// first}
    Set<RunningGang> yieldingBelow(RunningJobs running, String top, PendingJob wanted) {
        List<RunningGang> others =
                running.chargedTo(top, "").stream()
                        .filter(gang ->
                                gang.job().spec().realm() == wanted.spec().realm()
                                        && !gang.job().spec().queue().equals(wanted.spec().queue()))
                        .sorted(GangOrder.FIRST_TO_GIVE)
                        .toList();
        var yielding = new LinkedHashSet<RunningGang>();
        if (mayReclaim(wanted)) {
            borrowing.clear();
            Set<Long> borrowers = reclaimable(running, wanted);
            others.stream().filter(gang -> borrowers.contains(gang.epoch())).forEach(yielding::add);
        }
        for (RunningGang gang : others) {
            if (quotas.filter(rule -> !rule.permits(gang.job().spec().queue(), wanted.spec()))
                            .isEmpty()
                    && (!insideQueue || tier(gang.job()) < tier(wanted))
                    && yieldsInQueue(gang, wanted)) {
                yielding.add(gang);
            }
        }
        return yielding;
    }

    private boolean outranks(PendingJob wanted, RunningGang gang) {
        PendingJob held = gang.job();
        if (tier(held) != tier(wanted)) {
            return tier(held) < tier(wanted);
        }
        boolean peer =
                sparesPeers(wanted)
                        && held.priority() == wanted.priority()
                        && !sameUser(held, wanted);
        return held.priority() <= maxPriorityInTier(wanted)
                && !peer
                && isAhead(ranked(wanted), order.moves() ? gang.asWaiting(now) : held);
    }

    int tier(PendingJob job) {
        return tenants.tier(job.spec());
    }

    /// Otherwise an older job would preempt the one that its user's share has put first.
    private boolean sparesPeers(PendingJob wanted) {
        return byOrder && sharesUsers.test(wanted.spec().queue());
    }

    private static boolean sameUser(PendingJob one, PendingJob other) {
        return one.spec().user().equals(other.spec().user());
    }

    /// {@return false if [#yieldsInQueue] is false now and at all later times}
    boolean mayEverYield(RunningGang gang, PendingJob wanted) {
        return mayYieldUpTo(gang, mostPriority(wanted))
                && (order.moves() || tier(wanted) > 0 || isAhead(wanted, gang.job()));
    }

    boolean mayYieldUpTo(RunningGang gang, long priority) {
        gangsRead++;
        return gang.live()
                && gang.job().priority() <= priority
                && gang.job().spec().preemption().preemptible();
    }

    /// {@return the lowest priority of a job that may stop a gang of this priority}
    long minPriorityAgainst(int priority) {
        if (tenants.anyTier()) {
            return Long.MIN_VALUE;
        }
        return !byOrder ? priority + 1L : knowsPriorities ? priority : Long.MIN_VALUE;
    }

    /// {@return whether a job under a quota stops gangs of other queues only by reclaim}
    boolean staysInQueue() {
        if (staysInQueue == null) {
            staysInQueue =
                    insideQueue && !tenants.anyTier()
                            || tenants.queues().stream()
                                    .allMatch(queue ->
                                            tenants.held(queue).jobs() == 0
                                                    || tenants.quotaLayout()
                                                            .leaf(queue)
                                                            .takesPart());
        }
        return staysInQueue;
    }

    long gangsRead() {
        return gangsRead;
    }

    void countRead() {
        gangsRead++;
    }

    ReclaimRule quotas() {
        return quotas.orElseThrow();
    }

    /// A gang is stopped by the cycle at work.
    void stopped(RunningGang victim) {
        stopped.add(victim.epoch());
        holders.leaveOut(victim);
        quotas.ifPresent(rule -> rule.stopped(victim));
    }

    /// {@return the highest priority of gangs that may be stopped for that job}
    long mostPriority(PendingJob wanted) {
        return tier(wanted) > 0 ? Long.MAX_VALUE : maxPriorityInTier(wanted);
    }

    private long maxPriorityInTier(PendingJob wanted) {
        if (onlyTiers) {
            return Long.MIN_VALUE;
        }
        if (!byOrder) {
            return wanted.priority() - 1L;
        }
        return knowsPriorities ? wanted.priority() : Long.MAX_VALUE;
    }

    /// A gang that is giving workers up gives those first.
    private boolean mayStop(RunningGang holder) {
        gangsRead++;
        return holder.live()
                && holder.leaving().isEmpty()
                && !stopped.contains(holder.epoch())
                && tenants.isPreemptible(holder.job().spec())
                && !isSpared(holder)
                && holder.mayStopAt() <= now;
    }
}
