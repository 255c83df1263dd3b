package io.stoker.control.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Allocation;
import io.stoker.model.Command;
import io.stoker.model.Event;
import io.stoker.model.FeatureLevel;
import io.stoker.model.ForeignUse;
import io.stoker.model.GpuRequest;
import io.stoker.model.JobSpec;
import io.stoker.model.NodeSelector;
import io.stoker.model.Realm;
import io.stoker.model.feature.JobFeature;
import java.util.List;
import java.util.TreeMap;

/// Decisions about the nodes that Stoker shares with other Kubernetes schedulers.
public final class ForeignUses {

    private ForeignUses() {}

    /// {@return the event that withholds as much of the reported use as no worker holds; none when
    /// that changes nothing}
    public static List<Event> report(ClusterState state, Command.ReportForeignUse c) {
        Node node = state.node(c.nodeId());
        if (node == null) {
            return List.of();
        }
        ForeignUse before = state.foreign().get(node.id());
        long taken = 0;
        long cpuMilli = node.spec().cpuMilli();
        long memoryMib = node.spec().memoryMib();
        for (Worker worker : node.holders()) {
            taken |= worker.allocation().gpuMask();
            cpuMilli -= worker.allocation().cpuMilli();
            memoryMib -= worker.allocation().memoryMib();
        }
        // The GPUs withheld so far come first, so that places which are kept for jobs stay valid.
        long kept = before == null ? 0 : before.held().gpuMask();
        long mask = 0;
        for (long from : new long[] {kept, ~taken}) {
            for (int gpu = node.spec().gpus().size() - 1;
                    gpu >= 0 && Long.bitCount(mask) < c.gpus();
                    gpu--) {
                mask |= from & 1L << gpu;
            }
        }
        var held =
                new Allocation(
                        0,
                        node.id(),
                        mask,
                        mask == 0 ? 0 : GpuRequest.WHOLE_MILLI,
                        Math.clamp(c.cpuMilli(), 0, (int) cpuMilli),
                        Math.clamp(c.memoryMib(), 0, memoryMib));
        var use = new ForeignUse(c.gpus(), c.cpuMilli(), c.memoryMib(), held);
        return use.equals(before)
                ? List.of()
                : List.of(new Event.ForeignUseChanged(node.id(), use));
    }

    /// {@return the job with a selector that keeps it off the Kubernetes nodes that cannot run it}
    /// From [FeatureLevel#RULES] on, capabilities do that.
    public static JobSpec confined(ClusterState state, JobSpec job) {
        if (state.featureLevel() >= FeatureLevel.RULES
                || state.foreign().isEmpty()
                || job.realm() != Realm.REAL
                || JobFeature.standsForPods(job)) {
            return job;
        }
        String condition =
                "!"
                        + (job.launch().image().isEmpty()
                                ? NodeSelector.KUBERNETES
                                : NodeSelector.TAINTED);
        String selector = NodeSelector.of(job);
        if (selector.endsWith(condition)) {
            return job;
        }
        var labels = new TreeMap<>(job.labels());
        labels.put(NodeSelector.LABEL, selector.isEmpty() ? condition : selector + "," + condition);
        return job.withLabels(labels);
    }
}
