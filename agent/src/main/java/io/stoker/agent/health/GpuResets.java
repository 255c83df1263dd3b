package io.stoker.agent.health;

import io.stoker.agent.gpu.GpuDevice;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the site's `gpuReset` command: once for each fault, and once more after each new drain. One
/// thread.
final class GpuResets {
    private static final Logger LOG = LoggerFactory.getLogger(GpuResets.class);

    /// A GPU that fails after each reset must not keep its node drained.
    private static final int MAX_AUTOMATIC = 3;

    private static final long MIN_TIMEOUT_MILLIS = 300_000;

    private final SiteCommand command;
    private final String node;
    private final Set<String> tried = new HashSet<>();
    private final Map<String, Integer> runs = new HashMap<>();
    private boolean wasDrained;
    private String failure = "";

    GpuResets(String command, String node, long timeoutMillis) {
        this.command =
                new SiteCommand("gpuReset", command, Math.max(timeoutMillis, MIN_TIMEOUT_MILLIS));
        this.node = node;
    }

    /// {@return those of the faulted GPUs that wait for a reset}
    List<String> due(List<String> faulted, boolean drained) {
        if (drained && !wasDrained) {
            tried.clear();
        }
        tried.removeIf(
                uuid -> !faulted.contains(uuid) && runs.getOrDefault(uuid, 0) < MAX_AUTOMATIC);
        wasDrained = drained;
        failure = faulted.isEmpty() ? "" : failure;
        return command.command().isEmpty()
                ? List.of()
                : faulted.stream().filter(uuid -> !tried.contains(uuid)).toList();
    }

    /// {@return whether the command succeeded}
    boolean run(List<String> uuids, List<GpuDevice> devices) throws InterruptedException {
        LOG.info("resetting the GPUs {}", uuids);
        tried.addAll(uuids);
        uuids.forEach(uuid -> runs.merge(uuid, 1, Integer::sum));
        List<String> addresses =
                devices.stream()
                        .filter(gpu -> uuids.contains(gpu.spec().uuid()) && !gpu.pci().isEmpty())
                        .map(GpuDevice::pci)
                        .distinct()
                        .toList();
        Optional<SiteCommand.Failure> failed =
                command.run(
                        Map.of(
                                "STOKER_NODE",
                                node,
                                "STOKER_GPU_UUIDS",
                                String.join(",", uuids),
                                "STOKER_GPU_ADDRESSES",
                                String.join(",", addresses)));
        failed.ifPresent(one -> LOG.error("{}", one.withOutput()));
        failure = failed.map(SiteCommand.Failure::reason).orElse("");
        return failure.isEmpty();
    }

    /// {@return why the last reset failed; empty if it did not}
    String failure() {
        return failure;
    }
}
