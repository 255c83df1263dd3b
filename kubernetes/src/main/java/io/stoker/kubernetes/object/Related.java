package io.stoker.kubernetes.object;

import java.util.List;

/// An object that a pod refers to: a PodGroup, an Indexed Job, a volume claim or a volume.
///
/// @param key such as `Job train in ml`, see [#key(String, String, String)]
/// @param size of a group's gang
/// @param volume key of a claim's volume; empty for none
/// @param selector the nodes that reach a volume, as in [Needs]
/// @param problem why its pods must wait; empty when they need not
public record Related(String key, int size, String volume, List<String> selector, String problem) {
    public static String key(String kind, String namespace, String name) {
        return kind + " " + name + (namespace.isEmpty() ? "" : " in " + namespace);
    }
}
