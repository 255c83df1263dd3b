package io.stoker.agent.setup;

import java.nio.file.Path;
import java.util.Map;

/// The variables that lead pip and uv to a user's entry of [SetupCache].
public final class DownloadCaches {
    /// Begins the name of such an entry.
    static final String ENTRY = "downloads-";

    private static final Map<String, String> FOLDERS =
            Map.of("PIP_CACHE_DIR", "pip", "UV_CACHE_DIR", "uv");

    private DownloadCaches() {}

    static void name(Path entry, Map<String, String> variables) {
        FOLDERS.forEach(
                (name, folder) -> variables.putIfAbsent(name, entry.resolve(folder).toString()));
    }

    /// Removes what a job or a step has inherited from a worker, which may be on another node.
    public static void removeInherited(Map<String, String> variables) {
        variables.entrySet().removeIf(one -> isOwn(one.getKey(), one.getValue()));
    }

    /// {@return whether an agent has set this variable}
    public static boolean isOwn(String name, String value) {
        return FOLDERS.containsKey(name) && value.contains("/setup/" + ENTRY);
    }
}
