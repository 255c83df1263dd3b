package io.stoker.model.queue;

import io.stoker.model.level.ClusterFeature;
import java.util.ArrayList;
import java.util.List;

/// The tree that the names of queues form, such as `lab/vision` below `lab`.
public final class QueuePath {

    private QueuePath() {}

    /// {@return the name right above; empty at the top}
    public static String parent(String queue) {
        return queue.substring(0, Math.max(0, queue.lastIndexOf('/')));
    }

    /// {@return the name and those above it, the nearest first} Some may name no queue.
    public static List<String> upward(String queue) {
        var names = new ArrayList<String>();
        for (String name = queue; !name.isEmpty(); name = parent(name)) {
            names.add(name);
        }
        return names;
    }

    /// {@return those of them whose limits, budgets and pause bind the queue}
    public static List<String> binding(String queue, int featureLevel) {
        return ClusterFeature.NESTED_LIMITS.isOn(featureLevel) ? upward(queue) : List.of(queue);
    }

    /// {@return whether a queue is `top` or lies below it}
    public static boolean isWithin(String queue, String top) {
        return queue.startsWith(top)
                && (queue.length() == top.length() || queue.charAt(top.length()) == '/');
    }
}
