package io.stoker.chaos.oracle;

import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.GpuBudget;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.queue.QueueTiers;
import io.stoker.scheduler.cost.LimitReached.Kind;
import io.stoker.scheduler.running.UserAccounts;
import io.stoker.scheduler.running.UserRank;
import io.stoker.scheduler.running.UserUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Limits, budgets and the order of waiting jobs.
public record QueueRules(Capacity cluster) {

    private static final long HOUR = 3_600_000;

    public boolean limitsAllow(JobSpec job) {
        return queues(job).noneMatch(QueueSpec::paused)
                && withinLimits(job, 1, cluster.gpuMilli(job))
                && queues(job).allMatch(queue -> amountsAllow(queue, job));
    }

    /// Storage counts scratch space alone here, without checkpoints.
    private boolean amountsAllow(QueueSpec queue, JobSpec job) {
        for (Kind kind : Kind.values()) {
            long wanted =
                    job.roles().isEmpty()
                            ? cluster.size(job) * kind.of(job.worker())
                            : kind.of(job);
            long max = kind.max(queue.limits());
            if (wanted > 0 && max > 0 && held(queue, kind) + wanted > max) {
                return false;
            }
        }
        return true;
    }

    private long held(QueueSpec queue, Kind kind) {
        return cluster.holders().stream()
                .filter(one -> counts(queue, one.job().spec()))
                .map(Worker::allocation)
                .mapToLong(place ->
                        switch (kind) {
                            case MEMORY -> place.memoryMib();
                            case NETWORK -> place.networkMbps();
                            case STORAGE -> place.scratchMib();
                        })
                .sum();
    }

    /// {@return whether the limits of the job's queue and user hold with so much more}
    public boolean withinLimits(JobSpec job, int jobs, long gpuMilli) {
        return queues(job).allMatch(queue -> withinLimits(queue, job, jobs, gpuMilli));
    }

    /// A gang that grows adds no job, so a limit on jobs does not bind it.
    public boolean withinGpuLimits(JobSpec job) {
        return queues(job).allMatch(queue -> withinGpuLimits(queue, job, 0));
    }

    private Stream<QueueSpec> queues(JobSpec job) {
        return JobQueues.of(job).stream().flatMap(this::binding);
    }

    private Stream<QueueSpec> binding(String queue) {
        return QueuePath.binding(queue, cluster.state().featureLevel()).stream()
                .map(cluster.state().queues()::get)
                .filter(Objects::nonNull);
    }

    private boolean counts(QueueSpec queue, JobSpec job) {
        return queues(job).anyMatch(one -> one.name().equals(queue.name()));
    }

    private boolean withinLimits(QueueSpec queue, JobSpec job, int jobs, long gpuMilli) {
        Predicate<JobSpec> ofQueue = other -> counts(queue, other);
        Predicate<JobSpec> ofUser = ofQueue.and(other -> other.user().equals(job.user()));
        return withinGpuLimits(queue, job, gpuMilli)
                && within(count(ofQueue) + jobs, queue.maxJobsRunning())
                && within(count(ofUser) + jobs, queue.maxJobsPerUser());
    }

    private boolean withinGpuLimits(QueueSpec queue, JobSpec job, long gpuMilli) {
        Predicate<JobSpec> ofQueue = other -> counts(queue, other);
        Predicate<JobSpec> ofUser = ofQueue.and(other -> other.user().equals(job.user()));
        return within(cluster.held(ofQueue) + gpuMilli, queue.maxGpuMilli())
                && within(cluster.held(ofUser) + gpuMilli, queue.maxGpuMilliPerUser());
    }

    public boolean throttleAllows(Job job, int moreTasks) {
        Job array = Objects.requireNonNullElse(job.array(), job);
        long tasks =
                count(other ->
                        other.task().filter(task -> task.arrayId() == array.id()).isPresent());
        // A task with a claim starts before any further one.
        long claimed =
                moreTasks == 0
                        ? 0
                        : cluster.state().scheduling().claims().all().stream()
                                .flatMap(claim -> claim.job().spec().task().stream())
                                .filter(task -> task.arrayId() == array.id())
                                .count();
        return within(
                tasks + claimed + moreTasks,
                array.spec().array().map(ArrayRules::throttle).orElse(0));
    }

    boolean hasBudget(JobSpec job) {
        return binding(job.queue()).anyMatch(QueueSettings::hasBudget);
    }

    /// Judges only a queue that has spent nothing in this window, and at the highest price.
    public boolean budgetSurelyAllows(Job job) {
        return binding(job.spec().queue()).allMatch(queue -> budgetSurelyAllows(job, queue));
    }

    private boolean budgetSurelyAllows(Job job, QueueSpec queue) {
        boolean allows =
                GpuBudget.of(queue, job.spec().user()).stream()
                        .allMatch(budget ->
                                gpuMillis(job, queue, budget.window()) < budget.gpuMillis());
        if (queue.limits().hasBudget()) {
            double price =
                    cluster.state().prices().rates().stream()
                            .flatMap(rate -> rate.periods().stream())
                            .flatMap(period -> period.curve().stream())
                            .flatMap(curve -> curve.values().stream())
                            .max(Comparator.naturalOrder())
                            .orElse(Double.POSITIVE_INFINITY);
            allows &=
                    gpuMillis(job, queue, queue.limits().budgetWindowMillis()) / HOUR * price * 1e6
                            < queue.limits().budgetMicroDollars();
        }
        return allows;
    }

    private double gpuMillis(Job job, QueueSpec queue, long window) {
        long startAt = BudgetWindow.start(window, cluster.now());
        List<Job> jobs = new ArrayList<>();
        cluster.state().jobs().forEach(jobs::add);
        boolean spent =
                jobs.stream()
                        .filter(other -> QueuePath.isWithin(other.spec().queue(), queue.name()))
                        .flatMap(other -> other.attempts().stream())
                        .anyMatch(attempt ->
                                attempt.live()
                                        || attempt.endedAt()
                                                > startAt - ReplicaTemplate.DEFAULT_DRAIN_MILLIS);
        return spent
                ? Double.POSITIVE_INFINITY
                : job.spec().gpuMilliOf(job.spec().places())
                        / 1_000.0
                        * (Math.min(cluster.endAt(job), BudgetWindow.end(window, startAt))
                                - cluster.now());
    }

    /// {@return whether the order is one that [#precedes] knows}
    public boolean knowsOrder() {
        return !cluster.state().policy().userShare() && knowsOrderOfOneUser();
    }

    boolean knowsOrderOfOneUser() {
        return List.of("fifo", "priority").contains(cluster.state().policy().order())
                && cluster.state().queues().values().stream()
                        .allMatch(queue -> queue.order().isEmpty());
    }

    /// {@return false also for a tie, and where the order is not known}
    public boolean precedes(Job first, Job second) {
        PolicySpec policy = cluster.state().policy();
        long older = second.pending().queuedAt() - first.pending().queuedAt();
        long earlier = second.pending().arrivedAt() - first.pending().arrivedAt();
        long higher = first.pending().priority() - second.pending().priority();
        if (tier(first) != tier(second)) {
            return tier(first) > tier(second);
        }
        if (policy.userShare() && policy.order().equals("priority") && knowsOrderOfOneUser()) {
            return higher == 0 && hasLighterUser(first, second);
        }
        return knowsOrder()
                && (policy.order().equals("fifo") || higher == 0 && policy.ageingPerHour() == 0
                                ? earlier
                                : higher * HOUR + older * policy.ageingPerHour())
                        > 0;
    }

    public int tier(Job job) {
        return QueueTiers.of(job.spec(), cluster.state().queues()::get);
    }

    /// {@return whether the first job's user has clearly less use, and the second job is not
    /// overdue}
    public boolean hasLighterUser(Job first, Job second) {
        PolicySpec policy = cluster.state().policy();
        UserAccounts users = cluster.state().scheduling().running().tenants().users();
        UserUse light = users.of(UserAccounts.Key.of(first.spec()));
        UserUse heavy = users.of(UserAccounts.Key.of(second.spec()));
        long halfLife = policy.usageHalfLifeMillis();
        // The scheduler may read an average at any time since its last change.
        long atMost =
                light.held() + Math.max(light.average(), light.averageAt(cluster.now(), halfLife));
        long atLeast =
                heavy.held() + Math.min(heavy.average(), heavy.averageAt(cluster.now(), halfLife));
        return 1.1 * atMost < atLeast
                && (cluster.now() - second.pending().queuedAt()) * policy.ageingPerHour()
                        < UserRank.OVERDUE_POINTS * HOUR;
    }

    private long count(Predicate<JobSpec> which) {
        return cluster.holders().stream()
                .map(Worker::job)
                .filter(job -> which.test(job.spec()))
                .mapToLong(Job::id)
                .distinct()
                .count();
    }

    private static boolean within(long amount, long limit) {
        return limit == 0 || amount <= limit;
    }
}
