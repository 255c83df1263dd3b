package io.stoker.agent.setup;

import io.stoker.agent.store.chunk.ContentHash;
import io.stoker.model.JobSpec;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.Matrix;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.feature.VariablePrefix;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Hashes what decides the result of a cached `setup`: its user, text, image, mounts, working
/// directory and `env`, and the files of `setupKey`.
final class SetupKey {
    /// The variables of Stoker that a cached `setup` sees.
    private static final Set<String> FOLDERS =
            Set.of(SetupCache.DIRECTORY, "STOKER_TMPDIR", "TMPDIR");

    private SetupKey() {}

    /// @param owner the user and the number of her account
    /// @param image its root file system; empty for none
    /// @param env the result of [#env]
    /// @param files the hash of each file's content
    static String of(
            JobSpec job,
            String owner,
            String image,
            Map<String, String> env,
            Map<String, String> files) {
        SortedMap<String, String> parts = new TreeMap<>();
        parts.put("owner", owner);
        parts.put("command", SetupCommand.of(job).orElse(""));
        parts.put("workdir", job.workingDirectory().orElse(""));
        parts.put("image", image);
        for (JobFeature feature : List.of(JobFeature.SCRIPT_CONTAINER, JobFeature.MOUNTS)) {
            parts.put(
                    feature.name(),
                    job.environment().getOrDefault(feature.reservedNames().getFirst(), ""));
        }
        String ofCommand = hash(parts).substring(0, 12);
        env.forEach((name, value) -> parts.put("variable " + name, value));
        files.forEach((name, content) -> parts.put("file " + name, content));
        return ofCommand + "-" + hash(parts);
    }

    /// {@return the job's own variables and secrets, without those that differ between its tasks
    /// and workers}
    ///
    /// @param variables those of the worker, which have the values of secrets
    static SortedMap<String, String> env(JobSpec job, Map<String, String> variables) {
        List<String> ofTask = Matrix.namesInTask(job);
        SortedMap<String, String> env = new TreeMap<>();
        job.environment()
                .forEach((name, value) -> {
                    if (name.startsWith(JobSpec.SECRET)) {
                        String variable = name.substring(JobSpec.SECRET.length());
                        env.put(variable, variables.getOrDefault(variable, ""));
                    } else if (!name.matches("(STOKER|SLURM)_.*")
                            && !ofTask.contains(name)
                            && VariablePrefix.of(value)
                                    .map(one -> FOLDERS.contains(one.name()))
                                    .orElse(true)) {
                        env.put(name, value);
                    }
                });
        return env;
    }

    /// {@return a glob for the keys that differ from this one only in files and variables}
    static String sameCommand(String key) {
        return key.substring(0, key.indexOf('-')) + "-*";
    }

    static String hash(Map<String, String> parts) {
        var all = new StringBuilder();
        parts.forEach((name, value) -> all.append(name).append('\0').append(value).append('\0'));
        byte[] bytes = all.toString().getBytes(StandardCharsets.UTF_8);
        return new ContentHash().of(bytes).toString().substring(0, 24);
    }
}
