package io.stoker.rules;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Who may use whom: the table of ARCHITECTURE.md, in the order of the floors.
final class Floors {

    /// Each module with the modules it may name in its own build file; what those may use comes
    /// along.
    static final Map<String, List<String>> USES = uses();

    private Floors() {}

    private static Map<String, List<String>> uses() {
        Map<String, List<String>> table = new LinkedHashMap<>();
        table.put("model", List.of());
        table.put("api", List.of());
        table.put("spec", List.of("model"));
        table.put("scheduler", List.of("model"));
        table.put("protocol", List.of("model"));
        table.put("trust", List.of("model"));
        table.put("control", List.of("scheduler"));
        table.put("raft", List.of("control", "protocol", "trust"));
        table.put("agent", List.of("protocol", "spec", "trust"));
        table.put("simulator", List.of("control", "spec"));
        table.put("server", List.of("api", "control", "protocol", "raft", "spec"));
        table.put("chaos", List.of("simulator", "agent"));
        table.put("client", List.of("api", "spec"));
        table.put("cli", List.of("client", "scheduler", "protocol", "trust"));
        table.put("gateway", List.of("server", "client"));
        table.put("kubernetes", List.of("server", "agent"));
        table.put(
                "dist",
                List.of("cli", "server", "gateway", "kubernetes", "agent", "simulator", "chaos"));
        table.put("bench", List.of("dist"));
        return java.util.Collections.unmodifiableMap(table);
    }

    /// {@return every module that `module` may use, directly or through another}
    static SortedSet<String> below(String module) {
        SortedSet<String> found = new TreeSet<>();
        collect(module, found);
        return found;
    }

    private static void collect(String module, SortedSet<String> found) {
        for (String used : USES.get(module)) {
            if (found.add(used)) {
                collect(used, found);
            }
        }
    }
}
