package io.stoker.spec.text;

import java.util.Map;
import java.util.TreeMap;

/// The network variables that an agent has set for its own node. Steps and new jobs run elsewhere,
/// so they do not inherit them.
public final class NodeDefaults {
    /// Lists them as `NAME=VALUE` words.
    public static final String VARIABLE = "STOKER_NETWORK_DEFAULTS";

    private NodeDefaults() {}

    public static Map<String, String> of(Map<String, String> variables) {
        Map<String, String> found = new TreeMap<>();
        for (String word : variables.getOrDefault(VARIABLE, "").split(" ", -1)) {
            String[] parts = word.split("=", 2);
            if (parts.length == 2) {
                found.put(parts[0], parts[1]);
            }
        }
        return found;
    }
}
