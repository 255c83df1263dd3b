package io.stoker.scheduler.running;

import io.stoker.model.JobSpec;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Whose limits, budgets and pause bind which queue. It also has the names above a queue that are
/// no queues themselves, so that their sums are known when they become queues. One writer.
public final class TenantTree {

    private final Map<String, Tenant> byName = new LinkedHashMap<>();

    /// False in journals of releases before 0.6.0, where each queue counted alone.
    private boolean nested = true;

    TenantTree() {}

    static boolean hasLimit(QueueSpec queue) {
        return queue.limitsUsers()
                || QueueSettings.hasBudget(queue)
                || queue.limits().any()
                || queue.maxGpuMilli() > 0
                || queue.maxJobsRunning() > 0;
    }

    /// {@return those with a limit or budget among a queue and the queues above, the nearest first}
    public List<QueueSpec> limiting(String queue) {
        Tenant tenant = nearest(queue);
        if (tenant == null) {
            return List.of();
        }
        if (tenant.limiting == null) {
            tenant.limiting =
                    tenant.line.stream().map(one -> one.spec).filter(TenantTree::hasLimit).toList();
        }
        return tenant.limiting;
    }

    /// {@return the same for all [JobQueues] of a job, each once}
    public List<QueueSpec> limiting(JobSpec job) {
        return JobQueues.others(job).isEmpty()
                ? limiting(job.queue())
                : JobQueues.of(job).stream()
                        .flatMap(queue -> limiting(queue).stream())
                        .distinct()
                        .toList();
    }

    /// {@return whether a limit may count the jobs of other queues together with this one's}
    public boolean sharesLimit(String queue) {
        List<QueueSpec> limiting = limiting(queue);
        return nested
                && !limiting.isEmpty()
                && find(limiting.getLast().name()) instanceof Tenant top
                && top.hasChildren;
    }

    /// {@return whether the limits of `top` count the jobs of a queue}
    public boolean counts(String top, String queue) {
        return nested ? QueuePath.isWithin(queue, top) : queue.equals(top);
    }

    /// {@return whether two jobs have a queue or a limit in common}
    public boolean shareLimits(JobSpec first, JobSpec second) {
        return JobQueues.of(first).stream().anyMatch(JobQueues.of(second)::contains)
                || limiting(first).stream().anyMatch(limiting(second)::contains);
    }

    /// {@return the paused queue that keeps a job from starting} Before 0.6.0, claims, spares and
    /// promises did not look at its partition or QOS.
    public Optional<String> pausedBy(JobSpec job) {
        return nested ? pausedBy(JobQueues.of(job)) : pausedBy(job.queue());
    }

    public Optional<String> pausedBy(List<String> queues) {
        return queues.stream().flatMap(queue -> pausedBy(queue).stream()).findFirst();
    }

    /// {@return the nearest paused queue among this one and those above}
    public Optional<String> pausedBy(String queue) {
        for (Tenant one :
                nearest(queue) instanceof Tenant tenant ? tenant.line : List.<Tenant>of()) {
            if (one.spec.paused()) {
                return Optional.of(one.spec.name());
            }
        }
        return Optional.empty();
    }

    /// A cycle may ask about a queue that nobody has set.
    private @Nullable Tenant nearest(String queue) {
        Tenant tenant = find(queue);
        return tenant != null || !nested || queue.isEmpty()
                ? tenant
                : nearest(QueuePath.parent(queue));
    }

    @Nullable Tenant find(String name) {
        return byName.get(name);
    }

    Tenant add(String name) {
        Tenant tenant = find(name);
        if (tenant == null) {
            String above = QueuePath.parent(name);
            tenant = new Tenant(new QueueSpec(name, false), above.isBlank() ? null : add(above));
            byName.put(name, tenant);
            if (tenant.parent != null) {
                tenant.parent.hasChildren = true;
            }
            link(tenant);
        }
        return tenant;
    }

    private void link(Tenant tenant) {
        var line = new ArrayList<>(List.of(tenant));
        if (nested && tenant.parent != null) {
            line.addAll(tenant.parent.line);
        }
        tenant.line = line;
        tenant.limiting = null;
    }

    /// {@return all, each after those above it}
    Collection<Tenant> all() {
        return byName.values();
    }

    public boolean isNested() {
        return nested;
    }

    void setNested(boolean on) {
        nested = on;
        all().forEach(this::link);
    }

    void settingsChanged() {
        all().forEach(tenant -> tenant.limiting = null);
    }

    /// Drops the names that are neither one of these queues nor above one.
    void retain(NavigableSet<String> queues) {
        byName.keySet().removeIf(name -> !queues.contains(name) && below(queues, name).isEmpty());
    }

    static NavigableSet<String> below(NavigableSet<String> queues, String top) {
        return queues.subSet(top + '/', true, top + (char) ('/' + 1), false);
    }
}
