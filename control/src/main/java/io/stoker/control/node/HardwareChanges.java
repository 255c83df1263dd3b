package io.stoker.control.node;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.feature.KubeNodes;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeSpecBuilder;
import io.stoker.model.reason.NotReady;
import io.stoker.model.worker.RunningWorker;
import io.stoker.model.worker.WorkerState;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Decides how much of a new description a node takes on while it has workers. Other hardware would
/// end them, and neither the upgrade of an agent nor a change to another GPU may do that.
public final class HardwareChanges {
    private HardwareChanges() {}

    /// {@return the description to register: the old hardware until the node is idle, with the GPUs
    /// that have changed marked as not ready}
    ///
    /// @param alive which of the node's workers outlive the registration
    public static NodeSpec accepted(
            NodeSpec described, ClusterState state, Predicate<Worker> alive) {
        int level = state.featureLevel();
        NodeSpec offered = atLevel(described, level);
        Node node = state.nodesByName().get(offered.name());
        if (node == null || KubeNodes.is(offered) || node.keepsWorkersAs(offered, level)) {
            return offered;
        }
        List<Worker> workers = node.holders().stream().filter(alive).toList();
        NodeSpec old = node.spec();
        if (workers.isEmpty() || !sameDevices(old, offered, workers)) {
            return offered;
        }
        NodeSpecBuilder next =
                offered.toBuilder()
                        .gpus(old.gpus())
                        .cpuMilli(old.cpuMilli())
                        .memoryMib(old.memoryMib());
        if (ClusterFeature.DEFERRED_IO_CHANGES.isOn(level)) {
            next.scratchMib(old.scratchMib()).networkMbps(old.networkMbps());
        }
        if (!ClusterFeature.LIVE_TOPOLOGY_CHANGES.isOn(level)) {
            next.rack(old.rack()).block(old.block()).row(old.row()).islands(old.islands());
        } else if (old.gpus().size() != offered.gpus().size()) {
            next.islands(old.islands());
        }
        NodeSpec kept =
                !ClusterFeature.LIVE_LABEL_CHANGES.isOn(level)
                        ? next.labels(old.labels()).build()
                        : NodeHardware.withNotReady(
                                next.build(), NotReady.CHANGED, changed(old, offered));
        return node.keepsWorkersAs(kept, level) ? kept : offered;
    }

    /// {@return the workers that an agent names, and those that it cannot know yet}
    public static Predicate<Worker> among(List<RunningWorker> running) {
        return worker ->
                worker.state() != WorkerState.RUNNING && worker.state() != WorkerState.STOPPING
                        || running.contains(
                                new RunningWorker(
                                        worker.job().id(),
                                        worker.attempt().epoch(),
                                        worker.rank()));
    }

    public static boolean sameHardware(NodeSpec one, NodeSpec other) {
        return one.cpuMilli() == other.cpuMilli()
                && one.memoryMib() == other.memoryMib()
                && one.scratchMib() == other.scratchMib()
                && one.networkMbps() == other.networkMbps()
                && one.gpus().equals(other.gpus());
    }

    /// Leaves out what older controllers cannot read, or would judge plans by in another way.
    private static NodeSpec atLevel(NodeSpec spec, int level) {
        if (ClusterFeature.HARDWARE_PLACEMENT.isOn(level)) {
            return spec;
        }
        var labels = new TreeMap<>(spec.labels());
        labels.remove(NodeHardware.EXCLUSIVE);
        return spec.toBuilder()
                .labels(labels)
                .gpus(
                        spec.gpus().stream()
                                .map(gpu ->
                                        !ClusterFeature.GPU_VARIANTS.isOn(level)
                                                ? gpu.withVariant("")
                                                : gpu)
                                .toList())
                .build();
    }

    /// {@return whether each GPU that is held still has its index, or was virtual and gives way to
    /// real ones} A new number of virtual GPUs is the operator's request, and applies at once.
    private static boolean sameDevices(NodeSpec old, NodeSpec offered, List<Worker> workers) {
        if (offered.gpus().stream().anyMatch(GpuSpec::virtual)) {
            return old.gpus().equals(offered.gpus());
        }
        long held =
                workers.stream()
                        .mapToLong(one -> one.allocation().gpuMask())
                        .reduce(0, (a, b) -> a | b);
        return IntStream.range(0, old.gpus().size())
                .allMatch(i ->
                        (held >>> i & 1) == 0
                                || old.gpus().get(i).virtual()
                                || sameDevice(old, offered, i));
    }

    private static boolean sameDevice(NodeSpec old, NodeSpec offered, int gpu) {
        return gpu < offered.gpus().size()
                && old.gpus().get(gpu).uuid().equals(offered.gpus().get(gpu).uuid());
    }

    /// {@return the GPUs that can no longer do what the old description says} A new name changes
    /// nothing.
    private static long changed(NodeSpec old, NodeSpec offered) {
        long mask = 0;
        for (int i = 0; i < old.gpus().size(); i++) {
            if (!sameDevice(old, offered, i) || !serves(offered.gpus().get(i), old.gpus().get(i))) {
                mask |= 1L << i;
            }
        }
        return mask;
    }

    private static boolean serves(GpuSpec now, GpuSpec old) {
        return now.mig() == old.mig()
                && now.slices().equals(old.slices())
                && (now.sharing() == old.sharing() || old.sharing() == Isolation.NONE);
    }
}
