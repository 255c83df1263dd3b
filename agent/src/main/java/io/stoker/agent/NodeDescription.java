package io.stoker.agent;

import io.stoker.agent.cgroup.Isolation;
import io.stoker.agent.gpu.Gpus;
import io.stoker.model.GpuSpec;
import io.stoker.model.NodeSpec;
import io.stoker.model.Realm;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What this machine offers, from what it has and what its owner says of it.
final class NodeDescription {

    private NodeDescription() {}

    static NodeSpec of(AgentConfig config, Gpus gpus, Isolation isolation) {
        SortedMap<String, String> labels = new TreeMap<>(config.labels());
        labels.putIfAbsent("limits", isolation.words().replace(' ', ','));
        return new NodeSpec(
                        config.nodeName(),
                        Realm.REAL,
                        config.address(),
                        gpus(config, gpus),
                        Host.cpuMilli(),
                        Host.memoryMib(),
                        config.block(),
                        config.rack(),
                        config.leaseMillis(),
                        labels)
                .withIo(config.networkMbps(), config.scratchMib()).toBuilder()
                        .named(config.named())
                        .build()
                        .inRow(config.row())
                        .withIslands(NodeSpec.islandsOf(config.islands(), gpus.specs().size()));
    }

    static List<GpuSpec> gpus(AgentConfig config, Gpus gpus) {
        return gpus.specs().stream().map(gpu -> shared(gpu, config)).toList();
    }

    private static GpuSpec shared(GpuSpec gpu, AgentConfig config) {
        return gpu.mig() ? gpu : gpu.withSharing(config.gpuSharing());
    }
}
