package io.stoker.cli.verb.files;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Session;
import io.stoker.model.edge.NodePaths;
import io.stoker.spec.json.Json;
import io.stoker.spec.text.PathText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Puts the submitter's home and variables into the paths of a job.
record JobPaths(Session session) {
    private static final List<String> PATHS = List.of("workdir", "upload", "image", "output");
    private static final List<String> LISTS = List.of("mounts", "outputs");

    /// @param job the keys of one job
    void expand(Map<String, Json> job) {
        PATHS.forEach(key -> job.computeIfPresent(key, (_, path) -> path(path)));
        LISTS.forEach(key ->
                job.computeIfPresent(
                        key,
                        (_, paths) ->
                                paths instanceof Json.Arr(var items)
                                        ? new Json.Arr(items.stream().map(this::path).toList())
                                        : path(paths)));
        if (job.get("roles") instanceof Json.Arr(var roles)) {
            job.put(
                    "roles",
                    new Json.Arr(roles.stream().map(role -> withPath(role, "image")).toList()));
        }
        expand(job, "output", "file");
        expand(job, "checkpoint", "path");
        expand(job, "map", "inputs");
        expand(job, "map", "output");
    }

    private void expand(Map<String, Json> job, String map, String key) {
        job.computeIfPresent(map, (_, written) -> withPath(written, key));
    }

    private Json withPath(Json map, String key) {
        if (!(map instanceof Json.Obj(var written))) {
            return map;
        }
        Map<String, Json> members = new LinkedHashMap<>(written);
        members.computeIfPresent(key, (_, path) -> path(path));
        return new Json.Obj(members);
    }

    private Json path(Json path) {
        return path instanceof Json.Str
                ? Json.of(
                        PathText.expanded(
                                path.text(), NodePaths.of(session.home()), session.environment()))
                : path;
    }

    /// {@return an expanded path as a file's name on this machine}
    static String local(String key, String path) {
        try {
            return PathText.plain(path, Map.of());
        } catch (IllegalArgumentException unset) {
            throw CliFailure.usage(key + ": " + unset.getMessage());
        }
    }
}
