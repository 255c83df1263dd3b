package io.stoker.kubernetes.object;

import io.stoker.model.NodeSelector;
import io.stoker.model.NodeSpec;
import io.stoker.model.Realm;
import java.util.List;
import java.util.TreeMap;

/// A Kubernetes node.
///
/// @param spec the node as the brain is to know it
/// @param closed why it takes no pods now; empty when it does
public record KubeNode(NodeSpec spec, Amounts allocatable, List<Taint> taints, String closed) {
    /// The label that stands for a node's taints.
    public static final String TAINTS = "stoker/taints";

    /// The label of all nodes while a kube-scheduler filters them.
    public static final String EXTENDER = "stoker/extender";

    /// Begins the label of each further resource that a node has.
    public static final String HAS = "stoker/has/";

    /// @param base name, address, GPUs, place and labels
    public static KubeNode of(
            NodeSpec base, Amounts allocatable, List<Taint> taints, String closed) {
        var labels = new TreeMap<>(base.labels());
        labels.keySet().removeIf(key -> key.startsWith("stoker/"));
        labels.put(NodeSelector.KUBERNETES, "true");
        allocatable.others().forEach(name -> labels.put(HAS + name, "true"));
        if (!taints.isEmpty()) {
            labels.put(TAINTS, Taint.label(taints));
        }
        if (!Taint.tolerated(taints, Taint.OWN)) {
            labels.put(NodeSelector.TAINTED, "true");
        }
        // No lease: a kubelet stops no pod when it loses contact, so silence frees no GPU.
        NodeSpec spec =
                base.toBuilder()
                        .realm(Realm.REAL)
                        .leaseMillis(0)
                        .labels(labels)
                        .cpuMilli(allocatable.count(Amounts.CPU))
                        .memoryMib(allocatable.get(Amounts.MEMORY))
                        .build();
        return new KubeNode(spec, allocatable, taints, closed);
    }

    /// {@return whether a node of the brain is a Kubernetes node; an agent always has a lease}
    public static boolean is(NodeSpec spec) {
        return spec.leaseMillis() == 0 && spec.labels().containsKey(NodeSelector.KUBERNETES);
    }
}
