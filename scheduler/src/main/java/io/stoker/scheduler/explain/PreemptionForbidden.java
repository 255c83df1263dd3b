package io.stoker.scheduler.explain;

import io.stoker.model.JobSpec;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueTiers;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.Tenants;
import io.stoker.scheduler.state.Policies;
import io.stoker.scheduler.state.SchedulerState;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;

/// A job of a lower priority or tier is in the way, and a rule protects it.
public record PreemptionForbidden(Rule rule) implements PendingReason.Further {

    public enum Rule {
        PREEMPTION_OFF(
                "under preemption=off, no priority or tier preempts; an operator changes that with `stoker policy preemption=tier`, or `preemption=priority`"),

        PROTECTED_QUEUE(
                "their queue protects its jobs; an operator ends that with `stoker queue set NAME --protected false`"),
        HIGHER_TIER(
                "their queue has a higher tier; an operator changes tiers with `stoker queue set NAME --tier N`"),
        QUOTA(
                "a queue with a quota loses GPUs only to a queue that is within its own quota; an operator changes quotas with `stoker queue set NAME --quota GPUS`"),
        SAME_TIER(
                "under preemption=tier, only a higher tier preempts; an operator lets priorities preempt with `stoker policy preemption=priority`"),
        OTHER_QUEUE(
                "under the orders fair and multifactor, and where a queue has its own order, a priority preempts only within its queue; `stoker queue set NAME --tier N` reaches across queues"),
        NOT_PREEMPTIBLE(
                "they are not preemptible; their owner or an operator can stop them with `stoker requeue JOB`"),
        PASSED_IN_LINE(
                "they waited long enough to pass a job of this priority, and count as of that priority; their owner or an operator can stop them with `stoker requeue JOB`");

        private final String text;

        Rule(String text) {
            this.text = text;
        }
    }

    /// {@return the first rule that protects such a gang; reads all gangs}
    public static Optional<PreemptionForbidden> of(
            SchedulerState state,
            PolicySpec policy,
            PendingJob job,
            Predicate<RunningGang> inTheWay) {

        Tenants tenants = state.running().tenants();
        return state.running().byExpectedEnd().stream()
                .filter(RunningGang::live)
                .filter(gang ->
                        gang.job().spec().priority() < job.priority()
                                || tenants.tier(gang.job().spec()) < tenants.tier(job.spec()))
                .filter(inTheWay)
                .map(RunningGang::job)
                .flatMap(holder ->
                        rule(state, policy, job.spec(), holder.spec())
                                .or(() -> ofHolder(holder, job))
                                .stream())
                .min(Comparator.naturalOrder())
                .map(PreemptionForbidden::new);
    }

    private static Optional<Rule> ofHolder(PendingJob holder, PendingJob job) {
        if (!holder.spec().preemption().preemptible()) {
            return Optional.of(Rule.NOT_PREEMPTIBLE);
        }
        boolean raised = holder.priority() > holder.spec().priority();
        return raised && holder.priority() >= job.priority()
                ? Optional.of(Rule.PASSED_IN_LINE)
                : Optional.empty();
    }

    private static Optional<Rule> rule(
            SchedulerState state, PolicySpec policy, JobSpec job, JobSpec holder) {
        if (policy.preemption().equals("off")) {
            return Optional.of(Rule.PREEMPTION_OFF);
        }
        Tenants tenants = state.running().tenants();
        int higher = tenants.tier(job) - tenants.tier(holder);
        boolean otherQueue = !job.queue().equals(holder.queue());
        if (QueueTiers.isProtected(holder, tenants::spec)) {
            return Optional.of(Rule.PROTECTED_QUEUE);
        }
        if (otherQueue
                && tenants.anyQuota()
                && tenants.quotaLayout().leaf(holder.queue()).takesPart()) {
            return Optional.of(Rule.QUOTA);
        }
        if (higher != 0) {
            return higher < 0 ? Optional.of(Rule.HIGHER_TIER) : Optional.empty();
        }
        if (policy.preemption().equals(PolicySpec.TIER_PREEMPTION)) {
            return Optional.of(Rule.SAME_TIER);
        }
        boolean insideQueue =
                Policies.takesTurns(policy.order()) || state.pending().ranking().hasOwn();
        return otherQueue && insideQueue ? Optional.of(Rule.OTHER_QUEUE) : Optional.empty();
    }

    @Override
    public String code() {
        return "PreemptionForbidden";
    }

    @Override
    public String message() {
        return "it may not preempt the jobs in its way: " + rule.text;
    }
}
