package io.stoker.scheduler.rule;

import io.stoker.model.Allocation;
import io.stoker.model.JobSpec;
import io.stoker.model.PendingReason;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.Tenants;
import java.util.ArrayList;
import java.util.BitSet;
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
    private final Map<String, Long> heldOnOwnNodes = new TreeMap<>();
    private final Map<String, Long> plannedOnOwnNodes = new TreeMap<>();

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
            used = context.owners().isEmpty() ? used : Math.max(0, used - onOwnNodes(queue));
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

    /// {@return what such jobs of the queue take on its own nodes, beyond its quota}
    private long onOwnNodes(String queue) {
        long maximum = ownedBeyondQuota(queue);
        return maximum == 0
                ? 0
                : Math.min(
                        maximum,
                        heldOnOwnNodes.computeIfAbsent(queue, this::sumOnOwnNodes)
                                + plannedOnOwnNodes.getOrDefault(queue, 0L));
    }

    private long sumOnOwnNodes(String queue) {
        return context.tenants().held(queue).protectedGpuMilli() == 0
                ? 0
                : context.running().ofQueue(queue).stream()
                        .mapToLong(gang -> ownPart(gang.job().spec(), gang.held()))
                        .sum();
    }

    private long ownPart(JobSpec job, List<Allocation> workers) {
        BitSet own = context.owners().nodesOf(job.queue());
        return own.isEmpty() || !context.tenants().protects(job)
                ? 0
                : workers.stream()
                        .filter(worker -> own.get(worker.nodeId()))
                        .mapToLong(Allocation::gpuMilli)
                        .sum();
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
    public void countPlaces(Run run, List<Allocation> workers) {
        addOnOwnNodes(run.spec(), ownPart(run.spec(), workers));
    }

    @Override
    public void release(RunningGang gang, int sign) {
        JobSpec job = gang.job().spec();
        add(job, -sign * gang.heldGpuMilli());
        if (!context.owners().isEmpty()) {
            addOnOwnNodes(job, -sign * ownPart(job, gang.held()));
        }
    }

    private void addOnOwnNodes(JobSpec job, long gpuMilli) {
        if (gpuMilli != 0) {
            plannedOnOwnNodes.merge(job.queue(), gpuMilli, Long::sum);
            left.clear();
        }
    }

    private void add(JobSpec job, long gpuMilli) {
        if (context.tenants().protects(job)) {
            planned.merge(job.queue(), gpuMilli, Long::sum);
            left.clear();
        }
    }
}
