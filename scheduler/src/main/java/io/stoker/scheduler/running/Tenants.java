package io.stoker.scheduler.running;

import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.cost.Holding;
import io.stoker.model.cost.Prices;
import io.stoker.model.image.UsageImage;
import io.stoker.model.image.UsageImageBuilder;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.GpuBudget;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.queue.QueueTiers;
import io.stoker.scheduler.job.RunningGang;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What queues and their users hold, and what the queues are allowed. Follows each change of what
/// runs ([RunningJobs] tells it) and is never rebuilt; a change costs O(log queues + log users).
///
/// A job counts as running from its placement until its last worker has given back what it held: a
/// gang that was told to stop still takes its share of the limits.
///
/// Mutable, one writer.
public final class Tenants {

    /// The owner of a quota is not made to wait this long for a borrower.
    static final long PROTECTED_MIN_RUN_MILLIS = 3_600_000;

    private static final Held NOTHING = new Held();

    private final TreeMap<String, Tenant> queues = new TreeMap<>();

    private final TenantTree tree = new TenantTree();

    private @Nullable QuotaLayout quotaLayout;
    private transient @Nullable RunningJobs idle;

    private final TreeMap<Long, Integer> tasksOf = new TreeMap<>();
    private long version;

    /// The `version` of the last change that may help the jobs of any queue.
    private long sharedVersion;

    private final UserAccounts users = new UserAccounts();
    private int withTier;
    private int withProtection;
    private int paused;
    private long tiersVersion;
    private int withQuota;
    private int withLimit;
    private int withBudget;
    private long now;
    private Prices prices = Prices.NONE;
    private long halfLifeMillis = PolicySpec.DEFAULT_HALF_LIFE_MILLIS;

    /// Time has come to be `at`; it never runs backwards. What happens next happens then.
    public void clock(long at) {
        now = at;
        users.clock(at);
    }

    public UserAccounts users() {
        return users;
    }

    /// The rates changed, for the present or a later time.
    public void prices(Prices changed) {
        prices = changed;
        queues.values().forEach(this::eased);
    }

    public Prices prices() {
        return prices;
    }

    /// A worker of the queue took (`sign` 1) or gave back (-1) GPUs.
    public void meter(String queue, Holding held, int sign) {
        if (held.gpuMilli() == 0) {
            return;
        }
        Tenant tenant = tenant(queue);
        if (!tenant.usage.isNone()) {
            settle(tenant);
        }
        Tenant.meter(tenant.meters, prices, now, held, sign);
        for (Tenant above : settleAbove(tenant)) {
            Tenant.meter(above.metersBelow, prices, now, held, sign);
        }
    }

    /// The newest checkpoints of the queue's unfinished jobs grew by so many bytes, or shrank.
    public void checkpoints(String queue, long bytes) {
        if (bytes != 0) {
            Tenant tenant = tenant(queue);
            tenant.checkpointBytes += bytes;
            tenant.above().forEach(one -> one.checkpointBytesBelow += bytes);
            if (bytes < 0) {
                tenant.line.forEach(this::eased);
            }
        }
    }

    /// Past usage counts half after this time from now on; 0 for never at all.
    public void halfLife(long millis) {
        if (millis != halfLifeMillis) {
            queues.values().stream().filter(tenant -> !tenant.usage.isNone()).forEach(this::settle);
            halfLifeMillis = millis;
        }
    }

    private void settle(Tenant tenant) {
        tenant.settle(now, prices, halfLifeMillis);
    }

    /// {@return the queues above, with their budgets brought up to date}
    private List<Tenant> settleAbove(Tenant tenant) {
        List<Tenant> above = tenant.above();
        for (Tenant one : above) {
            if (QueueSettings.hasBudget(one.spec)) {
                settle(one);
            }
        }
        return above;
    }

    public TenantTree tree() {
        return tree;
    }

    /// Says whether limits count the queues below, and counts what is held again. That is never
    /// turned off while something is held.
    public void setNested(boolean nested, Collection<RunningGang> gangs) {
        List<Tenant> budgeted =
                queues.values().stream().filter(one -> QueueSettings.hasBudget(one.spec)).toList();
        budgeted.stream().filter(one -> !one.usage.isNone()).forEach(this::settle);
        gangs.forEach(gang -> countInLimits(gang, -1));
        tree.setNested(nested);
        gangs.forEach(gang -> countInLimits(gang, 1));
        queues.values().forEach(tenant -> tenant.addToThoseAbove(prices, now));
        budgeted.forEach(this::beginSpending);
        sharedVersion = ++version;
        idle = null;
    }

    private void countInLimits(RunningGang gang, int sign) {
        JobSpec job = gang.job().spec();
        if (sign > 0) {
            countJob(job, 1);
        }
        gang.held().forEach(worker -> countWorker(tenant(job.queue()), job, worker, sign));
        if (sign < 0) {
            countJob(job, -1);
        }
    }

    /// A budget also pays for what the queues below hold already.
    private void beginSpending(Tenant tenant) {
        if (QueueSettings.hasBudget(tenant.spec) && tenant.below.jobs > 0) {
            settle(tenant);
        }
    }

    /// A queue was made or changed.
    public void define(QueueSpec spec) {
        Tenant tenant = tenant(spec.name());
        if (!tenant.usage.isNone()) {
            settle(tenant);
        }
        withLimit += Boolean.compare(TenantTree.hasLimit(spec), TenantTree.hasLimit(tenant.spec));
        withBudget +=
                Boolean.compare(
                        QueueSettings.hasBudget(spec), QueueSettings.hasBudget(tenant.spec));
        withQuota += Boolean.compare(spec.hasQuota(), tenant.spec.hasQuota());
        countTiers(tenant.spec, spec);
        tenant.define(spec, now);
        beginSpending(tenant);
        tree.settingsChanged();
        sharedVersion = ++version;

        quotaLayout = null;
        idle = null;
        eased(tenant);
    }

    private void countTiers(QueueSpec before, QueueSpec after) {
        paused += Boolean.compare(after.paused(), before.paused());
        if (before.tier() != after.tier()
                || before.protectsJobs() != after.protectsJobs()
                || !before.noInherit().equals(after.noInherit())) {
            withTier += Integer.signum(after.tier()) - Integer.signum(before.tier());
            withProtection += Boolean.compare(after.protectsJobs(), before.protectsJobs());
            tiersVersion++;
        }
    }

    /// Counts the protected GPUs again, after a queue's protection changed.
    public void recountProtected(Collection<RunningGang> gangs) {
        queues.values().forEach(tenant -> tenant.held.protectedGpuMilli = 0);
        for (RunningGang gang : gangs) {
            JobSpec job = gang.job().spec();
            tenant(job.queue()).held.protectedGpuMilli += protects(job) ? gang.heldGpuMilli() : 0;
        }
    }

    /// {@return whether the job [#isProtected], by itself or by a queue}
    public boolean protects(JobSpec job) {
        return isProtected(job) || !isPreemptible(job);
    }

    /// A queue that holds nothing is no more.
    public void forget(String queue) {
        if (queues.get(queue) instanceof Tenant tenant) {
            define(new QueueSpec(queue, false));
            // The queues below keep it in the tree.
            tenant.usage = new Usage();
            tenant.meters.clear();
            tenant.isQueue = false;
            queues.remove(queue);
            tree.retain(queues.navigableKeySet());
        }
        users.remove(key -> key.queue().equals(queue));
    }

    /// {@return whether preemption cannot take the job's GPUs back in time}
    public static boolean isProtected(JobSpec job) {
        return !job.preemption().preemptible()
                || job.preemption().minRunMillis() >= PROTECTED_MIN_RUN_MILLIS;
    }

    /// {@return the same for a job that is not protected, but takes so long to stop}
    public static boolean isSlowToStop(JobSpec job) {
        return !isProtected(job)
                && job.preemption().minRunMillis() + StopRules.stopMillis(job)
                        >= PROTECTED_MIN_RUN_MILLIS;
    }

    /// {@return whether its stop alone takes so long}
    public static boolean takesLongToStop(JobSpec job) {
        return StopRules.stopMillis(job) >= PROTECTED_MIN_RUN_MILLIS;
    }

    public boolean anyTier() {
        return withTier > 0;
    }

    public int tier(JobSpec job) {
        return anyTier() ? QueueTiers.of(job, this::spec) : 0;
    }

    public boolean isPreemptible(JobSpec job) {
        return job.preemption().preemptible()
                && (withProtection == 0 || !QueueTiers.isProtected(job, this::spec));
    }

    /// {@return a number that grows when the tier or protection of a queue changes}
    public long tiersVersion() {
        return tiersVersion;
    }

    /// {@return whether any queue has a limit or a budget}
    public boolean anyLimit() {
        return withLimit > 0;
    }

    public boolean anyBudget() {
        return withBudget > 0;
    }

    /// {@return whether no limit, budget or quota concerns the queue}
    public boolean isUnlimited(String queue) {
        return !anyQuota() && (withLimit == 0 || tree.limiting(queue).isEmpty());
    }

    /// {@return whether a job's run time decides if the queue admits it}
    public boolean hasBudget(String queue) {
        return withBudget > 0 && tree.limiting(queue).stream().anyMatch(QueueSettings::hasBudget);
    }

    /// {@return the budgets in GPU time that pay for a job, the nearest first}
    public List<GpuBudget> gpuBudgets(JobSpec job) {
        return withBudget == 0
                ? List.of()
                : tree.limiting(job.queue()).stream()
                        .flatMap(queue -> GpuBudget.of(queue, job.user()).stream())
                        .toList();
    }

    /// {@return a queue and those that its limits count too}
    public Stream<String> subtree(String top) {
        return tree.isNested()
                ? Stream.concat(
                        Stream.of(top), TenantTree.below(queues.navigableKeySet(), top).stream())
                : Stream.of(top);
    }

    /// {@return whether any queue has a quota or a limit on borrowing}
    public boolean anyQuota() {
        return withQuota > 0;
    }

    /// {@return the longest window of those queues' budgets, ms}
    public long longestWindow(Predicate<String> wanted) {
        if (withBudget == 0) {
            return 0;
        }
        return queues.keySet().stream()
                .filter(wanted)
                .flatMap(queue -> tree.limiting(queue).stream())
                .mapToLong(QueueSettings::longestWindowMillis)
                .max()
                .orElse(0);
    }

    /// {@return GPU-milliseconds that are spent of a budget in its window, at a time}
    public long spentGpuMillis(GpuBudget budget, long at) {
        return tenant(budget.queue()).spentGpuMillis(budget.user(), at);
    }

    /// {@return what the queue holds in a realm and what it held lately, added up: what fair shares
    /// are made of. So a start counts at once, and past usage for as long as it is remembered}
    public long[] weighed(String queue, Realm realm, long at) {
        return find(queue) instanceof Tenant one
                ? one.weighed(realm, at, halfLifeMillis)
                : new long[3];
    }

    /// {@return the GPUs of [#weighed]}
    public long weighedGpus(String queue, Realm realm, long at) {
        return find(queue) instanceof Tenant one ? one.weighedGpus(realm, at, halfLifeMillis) : 0;
    }

    /// {@return what one queue uses}
    public QueueUse use(String queue) {
        return new QueueUse(tenant(queue), halfLifeMillis, prices);
    }

    /// {@return a copy of what all queues have used, by name}
    public List<UsageImage> usage() {
        List<UsageImage> images = new ArrayList<>();
        Map<String, List<UsageImage.OfUser>> ofUsers = users.images();
        queues.forEach((name, tenant) -> {
            if (!tenant.usage.isNone()) {
                images.add(
                        UsageImageBuilder.builder(tenant.usage.image(name))
                                .users(ofUsers.getOrDefault(name, List.of()))
                                .spenders(
                                        tenant.spending == null
                                                ? List.of()
                                                : tenant.spending.image())
                                .build());
            }
        });
        return images;
    }

    /// Takes over what copies say.
    public void restore(List<UsageImage> images) {
        for (UsageImage image : images) {
            Tenant tenant = tenant(image.queue());
            tenant.usage.restore(image);
            if (tenant.spending != null) {
                tenant.spending.restore(image.spenders());
            }
        }
        images.forEach(users::restore);
    }

    /// A gang of this job got its place; what its workers hold is told by [#hold].
    void began(JobSpec job) {
        tenant(job.queue()).chargeJob(1);
        countJob(job, 1);
        job.task().ifPresent(task -> tasksOf.merge(task.arrayId(), 1, Integer::sum));
    }

    /// Queues may borrow more now.
    public void policyChanged() {
        stopping();
    }

    /// A gang was told to stop: for quotas, though not for limits, it has given back already.
    void stopping() {
        if (anyQuota()) {
            version++;
        }
    }

    /// A gang of this job gave back the last it held.
    void ended(JobSpec job) {
        tenant(job.queue()).chargeJob(-1);
        countJob(job, -1);
        job.task()
                .ifPresent(task ->
                        tasksOf.computeIfPresent(
                                task.arrayId(), (_, jobs) -> jobs == 1 ? null : jobs - 1));
    }

    /// {@return those whose limits on GPUs and jobs count a job, each once}
    private List<Tenant> counting(Tenant own, JobSpec job) {
        return JobQueues.others(job).isEmpty()
                ? own.line
                : JobQueues.of(job).stream()
                        .flatMap(queue -> tenant(queue).line.stream())
                        .distinct()
                        .toList();
    }

    private void countJob(JobSpec job, int sign) {
        for (Tenant tenant : counting(tenant(job.queue()), job)) {
            tenant.countJob(job.user(), sign);
            if (sign < 0) {
                eased(tenant);
            }
        }
    }

    private void countWorker(Tenant own, JobSpec job, Allocation worker, int sign) {
        for (Tenant tenant : counting(own, job)) {
            boolean charged = tenant == own || own.line.contains(tenant);
            tenant.countWorker(job, worker, sign, charged, now);
            if (sign < 0) {
                eased(tenant);
            }
        }
    }

    /// One of its workers holds a place.
    void hold(JobSpec job, Allocation worker) {
        change(job, worker, 1);
    }

    /// One of its workers gave its place back.
    void release(JobSpec job, Allocation worker) {
        change(job, worker, -1);
    }

    private void change(JobSpec job, Allocation worker, int sign) {
        Tenant tenant = tenant(job.queue());
        settle(tenant);
        tenant.held.add(job.realm(), worker, sign);
        holdInLayout(job.queue(), sign * worker.gpuMilli());
        tenant.held.protectedGpuMilli += protects(job) ? sign * worker.gpuMilli() : 0;
        for (Tenant above : settleAbove(tenant)) {
            above.below.add(job.realm(), worker, sign);
        }
        countWorker(tenant, job, worker, sign);
        users.hold(job, worker, sign);
    }

    /// Takes back what a worker that was just released was charged since `unused` began.
    public void refund(JobSpec job, Allocation worker, Holding unused) {
        Tenant tenant = tenant(job.queue());
        Held held = new Held();
        held.add(job.realm(), worker, 1);
        tenant.usage.refund(unused, held.amounts, halfLifeMillis);
        tenant.line.forEach(payer -> payer.refundBudgets(job.user(), unused, prices));
        users.refund(job, worker, unused.fromAt());
        tenant.meters.computeIfPresent(unused.gpuType(), (_, one) -> one.refund(prices, unused));
    }

    /// {@return the queue as it was last set; of weight 1 and without limits when nobody set it}
    public QueueSpec spec(String queue) {
        Tenant tenant = find(queue);
        return tenant == null ? new QueueSpec(queue, false) : tenant.spec;
    }

    public int weight(String queue) {
        Tenant tenant = find(queue);
        return tenant == null ? 1 : tenant.spec.weight();
    }

    /// {@return the placement that a queue's jobs get, empty for the cluster's}
    public String placeOf(String queue) {
        Tenant tenant = find(queue);
        return tenant == null ? "" : tenant.spec.place();
    }

    /// {@return the queues that were set or hold something, by name}
    public Set<String> queues() {
        return Collections.unmodifiableSet(queues.keySet());
    }

    /// {@return what the queue's jobs hold; read only}
    public Held held(String queue) {
        Tenant tenant = find(queue);
        return tenant == null ? NOTHING : tenant.held;
    }

    /// {@return what the queue's limits on GPUs and jobs count; read only}
    public Held counted(String queue) {
        return find(queue) instanceof Tenant tenant ? tenant.counted : NOTHING;
    }

    /// {@return the same for one user}
    public Held held(String queue, String user) {
        Tenant tenant = find(queue);
        return tenant == null ? NOTHING : tenant.byUser.getOrDefault(user, NOTHING);
    }

    /// {@return whether some user of the queue may hold more jobs or GPUs than this}
    public boolean anyUserMayExceed(String queue, long jobs, long gpuMilli) {
        Tenant tenant = find(queue);
        return tenant == null || tenant.anyUserMayExceed(jobs, gpuMilli);
    }

    /// {@return the same queues with nothing running; read only}
    public RunningJobs idle() {
        if (idle == null) {
            var empty = new RunningJobs();
            empty.tenants().tree.setNested(tree.isNested());
            queues.values().forEach(tenant -> empty.tenants().define(tenant.spec));
            idle = empty;
        }
        return idle;
    }

    public QuotaLayout quotaLayout() {
        if (quotaLayout == null) {
            quotaLayout =
                    new QuotaLayout(queues.values().stream().map(tenant -> tenant.spec).toList());
            for (Tenant tenant : queues.values()) {
                quotaLayout.hold(tenant.spec.name(), tenant.held.gpuMilli());
            }
        }
        return quotaLayout;
    }

    /// {@return how many tasks of an array hold something}
    public int tasksOf(long arrayId) {
        return tasksOf.getOrDefault(arrayId, 0);
    }

    /// {@return a number that grows whenever a limit may have become easier}
    public long version() {
        return version;
    }

    /// {@return the same for a job's queues; with quotas, what one queue gives back helps others}
    public long version(JobSpec job) {
        if (anyQuota()) {
            return version;
        }
        long latest = sharedVersion;
        for (String queue : JobQueues.of(job)) {
            latest = Math.max(latest, find(queue) instanceof Tenant tenant ? tenant.version : 0);
        }
        for (QueueSpec queue : withLimit == 0 ? List.<QueueSpec>of() : tree.limiting(job)) {
            latest = Math.max(latest, tenant(queue.name()).version);
        }
        return latest;
    }

    private void holdInLayout(String queue, long gpuMilli) {
        if (quotaLayout != null) {
            quotaLayout.hold(queue, gpuMilli);
        }
    }

    private void eased(Tenant tenant) {
        tenant.version = ++version;
    }

    private @Nullable Tenant find(String queue) {
        return tree.find(queue);
    }

    private Tenant tenant(String queue) {
        Tenant found = find(queue);
        if (found == null || !found.isQueue) {
            found = tree.add(queue);
            found.isQueue = true;
            queues.put(queue, found);
            holdInLayout(queue, 0);
        }
        return found;
    }

    public boolean isPaused(String queue) {
        return paused > 0 && tree.pausedBy(queue).isPresent();
    }

    public boolean anyPaused() {
        return paused > 0;
    }
}
