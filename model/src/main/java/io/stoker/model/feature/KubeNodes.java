package io.stoker.model.feature;

import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueuePath;
import java.util.ArrayList;
import java.util.List;

/// What the labels of a Kubernetes node mean for Stoker's own jobs.
public final class KubeNodes {
    /// The label of a node that takes only pods which tolerate a cordon or a condition.
    public static final String CORDONED = "stoker/cordoned";

    /// Begins a label that ends with a queue. Its value says whether that queue's pod template
    /// suits the node.
    public static final String TEMPLATE = "stoker/template/";

    /// Stands for the queues that have no other template.
    public static final String ALL_QUEUES = "*";

    private KubeNodes() {}

    /// {@return whether it is a Kubernetes node; an agent always has a lease}
    public static boolean is(NodeSpec node) {
        return node.leaseMillis() == 0 && node.labels().containsKey(NodeSelector.KUBERNETES);
    }

    /// {@return a queue, its ancestors and [#ALL_QUEUES]: the first that has a template gives it}
    public static List<String> lineage(String queue) {
        var names = new ArrayList<>(QueuePath.upward(queue));
        names.add(ALL_QUEUES);
        return names;
    }

    /// {@return whether a node's taints and labels suit the pods of a queue's own jobs}
    public static boolean admits(NodeSpec node, String queue) {
        for (String name : is(node) ? lineage(queue) : List.<String>of()) {
            if (node.labels().get(TEMPLATE + name) instanceof String suits) {
                return Boolean.parseBoolean(suits);
            }
        }
        return !node.labels().containsKey(NodeSelector.TAINTED);
    }
}
