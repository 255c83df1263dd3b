package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.Rejection.NotAdmitted.Rule;
import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.policy.PriorityClass;
import io.stoker.model.queue.GpuBudget;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reason.ReasonText;
import io.stoker.scheduler.running.Tenants;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/// The entries of [JobAdmission] for users and [QueueAdmission]. Skipped schedule runs store these
/// texts, so rewording one needs a feature level.
final class QueueChecks {

    private static final int WARN_PERCENT = 80;

    private QueueChecks() {}

    static QueueAdmission rules(ClusterState state, JobSpec job) {
        return JobQueues.rules(job, queue -> rules(state, queue));
    }

    private static QueueAdmission rules(ClusterState state, String queue) {
        return QueueAdmission.of(queue, state.queues()::get, state.featureLevel());
    }

    static Optional<Rejection> disabledUser(ClusterState state, JobSpec job) {
        return state.users().isDisabled(job.user())
                ? refusal(
                        Rule.USER_DISABLED,
                        "user: %s is disabled; an administrator can run `stoker user enable`",
                        job.user())
                : Optional.empty();
    }

    static Optional<Rejection> notMember(ClusterState state, JobSpec job) {
        for (String queue : JobQueues.of(job)) {
            QueueAdmission rules = rules(state, queue);
            if (!rules.members().isEmpty() && !rules.hasMember(job.user(), state.users()::named)) {
                return refusal(
                        Rule.QUEUE_MEMBERS,
                        "queue: %s is not a member of %s; choose another queue, or ask an operator for membership",
                        job.user(),
                        queue);
            }
        }
        return Optional.empty();
    }

    static Optional<Rejection> priorityTooHigh(ClusterState state, JobSpec job) {
        int maximum = rules(state, job).maxPriority().orElse(Integer.MAX_VALUE);
        return job.priority() <= maximum
                ? Optional.empty()
                : refusal(
                        Rule.MAX_PRIORITY,
                        "priority: expected at most %s in queue %s, found %s; lower it",
                        priorityText(maximum),
                        binding(state, InheritedSetting.MAX_PRIORITY, job.queue()),
                        priorityText(job.priority()));
    }

    /// {@return the queue to name for a maximum that holds in this one}
    private static String binding(ClusterState state, InheritedSetting maximum, String queue) {
        return maximum.binding(queue, state.queues()::get)
                .filter(_ -> state.has(ClusterFeature.NESTED_LIMITS))
                .map(QueueSpec::name)
                .orElse(queue);
    }

    private static String priorityText(int priority) {
        PriorityClass named = PriorityClass.of(priority);
        return named.priority() == priority
                ? named.word() + " (" + priority + ")"
                : Integer.toString(priority);
    }

    static Optional<Rejection> timeTooLong(ClusterState state, JobSpec job) {
        long maximum = rules(state, job).maxTimeMillis();
        long limit = job.time().limitMillis();
        return maximum == 0 || limit > 0 && limit <= maximum
                ? Optional.empty()
                : refusal(
                        Rule.MAX_TIME,
                        "time.limit: expected at most %s, the maximum time of queue %s, found %s; shorten it, or choose another queue",
                        TimeRules.limitText(maximum),
                        JobQueues.of(job).stream()
                                .filter(queue -> rules(state, queue).maxTimeMillis() == maximum)
                                .findFirst()
                                .map(queue -> binding(state, InheritedSetting.MAX_TIME, queue))
                                .orElse(job.queue()),
                        TimeRules.limitText(limit));
    }

    /// {@return how many more jobs of this queue and user may wait}
    static long waitingRoom(ClusterState state, JobSpec job) {
        return tightest(state, job).map(Waiting::room).orElse(Long.MAX_VALUE);
    }

    private record Waiting(String queue, int maximum, long found) {
        long room() {
            return maximum - found;
        }
    }

    /// {@return the maximum of waiting jobs that leaves the job's user the least room}
    private static Optional<Waiting> tightest(ClusterState state, JobSpec job) {
        int lowest = rules(state, job.queue()).maxWaitingPerUser();
        if (lowest == 0) {
            return Optional.empty();
        }
        if (!state.has(ClusterFeature.NESTED_LIMITS)) {
            return Optional.of(new Waiting(job.queue(), lowest, state.waiting().beside(job)));
        }
        Function<String, List<QueueSpec>> sources =
                queue -> InheritedSetting.MAX_WAITING_PER_USER.sources(queue, state.queues()::get);
        return sources.apply(job.queue()).stream()
                .map(top ->
                        new Waiting(
                                top.name(),
                                top.admission().maxWaitingPerUser(),
                                state.waiting()
                                        .of(
                                                job.user(),
                                                queue -> sources.apply(queue).contains(top))))
                .min(Comparator.comparingLong(Waiting::room));
    }

    static int taskCount(JobSpec job) {
        return job.array().map(ArrayRules::count).orElse(1);
    }

    static Optional<Rejection> tooManyWaiting(ClusterState state, JobSpec job) {
        return tooManyWaiting(state, job, taskCount(job));
    }

    static Optional<Rejection> tooManyWaiting(ClusterState state, JobSpec job, long added) {
        return tightest(state, job)
                .filter(one -> added > one.room())
                .map(one ->
                        new Rejection.ShareExceeded(
                                "queue: expected at most %d waiting jobs of %s in %s, found %d and %d new; wait until some start, or cancel some"
                                        .formatted(
                                                one.maximum(),
                                                job.user(),
                                                one.queue(),
                                                one.found(),
                                                added)));
    }

    /// {@return what the queue does to an accepted job that its submitter may not expect}
    static List<String> warnings(ClusterState state, JobSpec job, boolean service, long now) {
        var warnings = new ArrayList<String>();
        QueueAdmission rules = rules(state, job);

        if (service && rules.maxTimeMillis() > 0 && job.time().limitMillis() == 0) {
            warnings.add(
                    "each replica is stopped and replaced after %s, the maximum time of queue %s"
                            .formatted(
                                    TimeRules.limitText(rules.maxTimeMillis()),
                                    binding(state, InheritedSetting.MAX_TIME, job.queue())));
        }
        if (rules.maxGraceMillis() > 0 && job.stop().graceMillis() > rules.maxGraceMillis()) {
            warnings.add(
                    "checkpoint.grace: %s is cut to %s, the maximum of queue %s"
                            .formatted(
                                    TimeRules.limitText(job.stop().graceMillis()),
                                    TimeRules.limitText(rules.maxGraceMillis()),
                                    binding(state, InheritedSetting.MAX_GRACE, job.queue())));
        }
        long gpuMilli =
                job.elastic().active() ? job.gpuMilliOf(job.leastWorkers()) : job.totalGpuMilli();
        Tenants tenants = state.scheduling().running().tenants();
        for (QueueSpec queue : tenants.tree().limiting(job)) {
            if (LongStream.of(queue.maxGpuMilli(), queue.maxGpuMilliPerUser())
                    .anyMatch(limit -> limit > 0 && gpuMilli > limit)) {
                warnings.add(
                        "the job needs more GPUs than queue %s allows, and waits until an operator raises that limit"
                                .formatted(queue.name()));
            }
        }
        neverAdmitted(state, job).ifPresent(warnings::add);
        long runMillis = rules.withDefaults(job).time().longestMillis();
        for (GpuBudget budget : tenants.gpuBudgets(job)) {
            if (gpuMilli
                            / 1_000.0
                            * Math.min(runMillis, BudgetWindow.longestMillis(budget.window()))
                    > budget.gpuMillis()) {
                warnings.add(
                        "a run of %s needs more than %s, so it starts only near the end of a window; shorten time.limit"
                                .formatted(
                                        TimeRules.limitText(runMillis),
                                        budget.title().replaceFirst("the", "the whole")));
            }
        }
        warnings.addAll(nearlySpent(tenants, job, now));
        return warnings;
    }

    /// {@return a warning for each of the job's budgets of which [#WARN_PERCENT] is spent}
    private static List<String> nearlySpent(Tenants tenants, JobSpec job, long now) {
        var warnings = new ArrayList<String>();
        for (GpuBudget budget : tenants.gpuBudgets(job)) {
            nearlySpent(
                            budget.title(),
                            tenants.spentGpuMillis(budget, now),
                            budget.gpuMillis(),
                            millis -> ReasonText.hours(millis) + " GPU-hours",
                            budget.windowEnd(now))
                    .ifPresent(warnings::add);
        }
        for (QueueSpec queue : tenants.tree().limiting(job.queue())) {
            if (queue.limits().hasBudget()) {
                nearlySpent(
                                "the budget of queue " + queue.name(),
                                tenants.use(queue.name()).spentMicroDollars(now),
                                queue.limits().budgetMicroDollars(),
                                micros -> String.format(Locale.ROOT, "$%.2f", micros / 1e6),
                                queue.limits().windowEnd(now))
                        .ifPresent(warnings::add);
            }
        }
        return warnings;
    }

    private static Optional<String> nearlySpent(
            String title, long spent, long total, LongFunction<String> amount, long resetsAt) {
        long percent = (long) (100.0 * spent / total);
        return percent < WARN_PERCENT
                ? Optional.empty()
                : Optional.of(
                        "%d %% of %s is spent, %s of %s; it resets at %s"
                                .formatted(
                                        percent,
                                        title,
                                        amount.apply(spent),
                                        amount.apply(total),
                                        Instant.ofEpochMilli(resetsAt)));
    }

    /// {@return the warning for a job that quotas or its queue's amounts would refuse on an idle
    /// cluster}
    private static Optional<String> neverAdmitted(ClusterState state, JobSpec job) {
        Tenants tenants = state.scheduling().running().tenants();
        if (tenants.isUnlimited(job.queue())
                || !state.scheduling().owners().nodesOf(job.queue()).isEmpty()
                || !state.free().hasNodes(job.realm())) {
            return Optional.empty();
        }
        return state.rules()
                .refusesWhenIdle(rules(state, job).withDefaults(job))
                .map(why ->
                        "the job waits until an operator changes queue %s, even if the cluster is idle: %s"
                                .formatted(job.queue(), why.message()));
    }

    private static Optional<Rejection> refusal(Rule rule, String format, Object... values) {
        return Optional.of(new Rejection.NotAdmitted(format.formatted(values), rule));
    }
}
