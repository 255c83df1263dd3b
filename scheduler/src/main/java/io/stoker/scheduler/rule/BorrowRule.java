package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.QueuePath;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.running.Tenants;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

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
        Map<String, Long> owned = ownedBeyondQuotas();
        long uncovered =
                context.capacityGpuMilli()
                        - owned.values().stream().mapToLong(Long::longValue).sum();
        for (String queue : tenants.queues()) {
            left.put(queue, tenants.spec(queue).quotaGpuMilli());
            uncovered -= tenants.spec(queue).quotaGpuMilli();
        }
        left.put(NO_QUOTA, Math.max(0, uncovered));
        for (String queue : tenants.queues()) {
            long used = tenants.held(queue).protectedGpuMilli() + planned.getOrDefault(queue, 0L);
            if (used > 0) {
                take(used - takeOwned(queue, used, owned), sources(queue), left);
            }
        }
    }

    /// Other queues' jobs of this kind cannot run on those GPUs, so they would take common ones.
    ///
    /// @return for each owner, the GPUs of its nodes beyond its quota and those of the queues below
    ///   it. A quota counts only for its nearest owner.
    private Map<String, Long> ownedBeyondQuotas() {
        var owned = new TreeMap<String, Long>();
        if (context.owners().isEmpty()) {
            return owned;
        }
        for (String owner : context.owners().byOwner().keySet()) {
            owned.put(owner, context.owners().gpuMilli(owner));
        }
        for (String queue : context.tenants().queues()) {
            List<String> nearest = branch(queue).filter(owned::containsKey).limit(1).toList();
            take(context.tenants().spec(queue).quotaGpuMilli(), nearest, owned);
        }
        return owned;
    }

    /// A queue below an owner uses its own quota first, because the other queues there cannot.
    ///
    /// @return the part of the queue's use that lies on its own nodes and needs no quota
    private long takeOwned(String queue, long used, Map<String, Long> owned) {
        if (owned.isEmpty()) {
            return 0;
        }
        List<String> owners = branch(queue).filter(one -> owned.getOrDefault(one, 0L) > 0).toList();
        long quota = owned.containsKey(queue) ? 0 : context.tenants().spec(queue).quotaGpuMilli();
        if (owners.isEmpty() || used <= quota) {
            return 0;
        }
        long onOwnNodes =
                heldOnOwnNodes.computeIfAbsent(queue, this::sumOnOwnNodes)
                        + plannedOnOwnNodes.getOrDefault(queue, 0L);
        return take(Math.clamp(onOwnNodes, 0, used - quota), owners, owned);
    }

    /// Takes GPUs from these queues in order, as far as they have some left.
    ///
    /// @return how many were taken
    private static long take(long gpuMilli, List<String> queues, Map<String, Long> left) {
        long taken = 0;
        for (String queue : queues) {
            long part = Math.min(gpuMilli - taken, left.getOrDefault(queue, 0L));
            left.merge(queue, -part, Long::sum);
            taken += part;
        }
        return taken;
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
        List<String> sources =
                branch(queue).filter(one -> context.tenants().spec(one).hasQuota()).toList();
        return sources.isEmpty() ? List.of(NO_QUOTA) : sources;
    }

    /// {@return the queue and those above it}
    private static Stream<String> branch(String queue) {
        return QueuePath.upward(queue).stream();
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
