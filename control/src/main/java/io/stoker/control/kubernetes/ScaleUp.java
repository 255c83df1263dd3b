package io.stoker.control.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.JobSpec;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.QueuePath;
import io.stoker.scheduler.placement.TooFewNodes;
import io.stoker.scheduler.reservation.SelectedNodesBusy;
import io.stoker.scheduler.running.Held;
import io.stoker.scheduler.running.Tenants;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Which gangs ask an autoscaler for nodes: those that lack room, up to the limits of their queue.
///
/// @param <G> identifies a gang
public final class ScaleUp<G> {
    private final Map<G, JobSpec> granted = new LinkedHashMap<>();

    /// The granted jobs by queue, and by queue and user.
    private final Map<List<String>, Total> totals = new LinkedHashMap<>();

    private record Total(long jobs, long gpuMilli) {}

    public static boolean lacksRoom(PendingReason why) {
        return switch (why) {
            case PendingReason.NoNodes _,
                    PendingReason.NoCapacityOfType _,
                    PendingReason.Resources _,
                    PendingReason.Fragmentation _,
                    PendingReason.TopologyUnavailable _,
                    PendingReason.RoleUnavailable _,
                    PendingReason.DomainsExclusive _,
                    PendingReason.MigUnavailable _,
                    PendingReason.HostResources _,
                    PendingReason.PreemptionSearchExpired _,
                    PendingReason.Priority _,
                    PendingReason.ReservedForOthers _,
                    PendingReason.MaintenanceWindow _,
                    SelectedNodesBusy _,
                    TooFewNodes _ ->
                    true;
            default -> false;
        };
    }

    /// {@return whether the job could start on new nodes, together with those granted before}
    public boolean grant(ClusterState state, G gang, Job job) {
        withdraw(gang);
        JobSpec spec = job.spec();
        Tenants tenants = state.scheduling().running().tenants();

        granted.put(gang, spec);
        count(spec, 1);
        boolean allowed =
                job.heldBy().isEmpty()
                        && state.pausedBy(spec).isEmpty()
                        && tenants.tree().limiting(spec.queue()).stream()
                                .allMatch(queue ->
                                        within(
                                                        List.of(queue.name()),
                                                        tenants.counted(queue.name()),
                                                        queue.maxJobsRunning(),
                                                        queue.maxGpuMilli())
                                                && within(
                                                        List.of(queue.name(), spec.user()),
                                                        tenants.held(queue.name(), spec.user()),
                                                        queue.maxJobsPerUser(),
                                                        queue.maxGpuMilliPerUser()));
        if (!allowed) {
            withdraw(gang);
        }
        return allowed;
    }

    public void withdraw(G gang) {
        if (granted.remove(gang) instanceof JobSpec spec) {
            count(spec, -1);
        }
    }

    private boolean within(List<String> key, Held held, int maxJobs, long maxGpuMilli) {
        Total total = Objects.requireNonNull(totals.get(key));
        return (maxJobs == 0 || held.jobs() + total.jobs() <= maxJobs)
                && (maxGpuMilli == 0 || held.gpuMilli() + total.gpuMilli() <= maxGpuMilli);
    }

    private void count(JobSpec job, int sign) {
        for (List<String> key :
                QueuePath.upward(job.queue()).stream()
                        .flatMap(queue -> Stream.of(List.of(queue), List.of(queue, job.user())))
                        .toList()) {
            totals.merge(
                    key,
                    new Total(sign, sign * job.totalGpuMilli()),
                    (a, b) ->
                            a.jobs() + b.jobs() == 0
                                    ? null
                                    : new Total(a.jobs() + b.jobs(), a.gpuMilli() + b.gpuMilli()));
        }
    }
}
