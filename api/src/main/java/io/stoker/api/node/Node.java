package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("A node. The three measured values of its status are null where no GPU sends " + "telemetry.")
public record Node(String apiVersion, String kind, Metadata metadata, Spec spec, Status status) {

    public record Metadata(
            int id, String name, Map<String, String> labels, String resourceVersion) {}

    public record Spec(
            String realm,
            String address,
            String block,
            String rack,
            String row,
            long cpuMilli,
            long memoryMib,
            double leaseSeconds,
            List<List<Integer>> islands,
            List<Device> gpus,
            @Doc("the queue that owns the node") @Omitted @Nullable String owner) {}

    public record Device(int index, String uuid, String type, long memoryMib, boolean virtual) {}

    public record Status(
            @Doc("`UP`, `SUSPECT`, `LOST` or `SUSPENDED`") String state,
            @Doc(
                            "`up`, `suspect`, `lost`, `suspended`, `drained` (empty) or `draining` (still has work)")
                    String display,
            @Timestamp @Nullable String stateSince,
            String stateReason,
            boolean drained,
            String drainReason,
            @Timestamp @Nullable String lastHeardAt,
            @Nullable Double lastHeardSeconds,
            GpuCounts gpus,
            Cpu cpu,
            Storage memory,
            Bandwidth bandwidth,
            Storage scratch,
            @Nullable Double utilizationRatio,
            @Nullable Double maxTemperatureCelsius,
            @Nullable Double powerWatts,
            @Doc("jobs that hold something on it") List<Long> jobs,
            @Doc("names such as `12_7` of those that are tasks, by job number") @Omitted
                    @Nullable Map<String, String> tasks,
            @Doc("named resources") Map<String, Count> resources,
            @Doc("of the agent's directory; null where no agent reports it") @Nullable Disk disk,
            @Doc("who drained it")
                    @Values({
                        "OPERATOR",
                        "HEALTH_CHECK",
                        "DISK_FULL",
                        "KERNEL_LOG",
                        "HOOK",
                        "POOL",
                        "KUBERNETES",
                        "NOT_READY",
                        "NODE_TEST",
                        "STUCK_WORKER",
                        "FAILING_JOBS"
                    })
                    @Omitted
                    @Nullable String drainSource) {}

    public record GpuCounts(
            int total, int idle, int allocated, int faulted, long heldMilli, int virtual) {}

    public record Cpu(long totalMilli, long heldMilli) {}

    public record Storage(long totalMib, long heldMib) {}

    public record Disk(long totalMib, long freeMib) {}

    public record Bandwidth(long totalMbps, long heldMbps) {}

    public record Count(long total, long held) {}
}
