package io.stoker.scheduler.state;

import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.image.UsageImage;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.learned.LearnedLine;
import io.stoker.scheduler.line.SharedLine;
import io.stoker.scheduler.line.TieredLine;
import io.stoker.scheduler.order.LearnedOrder;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.order.OrderTable;
import io.stoker.scheduler.queue.FairLine;
import io.stoker.scheduler.queue.Line;
import io.stoker.scheduler.queue.OrderedLine;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.PlainLine;
import io.stoker.scheduler.queue.RankedLine;
import io.stoker.scheduler.quota.SharePoints;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.reservation.NodeOwners;
import io.stoker.scheduler.reservation.PromisedPlaces;
import io.stoker.scheduler.reservation.Windows;
import io.stoker.scheduler.rule.RuleContext;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.running.Tenants;
import io.stoker.scheduler.running.UserRank;
import io.stoker.scheduler.score.Boards;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// The scheduler's indexes over the cluster's state, kept by the state's one writer and read by the
/// planner. Each follows every change; none is ever rebuilt for a cycle.
///
/// @param pending who waits, in order
/// @param free what is free
/// @param running who holds what, and until when
/// @param claims what is kept for whom
/// @param promised what is kept for jobs whose deadline was promised
/// @param windows which nodes are reserved when
/// @param boards cached node scores over `free`
public record SchedulerState(
        PendingQueue pending,
        FreeIndex free,
        RunningJobs running,
        Claims claims,
        PromisedPlaces promised,
        Windows windows,
        Boards boards) {

    /// A cluster where nothing waits and nothing is.
    public static SchedulerState empty(Order order) {
        return of(new PendingQueue(order), new FreeIndex());
    }

    /// {@return whether a waiting job can preempt any other} Under `tier` none can until a queue
    /// has a tier or a quota, so a cluster without these pays nothing for preemption.
    public boolean mayPreempt(PolicySpec policy) {
        return switch (policy.preemption()) {
            case "off" -> false;
            case PolicySpec.TIER_PREEMPTION ->
                    running.tenants().anyTier() || running.tenants().anyQuota();
            default -> true;
        };
    }

    /// {@return the rules for planning}
    public Rules rules(PolicySpec policy, long now) {
        return rules(policy, FeatureLevel.NEWEST, now);
    }

    /// {@return the rules for deciding a command of the journal}
    public Rules rules(PolicySpec policy, int featureLevel, long now) {
        return rules(policy, featureLevel, promised, now);
    }

    /// @param slots the promises that hold in place of the present ones
    public Rules rules(PolicySpec policy, int featureLevel, PromisedPlaces slots, long now) {
        boolean preempts = !policy.preemption().equals("off");
        return new Rules(
                new RuleContext(
                        free,
                        running,
                        windows,
                        slots,
                        preempts,
                        policy.lendUnassigned(),
                        featureLevel,
                        now));
    }

    /// {@return a number that grows when a rule may answer otherwise for another cause than time or
    /// a queue's use}
    public long rulesVersion() {
        return windows.version() + promised.version() + claims.version() + free.idle().version();
    }

    /// A queue was made or changed: its limits and weight hold from the next cycle on.
    public void define(QueueSpec queue) {
        setNodes(queue.name(), queue.admission().nodes());
        setOwned(queue.name(), queue.owns());
        long tiers = running.tenants().tiersVersion();
        running.tenants().define(queue);
        followTiers(tiers);
        followLimits(queue.name());
        pending.ownOrder(queue.name(), queue.order());
    }

    /// Says whether a queue's limits, budgets and pause bind the queues below it.
    public void setNestedLimits(boolean nested) {
        if (running.tenants().tree().isNested() != nested) {
            running.tenants().setNested(nested, running.byExpectedEnd());
            running.tenants().queues().forEach(this::followLimits);
        }
    }

    private void followLimits(String top) {
        Tenants tenants = running.tenants();
        tenants.subtree(top)
                .forEach(queue ->
                        pending.tellUsersApart(
                                queue,
                                tenants.hasBudget(queue)
                                        || tenants.tree().limiting(queue).stream()
                                                .anyMatch(QueueSpec::limitsUsers)));
    }

    private void followTiers(long versionBefore) {
        if (versionBefore != running.tenants().tiersVersion()) {
            pending.setTiers(running.tenants());
            running.tenants().recountProtected(running.byExpectedEnd());
            pending.memory().forget();
            free.stir();
        }
    }

    private void setNodes(String queue, String nodes) {
        String before = running.tenants().spec(queue).admission().nodes();
        if (!before.equals(nodes)) {
            windows.selections().queueChanged(before, nodes);
            free.stir(); // Jobs that were refused may fit now.
        }
    }

    private void setOwned(String queue, String hosts) {
        if (!running.tenants().spec(queue).owns().equals(hosts)) {
            owners().set(queue, hosts);
            pending.memory().forget();
            free.stir();
        }
    }

    public NodeOwners owners() {
        return windows.selections().owners();
    }

    /// Other policies hold from now on.
    public void setPolicy(PolicySpec policy) {
        running.tenants().policyChanged();
        running.tenants().halfLife(policy.usageHalfLifeMillis());
        running.tenants().users().setPolicy(policy, running);
        pending.setPolicy(policy);
        pending.memory().forget();
    }

    /// Time has come to be `at`, epoch ms: what follows happens then.
    public void clock(long at) {
        running.tenants().clock(at);
    }

    /// {@return what the queues have used, by name}
    public List<UsageImage> usage() {
        return running.tenants().usage();
    }

    /// Takes over what queues have used, once everything that is held is known.
    public void restoreUsage(List<UsageImage> images) {
        running.tenants().restore(images);
    }

    /// {@return what a queue that exists uses; may be read by anybody later}
    public QueueUse use(String queue) {
        return running.tenants().use(queue);
    }

    /// {@return the longest window, ms, of a budget that a waiting job's queue has; 0 for none}
    public long longestWindowWaitedFor() {
        return running.tenants().longestWindow(pending::waitsIn);
    }

    /// A reservation was made or moved on: jobs that were refused are tried again.
    public void reserve(ReservationImage reservation) {
        windows.put(reservation);
        free.stir();
    }

    /// A reservation is no more.
    public void unreserve(String name) {
        windows.remove(name);
        free.stir();
    }

    /// A queue without jobs is no more.
    public void forget(String queue) {
        setNodes(queue, "");
        setOwned(queue, "");
        long tiers = running.tenants().tiersVersion();
        running.tenants().forget(queue);
        followTiers(tiers);
        followLimits(queue);
        pending.tellUsersApart(queue, false);
        pending.ownOrder(queue, "");
    }

    /// {@return whether a gang may stand there, as far as its neighbours are concerned, once
    /// everybody who was told to stop is gone and every kept place is taken}
    ///
    /// @param leaving attempts that are told to stop now, by their epochs
    public boolean permitsLater(TopologyRules rules, List<Allocation> workers, Set<Long> leaving) {
        if (rules.exclusive().isEmpty() && rules.apartKey().isEmpty() && !free.anyFences()) {
            return true;
        }
        int mark = free.mark();
        goOn(leaving);
        boolean permits = free.permits(rules, workers);
        free.rollback(mark);
        return permits;
    }

    /// {@return the answer to a question once everybody who was told to stop is gone and every kept
    /// place is taken, and these with them; there must be room for all}
    ///
    /// @param leaving attempts that are told to stop now, by their epochs
    public <T> T askLater(List<Allocation> workers, Set<Long> leaving, Supplier<T> question) {
        int mark = free.mark();
        // Only power budgets look beyond one node.
        if (free.power().active()) {
            goOn(leaving);
            workers.forEach(free::occupy);
        }
        T answer = question.get();
        free.rollback(mark);
        return answer;
    }

    /// Tries out what will be when all that was decided has happened; for transactions.
    private void goOn(Set<Long> leaving) {
        running.stopping().forEach(free::vacate);
        running.elastic().leavers().forEach(free::vacate);
        leaving.forEach(epoch -> running.find(epoch).ifPresent(free::vacate));
        for (Claims.Claim claim : claims.all()) {
            claim.workers().forEach(free::occupy);
            free.settle(claim.job().spec().topology(), claim.workers());
        }
    }

    /// {@return a state where nothing runs}
    public static SchedulerState of(PendingQueue pending, FreeIndex free) {
        return new SchedulerState(
                pending,
                free,
                new RunningJobs(),
                new Claims(),
                new PromisedPlaces(),
                new Windows(free),
                new Boards(free));
    }

    /// {@return the turns of a policy; empty when one order ranks all jobs}
    public Optional<Line> turns(PolicySpec policy, Realm realm, long now) {
        Tenants tenants = running.tenants();
        boolean shares = pending.rankUsers(tenants.users(), now);
        if (!shares && !tenants.anyTier()) {
            return turnsInTier(policy, realm, now);
        }
        Supplier<Line> inTier = () -> turnsInTier(policy, realm, now).orElseGet(PlainLine::new);
        Line line =
                tenants.anyTier()
                        ? TieredLine.of(inTier, !(pending.order() instanceof LearnedOrder))
                        : inTier.get();
        return Optional.of(
                shares
                        ? new SharedLine(
                                (OrderedLine) line, tenants.users(), UserRank.of(policy), now)
                        : line);
    }

    private Optional<Line> turnsInTier(PolicySpec policy, Realm realm, long now) {
        Tenants tenants = running().tenants();
        if (pending.order() instanceof LearnedOrder learned) {
            return Optional.of(
                    new LearnedLine(learned, realm, free, tenants, pending.ranking().hasOwn()));
        }
        return switch (policy.order()) {
            case OrderTable.FAIR -> Optional.of(new FairLine(realm, free(), tenants, now));
            case OrderTable.MULTIFACTOR ->
                    Optional.of(new RankedLine(Optional.of(new SharePoints(realm, tenants, now))));
            default ->
                    pending().ranking().hasOwn()
                            ? Optional.of(new RankedLine(Optional.empty()))
                            : Optional.empty();
        };
    }
}
