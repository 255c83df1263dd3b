package io.stoker.control.replica;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.FeatureLevel;
import io.stoker.model.NodeSpec;

/// When a node's description gains the variants of its GPUs. A changed description ends the node's
/// workers, and the upgrade of an agent must not do that.
final class GpuVariants {
    private GpuVariants() {}

    static boolean any(NodeSpec spec) {
        return spec.gpus().stream().anyMatch(gpu -> !gpu.variant().isEmpty());
    }

    /// {@return the description to register: without variants until the feature level has them and
    /// the node is idle}
    static NodeSpec accepted(NodeSpec offered, ClusterState state) {
        if (!any(offered)) {
            return offered;
        }
        NodeSpec plain =
                offered.toBuilder()
                        .gpus(offered.gpus().stream().map(gpu -> gpu.withVariant("")).toList())
                        .build();
        Node node = state.nodesByName().get(offered.name());
        boolean busy =
                node != null
                        && !node.holders().isEmpty()
                        && node.keepsWorkersAs(plain, state.featureLevel());
        return busy || state.featureLevel() < FeatureLevel.SIXTH ? plain : offered;
    }
}
