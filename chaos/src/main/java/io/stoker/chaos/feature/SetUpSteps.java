package io.stoker.chaos.feature;

import io.stoker.chaos.script.Step;
import io.stoker.control.BrainConfig;
import io.stoker.control.BrainConfigBuilder;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.feature.Capability;
import io.stoker.model.feature.KubeNodes;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.simulator.shell.Scenario;
import io.stoker.simulator.shell.World;
import io.stoker.simulator.workload.ArrivalSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Steps that change the cluster before it starts, in ways that an experiment cannot say.
final class SetUpSteps {

    static final List<String> VERBS =
            List.of(
                    "plan-on-demand",
                    "short-cycles",
                    "mig",
                    "pods-only",
                    "kubernetes",
                    "virtual",
                    "mixed-cards",
                    "islands",
                    "nvlink");

    /// Without the periodic plan that would hide a missed event, and with a cheaper tick of a
    /// minute.
    private static final BrainConfig ON_DEMAND =
            new BrainConfig(3_000, 20_000, 500, 60_000, false, 1_000, 10_000, Long.MAX_VALUE);

    private SetUpSteps() {}

    static Scenario scenario(World world, ArrivalSource workload, List<Step> steps) {
        BrainConfig config = BrainConfig.DEFAULT;
        List<NodeSpec> nodes = new ArrayList<>(world.nodes());
        for (Step step : steps) {
            if (step.word(0).equals("pods-only")) {
                nodes.replaceAll(node -> node.withRealm(Realm.REAL));
            }
            if (step.word(0).equals("virtual")) {
                nodes.replaceAll(node ->
                        withGpus(
                                node.withRealm(Realm.REAL),
                                node.gpus().size(),
                                gpu ->
                                        gpu.mig()
                                                ? gpu
                                                : new GpuSpec(
                                                        "",
                                                        gpu.type(),
                                                        gpu.memoryMib(),
                                                        false,
                                                        Isolation.NONE,
                                                        List.of(),
                                                        "")));
            }
            if (step.word(0).equals("plan-on-demand")) {
                config = ON_DEMAND;
            } else if (step.word(0).equals("short-cycles")) {
                config = BrainConfigBuilder.builder(config).maxDecisionSteps(1).build();
            } else if (VERBS.contains(step.word(0))) {
                nodes.replaceAll(
                        node -> node.name().equals(step.word(1)) ? equip(node, step) : node);
            }
        }
        long gpus = nodes.stream().mapToLong(node -> node.gpus().size()).sum();
        return new Scenario(
                world.toBuilder().nodes(nodes).horizonMillis(0).build(),
                workload.arrivals(world.seed(), gpus * GpuRequest.WHOLE_MILLI),
                config);
    }

    private static NodeSpec equip(NodeSpec node, Step step) {
        return switch (step.word(0)) {
            case "pods-only" -> Capability.withPods(node, FeatureLevel.OLDEST_SERVED);
            // Kubernetes nodes have no MIG slices and no islands.
            case "kubernetes" ->
                    node.gpus().stream().anyMatch(GpuSpec::mig)
                            ? node
                            : labelled(node, NodeSelector.KUBERNETES, "true")
                                    .withLease(0)
                                    .withIslands(List.of());
            case "virtual" ->
                    withGpus(
                            node,
                            node.gpus().size(),
                            _ -> new GpuSpec("", GpuSpec.VIRTUAL, 16_384, true));
            // Of one type, since the oracle assumes that all GPUs of a node draw the same.
            case "mixed-cards" ->
                    withGpus(
                            node,
                            step.number(2),
                            gpu ->
                                    gpu.mig()
                                            ? gpu
                                            : new GpuSpec(
                                                    "",
                                                    gpu.type(),
                                                    2_048,
                                                    gpu.virtual(),
                                                    Isolation.NONE,
                                                    List.of(),
                                                    ""));
            case "islands" ->
                    KubeNodes.is(node)
                            ? node
                            : labelled(node, NodeHardware.GPU_NUMA, "0+1/2+3")
                                    .withIslands(
                                            NodeSpec.islandsOf(step.word(2), node.gpus().size()));
            case "nvlink" -> labelled(node, NodeHardware.NVLINK_DOMAIN, step.word(2));
            default -> withGpus(node, step.number(2), gpu -> gpu.withSharing(Isolation.HARDWARE));
        };
    }

    private static NodeSpec labelled(NodeSpec node, String key, String value) {
        var labels = new TreeMap<>(node.labels());
        labels.put(key, value);
        return node.toBuilder().labels(labels).build();
    }

    private static NodeSpec withGpus(NodeSpec node, int first, UnaryOperator<GpuSpec> change) {
        List<GpuSpec> gpus = new ArrayList<>(node.gpus());
        gpus.subList(0, Math.min(gpus.size(), first)).replaceAll(change);
        return node.toBuilder().gpus(gpus).build();
    }
}
