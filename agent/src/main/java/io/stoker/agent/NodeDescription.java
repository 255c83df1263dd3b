package io.stoker.agent;

import io.stoker.agent.gpu.DriverVersion;
import io.stoker.agent.gpu.GpuInventory;
import io.stoker.agent.gpu.GpuStatus;
import io.stoker.agent.health.GpuWatch;
import io.stoker.agent.health.Outsiders;
import io.stoker.agent.machine.Baseline;
import io.stoker.agent.machine.Capacity;
import io.stoker.agent.machine.PciGpu;
import io.stoker.agent.machine.RdmaPorts;
import io.stoker.agent.result.SharedDisk;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.health.Finding;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.reason.NotReady;
import io.stoker.model.result.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What this machine offers, from what it has and what its owner says of it.
final class NodeDescription {
    /// Ports and isolation are read for one description in so many.
    private static final int REFRESH_EVERY = 3;

    /// @param findings where the machine falls short
    record Described(NodeSpec spec, List<Finding> findings) {}

    private final AgentConfig config;
    private final PreparedHost host;
    private final RdmaPorts ports;
    private final NodeSpec fixed;
    private final Outsiders outsiders;
    private GpuInventory inventory;
    private PreparedHost.InForce inForce;
    private RdmaPorts.Verdict network = new RdmaPorts.Verdict(0, List.of());
    private Optional<String> driver = Optional.empty();
    private int untilRefresh;

    NodeDescription(
            AgentConfig config,
            PreparedHost host,
            Baseline baseline,
            GpuInventory inventory,
            Outsiders outsiders) {
        this.outsiders = outsiders;
        this.config = config;
        this.host = host;
        this.ports = new RdmaPorts(config.hardware(), baseline);
        this.inventory = inventory;
        this.inForce = host.refresh(config);
        Path root = config.hardware().root();
        this.fixed =
                new NodeSpec(
                        config.nodeName(),
                        Realm.REAL,
                        config.address(),
                        List.of(),
                        Capacity.cores(root) * 1_000,
                        Capacity.memoryMib(root),
                        config.block(),
                        config.rack(),
                        config.leaseMillis(),
                        withDisk(config),
                        config.row(),
                        List.of(),
                        config.networkMbps(),
                        config.scratchMib(),
                        config.named());
        if (!inventory.devices().isEmpty()) {
            withOwnIslands(fixed.toBuilder().gpus(inventory.specs()).build());
        }
    }

    /// One thread at a time.
    Described of(long now, GpuWatch.Sample sample) {
        if (--untilRefresh <= 0 || !sample.inventory().equals(inventory)) {
            untilRefresh = REFRESH_EVERY;
            inventory = sample.inventory();
            inForce = host.refresh(config);
            network = ports.read(now);
            driver = DriverVersion.of(config.hardware().root(), inventory);
        }
        List<Finding> findings = new ArrayList<>(inForce.findings());
        findings.addAll(network.findings());
        List<GpuSpec> gpus =
                inventory.specs().stream()
                        .map(gpu -> gpu.mig() ? gpu : gpu.withSharing(inForce.sharing()))
                        .toList();
        NodeSpec spec =
                fixed.toBuilder()
                        .gpus(gpus)
                        .islands(inventory.islands())
                        .labels(labels(sample))
                        .rack(config.rack().isEmpty() ? inventory.nvlinkDomain() : config.rack())
                        .build();
        try {
            spec = withOwnIslands(spec);
        } catch (IllegalArgumentException fewerGpus) {
            findings.add(finding(String.valueOf(fewerGpus.getMessage())));
        }
        if (config.hardware().virtualGpusRequested() && gpus.size() < config.virtualGpus()) {
            findings.add(
                    finding(
                            "gpus is %d, and the driver lists %d; gpus counts virtual GPUs only, so remove it or set expectedGpus"
                                    .formatted(config.virtualGpus(), gpus.size())));
        }
        for (int i = 0; i < sample.notes().size(); i++) {
            for (GpuStatus.Note note : sample.notes().get(i)) {
                if (note.notReady().isPresent()) {
                    spec = NodeHardware.withNotReady(spec, note.notReady().get(), 1L << i);
                }
            }
        }
        spec = NodeHardware.withNotReady(spec, NotReady.MPS_FAULT, inForce.mpsFaults());
        findings.addAll(sample.findings());
        return new Described(spec, findings);
    }

    private NodeSpec withOwnIslands(NodeSpec spec) {
        return config.islands().isBlank()
                ? spec
                : spec.withIslands(NodeSpec.islandsOf(config.islands(), spec.gpus().size()));
    }

    private SortedMap<String, String> labels(GpuWatch.Sample sample) {
        SortedMap<String, String> labels = new TreeMap<>(fixed.labels());
        labels.putIfAbsent("limits", inForce.limits().words().replace(' ', ','));
        driver.ifPresent(version -> {
            labels.putIfAbsent(NodeHardware.DRIVER, version);
            labels.putIfAbsent(
                    NodeHardware.DRIVER_MAJOR, version.substring(0, version.indexOf('.')));
        });
        if (!inventory.nvlinkDomain().isEmpty()) {
            labels.putIfAbsent(NodeHardware.NVLINK_DOMAIN, inventory.nvlinkDomain());
        }
        if (outsiders.mask() != 0) {
            labels.put(NodeHardware.OUTSIDERS, NodeHardware.indexes(outsiders.mask()));
        }
        if (network.down() > 0) {
            labels.put(NodeHardware.PORTS_DOWN, Integer.toString(network.down()));
        }
        if (inForce.sharing() != Isolation.MEMORY
                && inventory.specs().stream().noneMatch(GpuSpec::mig)
                && sample.reports().stream().anyMatch(gpu -> gpu.status().setup().exclusive())) {
            labels.put(NodeHardware.EXCLUSIVE, "true");
        }
        SortedMap<Long, Long> numa = new TreeMap<>();
        for (int i = 0; i < sample.notes().size(); i++) {
            numa.merge(
                    PciGpu.numaNode(config.hardware().root(), inventory.devices().get(i).pci()),
                    1L << i,
                    (a, b) -> a | b);
        }
        if (numa.size() > 1) {
            labels.putIfAbsent(
                    NodeHardware.GPU_NUMA, NodeHardware.numaLabel(List.copyOf(numa.values())));
        }
        return labels;
    }

    private static SortedMap<String, String> withDisk(AgentConfig config) {
        SortedMap<String, String> labels = new TreeMap<>(config.labels());
        labels.remove(Place.LABEL);
        if (!config.outputs().folder().isEmpty()) {
            try {
                labels.put(Place.LABEL, SharedDisk.id(Path.of(config.outputs().folder())));
            } catch (IOException failed) {
                throw new UncheckedIOException(
                        "nodeOutputs: expected a folder that the agent can write to, found "
                                + failed,
                        failed);
            }
        }
        return labels;
    }

    private static Finding finding(String text) {
        return new Finding(Finding.NODE, "", Finding.Kind.CONFIGURATION, text);
    }
}
