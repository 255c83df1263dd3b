package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.PendingReason;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.Tenants;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A job that cannot be preempted does not borrow, because the owner of the quota could not reclaim
/// it.
///
/// Such jobs use their queue's own quota, then that of each queue above it. Queues outside all
/// quotas share the GPUs that no quota covers.
final class BorrowRule implements Rule {
    private static final String NO_QUOTA = "";

    private final RuleContext context;
    private final Map<String, Long> planned = new TreeMap<>();

    /// What is left of each queue's own quota; empty while it is out of date.
    private final Map<String, Long> left = new TreeMap<>();

    BorrowRule(RuleContext context) {
        this.context = context;
    }

    static String scope(JobSpec job) {
        return Tenants.isProtected(job) ? "protected" : Tenants.isSlowToStop(job) ? "slow" : "";
    }

    @Override
    public Optional<PendingReason> refuses(Run run) {
        if (!context.tenants().protects(run.spec())) {
            return Optional.empty();
        }
        long room = room(run.spec().queue());
        return run.gpuMilli() <= room
                ? Optional.empty()
                : Optional.of(new CannotBorrow(run.spec().queue(), room, run.gpuMilli()));
    }

    /// {@return the GPUs that the queue has left for such jobs, in thousandths}
    long room(String queue) {
        if (left.isEmpty()) {
            distribute();
        }
        return sources(queue).stream().mapToLong(source -> left.getOrDefault(source, 0L)).sum();
    }

    private void distribute() {
        Tenants tenants = context.tenants();
        long uncovered = context.capacityGpuMilli();
        for (String queue : tenants.queues()) {
            left.put(queue, tenants.spec(queue).quotaGpuMilli());
            uncovered -= tenants.spec(queue).quotaGpuMilli() + ownedBeyondQuota(queue);
        }
        left.put(NO_QUOTA, Math.max(0, uncovered));
        for (String queue : tenants.queues()) {
            long used = tenants.held(queue).protectedGpuMilli() + planned.getOrDefault(queue, 0L);
            used = context.owners().isEmpty() ? used : Math.max(0, used - ownedBeyondQuota(queue));
            for (String source : sources(queue)) {
                long part = Math.min(used, left.getOrDefault(source, 0L));
                left.merge(source, -part, Long::sum);
                used -= part;
            }
        }
    }

    /// Other queues' jobs of this kind cannot run on those GPUs, so they would take common ones.
    private long ownedBeyondQuota(String queue) {
        return Math.max(
                0,
                context.owners().gpuMilli(queue) - context.tenants().spec(queue).quotaGpuMilli());
    }

    /// {@return the queues whose quotas this one is entitled to, its own first}
    private List<String> sources(String queue) {
        var sources = new ArrayList<String>();
        for (int end = queue.length(); end > 0; end = queue.lastIndexOf('/', end - 1)) {
            if (context.tenants().spec(queue.substring(0, end)).hasQuota()) {
                sources.add(queue.substring(0, end));
            }
        }
        return sources.isEmpty() ? List.of(NO_QUOTA) : sources;
    }

    @Override
    public void count(Run run) {
        add(run.spec(), run.gpuMilli());
    }

    @Override
    public void release(RunningGang gang, int sign) {
        add(gang.job().spec(), -sign * gang.heldGpuMilli());
    }

    private void add(JobSpec job, long gpuMilli) {
        if (context.tenants().protects(job)) {
            planned.merge(job.queue(), gpuMilli, Long::sum);
            left.clear();
        }
    }
}
