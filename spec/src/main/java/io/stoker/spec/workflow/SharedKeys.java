package io.stoker.spec.workflow;

import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Mark;
import io.stoker.spec.document.Tree;
import io.stoker.spec.jobfile.ServiceFile;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The keys at the top of a workflow's file, which apply to its steps. A step's own key wins, and
/// `env`, `labels` and `secrets` are merged.
public final class SharedKeys {
    private static final List<String> OF_THE_FILE =
            List.of("apiVersion", "kind", "name", "jobs", "schedule");

    /// They would be wrong or ambiguous for all steps together.
    static final List<String> OF_ONE_STEP =
            List.of("needs", "result", "task_id", "spec", "metadata");

    private static final List<String> MERGED = List.of("env", "labels", "secrets", "privateEnv");
    private static final List<String> OF_SERVICES =
            List.of("replicas", "route", "readiness", "liveness", "rollout", "drain", "spread");

    /// Beside those that a service refuses. A time limit would replace its replicas again and
    /// again.
    private static final List<String> OF_JOBS =
            List.of(
                    "time",
                    "deadline",
                    "matrix",
                    "search",
                    "outputs",
                    "keepOutputs",
                    "checkpoint",
                    "idleTimeout");

    private static final List<String> SIZES =
            List.of("gpus", "cpus", "memory", "resources", "requests", "workers", "nodes");

    private SharedKeys() {}

    public static boolean staysAtTop(String key) {
        return OF_THE_FILE.contains(key) || OF_ONE_STEP.contains(key);
    }

    /// {@return whether a key at the top, or an option, applies to a step}
    public static boolean reaches(String key, Tree.Entries step) {
        if (staysAtTop(key) || SIZES.contains(key) && body(step).get("roles").isPresent()) {
            return false;
        }
        if (ServiceFile.isService(step)) {
            return !OF_JOBS.contains(key) && !ServiceFile.JOBS_ONLY.contains(key);
        }
        // The other steps wait with those that they need, and keep these as their first input.
        return !OF_SERVICES.contains(key)
                && !(key.equals("dependencies") && step.get("needs").isPresent());
    }

    /// {@return the file with these keys in its steps instead}
    public static Tree.Entries inSteps(Tree.Entries file) {
        List<Tree.Entry> shared = of(file);
        var rest =
                new Tree.Entries(
                        file.values().stream().filter(one -> staysAtTop(one.key())).toList(),
                        file.mark());
        return shared.isEmpty() ? file : withSteps(rest, step -> with(shared, step));
    }

    static List<Tree.Entry> of(Tree.Entries file) {
        return file.values().stream().filter(one -> !staysAtTop(one.key())).toList();
    }

    /// {@return the file with each step changed}
    private static Tree.Entries withSteps(Tree.Entries file, UnaryOperator<Tree.Entries> change) {
        UnaryOperator<Tree> changed =
                step -> step instanceof Tree.Entries map ? change.apply(map) : step;
        return switch (file.get("jobs").orElse(null)) {
            case Tree.Items(List<Tree> steps, Mark mark) ->
                    file.with(
                            List.of("jobs"),
                            new Tree.Items(steps.stream().map(changed).toList(), mark));
            case Tree.Entries(List<Tree.Entry> steps, Mark mark) ->
                    file.with(
                            List.of("jobs"),
                            new Tree.Entries(
                                    steps.stream()
                                            .map(one ->
                                                    new Tree.Entry(
                                                            one.key(),
                                                            one.keyMark(),
                                                            changed.apply(one.value())))
                                            .toList(),
                                    mark));
            case null, default -> file;
        };
    }

    /// {@return the file in which each service has its key as its name}
    static Tree.Entries withServiceNames(Tree.Entries file) {
        Tree.Entries named = file;
        if (file.get("jobs").orElse(null) instanceof Tree.Entries steps) {
            for (Tree.Entry one : steps.values()) {
                if (one.value() instanceof Tree.Entries step
                        && ServiceFile.isService(step)
                        && step.get("name").isEmpty()
                        && step.get("spec").isEmpty()) {
                    named =
                            named.with(
                                    List.of("jobs", one.key(), "name"),
                                    new Tree.Scalar(Tree.Kind.TEXT, one.key(), one.keyMark()));
                }
            }
        }
        return named;
    }

    private static Tree.Entries body(Tree.Entries step) {
        return step.get("spec").orElse(null) instanceof Tree.Entries spec ? spec : step;
    }

    private static Tree.Entries with(List<Tree.Entry> shared, Tree.Entries step) {
        Tree.Entries body = body(step);
        var all = new LinkedHashMap<String, Tree.Entry>();
        for (Tree.Entry one : shared) {
            if (reaches(one.key(), step) && !isSaidOtherwise(one.key(), body)) {
                all.put(one.key(), one);
            }
        }
        body.values().forEach(own -> all.merge(own.key(), own, SharedKeys::merged));
        var result = new Tree.Entries(List.copyOf(all.values()), body.mark());
        return body == step ? result : step.with(List.of("spec"), result);
    }

    /// {@return whether the step has the same setting under another key}
    private static boolean isSaidOtherwise(String key, Tree.Entries step) {
        return switch (key) {
            case "workers" -> step.get("nodes").isPresent();
            case "nodes" -> step.get("workers").isPresent();
            case "retries" -> step.get("faultTolerance").isPresent();
            case "run" -> step.get("workload").isPresent();
            default ->
                    step.get("resources").orElse(null) instanceof Tree.Entries sizes
                            && sizes.get(key).isPresent();
        };
    }

    private static Tree.Entry merged(Tree.Entry shared, Tree.Entry own) {
        if (!MERGED.contains(own.key())) {
            return own;
        }
        Tree value = own.value();
        if (shared.value() instanceof Tree.Entries first && value instanceof Tree.Entries second) {
            var all = new LinkedHashMap<String, Tree.Entry>();
            Stream.concat(first.values().stream(), second.values().stream())
                    .forEach(one -> all.put(one.key(), one));
            value = new Tree.Entries(List.copyOf(all.values()), second.mark());
        } else if (shared.value() instanceof Tree.Items first
                && value instanceof Tree.Items second) {
            value =
                    new Tree.Items(
                            Stream.concat(first.values().stream(), second.values().stream())
                                    .toList(),
                            second.mark());
        }
        return new Tree.Entry(own.key(), own.keyMark(), value);
    }

    /// {@return the problems, with those of a key at the top once, and under that key}
    static List<FileProblem> atTop(Tree.Entries file, List<FileProblem> problems) {
        var marks = new HashSet<Mark>();
        of(file).forEach(one -> addMarks(one, marks));
        var seen = new HashSet<Mark>();
        return problems.stream()
                .filter(one -> !marks.contains(one.mark()) || seen.add(one.mark()))
                .map(one ->
                        marks.contains(one.mark())
                                ? new FileProblem(
                                        one.code(),
                                        one.pointer().replaceFirst("^/jobs/[^/]*(/spec)?", ""),
                                        one.message(),
                                        one.mark(),
                                        one.allowed())
                                : one)
                .toList();
    }

    private static void addMarks(Tree.Entry entry, Set<Mark> marks) {
        marks.add(entry.keyMark());
        marks.add(entry.value().mark());
        if (entry.value() instanceof Tree.Entries map) {
            map.values().forEach(one -> addMarks(one, marks));
        }
    }
}
