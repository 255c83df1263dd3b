package io.stoker.api.cluster;

import io.stoker.api.cost.ClusterCost;
import io.stoker.api.explain.PolicySummary;
import io.stoker.api.job.GpuSeconds;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("Summary statistics of the cluster.")
public record Cluster(
        String apiVersion,
        String kind,
        String version,
        @Timestamp @Nullable String time,
        @Timestamp @Nullable String startedAt,
        double uptimeSeconds,
        boolean ready,
        long index,
        NodeCounts nodes,
        GpuCounts gpus,
        JobCounts jobs,
        @Doc("over the last minute") Rates rates,
        @Doc("over the last 1,000 starts") Waits waitSeconds,
        GpuSeconds gpuSeconds,
        @Nullable ClusterCost cost,
        Telemetry telemetry,
        long openFaults,
        Realms realms,
        Journal journal,
        PolicySummary scheduler,
        GeneratorSettings generator,
        List<ControllerMember> controllers,
        @Doc("within a week, on nodes of the caller's queues; the first ten") @Omitted
                @Nullable List<Maintenance> maintenance) {

    @SchemaName("ComingMaintenance")
    public record Maintenance(
            String name,
            @Timestamp @Nullable String startAt,
            @Doc("null for no end") @Timestamp @Nullable String endAt,
            @Doc("as a host list") String nodes,
            String note) {}

    public record NodeCounts(
            int total, int up, int suspect, int lost, int drained, int real, int simulated) {}

    public record GpuCounts(
            int total,
            int idle,
            int allocated,
            int draining,
            int faulted,
            int suspect,
            int down,
            int virtual,
            long heldMilli,
            double allocatedRatio,
            int notReady) {}

    public record JobCounts(
            int total,
            int pending,
            int scheduled,
            int running,
            int completed,
            int failed,
            int cancelled,
            int timedOut,
            int deadlineMissed,
            int rejected,
            int held) {}

    public record Rates(
            double submittedPerMinute,
            double startedPerMinute,
            double finishedPerMinute,
            double failedPerMinute) {}

    public record Waits(
            int samples, @Nullable Double p50, @Nullable Double p90, @Nullable Double p99) {}

    public record Telemetry(
            int gpus,
            @Doc("how many of them are simulated") int simulatedGpus,
            @Nullable Double utilizationRatio,
            @Nullable Double maxTemperatureCelsius,
            @Nullable Double powerWatts) {}

    public record Realms(RealmCounts real, RealmCounts simulated) {}

    public record RealmCounts(
            int nodes, int gpus, int gpusAllocated, int virtual, int pending, int running) {}

    public record Journal(long appliedIndex, long sizeBytes, long appends, long commands) {}
}
