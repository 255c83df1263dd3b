package io.stoker.chaos.feature;

import io.stoker.chaos.script.Step;
import io.stoker.control.BrainConfig;
import io.stoker.model.GpuRequest;
import io.stoker.model.GpuSpec;
import io.stoker.model.Isolation;
import io.stoker.model.NodeSelector;
import io.stoker.model.NodeSpec;
import io.stoker.model.Realm;
import io.stoker.model.feature.Capability;
import io.stoker.simulator.shell.Scenario;
import io.stoker.simulator.shell.World;
import io.stoker.simulator.workload.ArrivalSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Steps that change the cluster before it starts, in ways that an experiment cannot say.
final class SetUpSteps {

    static final List<String> VERBS = List.of("plan-on-demand", "mig", "pods-only", "kubernetes");

    /// Without the periodic plan that would hide a missed event, and with a cheaper tick of a
    /// minute.
    private static final BrainConfig ON_DEMAND =
            new BrainConfig(3_000, 20_000, 500, 60_000, false, 1_000, 10_000);

    private SetUpSteps() {}

    static Scenario scenario(World world, ArrivalSource workload, List<Step> steps) {
        BrainConfig config = BrainConfig.DEFAULT;
        List<NodeSpec> nodes = new ArrayList<>(world.nodes());
        for (Step step : steps) {
            if (step.word(0).equals("pods-only")) {
                nodes.replaceAll(node -> node.withRealm(Realm.REAL));
            }
            if (step.word(0).equals("plan-on-demand")) {
                config = ON_DEMAND;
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
        if (step.word(0).equals("pods-only")) {
            return Capability.withPods(node);
        }
        if (step.word(0).equals("kubernetes")) {
            var labels = new TreeMap<>(node.labels());
            labels.put(NodeSelector.KUBERNETES, "true");
            // Kubernetes nodes have no MIG slices and no islands.
            return node.gpus().stream().anyMatch(GpuSpec::mig)
                    ? node
                    : node.toBuilder().labels(labels).leaseMillis(0).islands(List.of()).build();
        }
        List<GpuSpec> gpus = new ArrayList<>(node.gpus());
        gpus.subList(0, Math.min(gpus.size(), step.number(2)))
                .replaceAll(gpu -> gpu.withSharing(Isolation.HARDWARE));
        return node.toBuilder().gpus(gpus).build();
    }
}
