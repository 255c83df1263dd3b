package io.stoker.spec.foreign;

import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.Note;
import java.util.Collection;
import java.util.List;

/// A job file made of a foreign one.
///
/// @param notes what differs, and what was left out
public record Imported(Json file, List<Note> notes) {

    /// Keys that ask something of the cluster, without which the job may still run.
    public static final List<String> OPTIONAL_KEYS =
            List.of(
                    "image",
                    "mounts",
                    "nodeSelector",
                    "onePerNode",
                    "ports",
                    "requests",
                    "scratch",
                    "upload");

    /// {@return the file without these keys, also in its roles and jobs} The folder of `upload`
    /// becomes the `workdir`.
    public Json without(Collection<String> keys) {
        return without(file, keys);
    }

    private static Json without(Json job, Collection<String> keys) {
        var kept = new JobDraft();
        job.fields()
                .forEach((key, value) -> {
                    if (key.equals("jobs")) {
                        value.fields()
                                .forEach((name, one) -> kept.putIn(key, name, without(one, keys)));
                    } else if (key.equals("roles") && value instanceof Json.Arr(var roles)) {
                        kept.put(
                                key,
                                new Json.Arr(
                                        roles.stream().map(one -> without(one, keys)).toList()));
                    } else if (!keys.contains(key)) {
                        kept.put(key, value);
                    } else if (key.equals("upload")) {
                        kept.put("workdir", value);
                    }
                });
        return kept.build();
    }
}
