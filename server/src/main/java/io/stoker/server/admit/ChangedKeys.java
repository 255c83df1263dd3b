package io.stoker.server.admit;

import io.stoker.model.JobSpec;
import io.stoker.model.JobSpecBuilder;
import io.stoker.model.files.JobFiles;
import io.stoker.model.queue.JobQueues;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Keys of a job file that change those of another. Maps are merged by their keys, null removes a
/// key, and any other value replaces the earlier one.
final class ChangedKeys {

    /// The spellings that [JobKeys] does not write, and the one that it does.
    private static final Map<String, List<String>> SYNONYMS =
            Map.of(
                    "nodes",
                    List.of("workers"),
                    "faultTolerance",
                    List.of("retries"),
                    "ranksPerNode",
                    List.of("ranksPerWorker"),
                    "begin",
                    List.of("time", "begin"));

    private static final List<String> NOT_OF_ONE_JOB =
            List.of("schedule", "jobs", "spec", "metadata");

    private Tree.Entries keys;

    /// @param ignored the key that names the other job
    ChangedKeys(Tree.Entries file, String ignored) {
        keys = new Tree.Entries(List.of(), file.mark());
        for (Tree.Entry one : file.values()) {
            if (NOT_OF_ONE_JOB.contains(one.key())) {
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.UNSUPPORTED_FIELD,
                                "%s: expected only the keys of one job beside it, found %s; leave that out"
                                        .formatted(ignored, one.key())));
            }
            if (one.key().equals("resources") && one.value() instanceof Tree.Entries inner) {
                inner.values().forEach(each -> put(List.of(each.key()), each.value()));
            } else if (!one.key().equals(ignored)) {
                put(SYNONYMS.getOrDefault(one.key(), List.of(one.key())), one.value());
            }
        }
    }

    private void put(List<String> path, Tree value) {
        boolean maximum =
                path.equals(List.of("retries")) && value instanceof Tree.Scalar && !isNull(value);
        keys = keys.with(maximum ? List.of("retries", "max") : path, value);
    }

    boolean has(String key) {
        return keys.get(key).isPresent();
    }

    /// {@return the job without the labels and variables that describe what these keys replace}
    JobSpec withoutOutdated(JobSpec job) {
        var labels = new TreeMap<>(job.labels());
        var variables = new TreeMap<>(job.environment());
        JobSpecBuilder rest = job.toBuilder();
        if (has("upload")) {
            variables.keySet().removeAll(List.of(JobFiles.GIT_COMMIT, JobFiles.GIT_DIRTY));
            // It has started in the folder of its submission.
            if (labels.remove(JobFiles.RELATIVE_WORKDIR) != null) {
                rest.workingDirectory(Optional.empty());
            }
        }
        if (has("workdir")) {
            labels.remove(JobFiles.RELATIVE_WORKDIR);
        }
        if (has("queue")) {
            labels.remove(JobQueues.PARTITION);
        }
        return rest.labels(labels).environment(variables).build();
    }

    /// @param written the other job, as [JobKeys] writes it
    Tree.Entries appliedTo(Map<String, Object> written) {
        var file = new LinkedHashMap<>(written);
        if (has("run") || has("workload")) {
            file.keySet().removeAll(List.of("run", "args", "workload"));
        }
        Tree.Entries job = (Tree.Entries) Trees.of(file);
        // A range is replaced as a whole.
        for (Tree.Entry axis : entries(keys, "matrix")) {
            if (axis.value() instanceof Tree.Entries && file.containsKey("matrix")) {
                job = job.with(List.of("matrix", axis.key()), axis.value());
            }
        }
        // A variable has one source.
        for (Tree.Entry variable : entries(keys, "secrets")) {
            job = without(job, "env", variable.key());
        }
        boolean otherTasks =
                has("matrix")
                        || entries(keys, "search").stream()
                                .anyMatch(one -> one.key().equals("trials"));
        for (Tree.Entry variable : entries(keys, "env")) {
            job = without(job, "secrets", variable.key());
            if (!isNull(variable.value())
                    && entries(job, "matrix").stream()
                            .anyMatch(one -> one.key().equals(variable.key()))) {
                job =
                        job.with(
                                List.of("matrix", variable.key()),
                                new Tree.Items(List.of(variable.value()), variable.keyMark()));
                otherTasks = true;
            }
        }
        if (otherTasks && file.containsKey("matrix")) {
            // The indices follow from the matrix; the limit of running tasks stays.
            String limit = String.valueOf(file.get("array")).replaceFirst("^[^%]*", "");
            job =
                    limit.isEmpty()
                            ? without(job, "array")
                            : job.with(List.of("array"), Trees.of(limit));
        }
        return merged(job, keys);
    }

    private static List<Tree.Entry> entries(Tree.Entries file, String key) {
        return file.get(key).orElse(null) instanceof Tree.Entries map ? map.values() : List.of();
    }

    private static Tree.Entries without(Tree.Entries file, String map, String key) {
        return file.get(map).orElse(null) instanceof Tree.Entries inner
                ? file.with(List.of(map), without(inner, key))
                : file;
    }

    private static Tree.Entries without(Tree.Entries map, String key) {
        return new Tree.Entries(
                map.values().stream().filter(one -> !one.key().equals(key)).toList(), map.mark());
    }

    private static Tree.Entries merged(Tree.Entries earlier, Tree.Entries changes) {
        var all = new LinkedHashMap<String, Tree.Entry>();
        earlier.values().forEach(one -> all.put(one.key(), one));
        for (Tree.Entry change : changes.values()) {
            all.compute(
                    change.key(),
                    (key, old) -> {
                        if (isNull(change.value())) {
                            return null;
                        }
                        return old != null
                                        && old.value() instanceof Tree.Entries before
                                        && change.value() instanceof Tree.Entries after
                                ? new Tree.Entry(key, change.keyMark(), merged(before, after))
                                : change;
                    });
        }
        return new Tree.Entries(List.copyOf(all.values()), changes.mark());
    }

    static boolean isNull(Tree value) {
        return value instanceof Tree.Scalar scalar && scalar.kind() == Tree.Kind.NOTHING;
    }
}
