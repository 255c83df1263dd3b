package io.stoker.server.admit;

import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.feature.ScriptImage;
import io.stoker.model.interactive.Interactive;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.jobfile.ServiceFile;
import io.stoker.spec.sbatch.ContainerOptions;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A job as a job file, and the job that an edited copy of that file stands for.
///
/// Both files go through the reader of job files, and only the difference is applied to the job. So
/// nothing is lost that a file cannot say, such as some options of `sbatch`.
final class JobFileEdit {
    private static final Pattern IMAGE_OPTION = Pattern.compile("(?md)^image=(.*)$");

    /// The program sees their names in `env`, and may keep, replace or remove each.
    private final PrivateVariables encrypted;

    private final JobSpec job;
    private final boolean service;
    private final Map<String, Object> file;

    /// @param service whether the job is the template of a service
    JobFileEdit(JobSpec stored, boolean service, long now) {
        encrypted = stored.privateVariables();
        var variables = new TreeMap<>(stored.environment());
        encrypted
                .names()
                .forEach(name -> variables.putIfAbsent(name, PrivateVariables.PLACEHOLDER));
        job = stored.withEnvironment(variables).withPrivateVariables(PrivateVariables.NONE);
        this.service = service;
        file = JobKeys.of(job);
        if (service) {
            file.remove("retries");
        }
        var defaults = new JobFile.Defaults(now, job.user());
        JobSpec ofKeys = read(tree(), defaults, new ArrayList<>());
        file.put("labels", without(job.labels(), ofKeys.labels()));
        file.put("env", without(job.environment(), ofKeys.environment()));
    }

    Map<String, Object> file() {
        var shown = new LinkedHashMap<>(file);
        optionImage(job).ifPresent(image -> shown.put("image", image));
        return shown;
    }

    /// {@return the `--container-image` of a batch script, which is shown as its `image`}
    static Optional<String> optionImage(JobSpec job) {
        return IMAGE_OPTION
                .matcher(job.environment().getOrDefault(ContainerOptions.VARIABLE, ""))
                .results()
                .map(found -> found.group(1))
                .reduce((_, last) -> last)
                .filter(_ -> ScriptImage.of(job).isEmpty());
    }

    /// The script keeps its other container options.
    private JobSpec withOptionImage(JobSpec edited, Tree.Entries printed) {
        String image =
                printed.get("image").orElse(null) instanceof Tree.Scalar named
                                && named.kind() != Tree.Kind.NOTHING
                        ? named.text()
                        : "";
        if (optionImage(job).filter(old -> !old.equals(image)).isEmpty()) {
            return edited;
        }
        var variables = new TreeMap<>(edited.environment());
        String line =
                "image=" + (image.isEmpty() ? "" : JobSpec.requireText("image", image, 1_024));
        variables.compute(
                ContainerOptions.VARIABLE,
                (_, options) ->
                        image.isEmpty()
                                ? null
                                : options == null
                                        ? line
                                        : IMAGE_OPTION
                                                .matcher(options)
                                                .replaceAll(Matcher.quoteReplacement(line)));
        return edited.withEnvironment(variables);
    }

    private static Map<String, String> without(Map<String, String> all, Map<String, String> some) {
        var rest = new TreeMap<>(all);
        rest.keySet().removeAll(some.keySet());
        return rest;
    }

    /// @throws IllegalArgumentException that says what is wrong with the text
    JobSpec edited(String text, JobFile.Defaults defaults) {
        return edited(tree(text), defaults);
    }

    /// Keys have values that no job can have.
    static final class WrongKeys extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        final transient List<FileProblem> problems;

        WrongKeys(List<FileProblem> problems) {
            super(text(problems.getFirst()));
            this.problems = problems;
        }
    }

    JobSpec edited(Tree.Entries all, JobFile.Defaults defaults) {
        var known = new ArrayList<FileProblem>();
        JobSpec shown = read(tree(), defaults, known);
        var problems = new ArrayList<FileProblem>();

        boolean apart = optionImage(job).isPresent();
        var keys =
                new Tree.Entries(
                        all.values().stream()
                                .filter(one -> !(apart && one.key().equals("image")))
                                .toList(),
                        all.mark());
        JobSpec printed = read(keys, defaults, problems);
        // The program is given seconds, so its small numbers need no unit.
        problems.removeIf(one ->
                one.pointer().equals("/time/limit") && printed.time().limitMillis() > 0
                        || one.pointer().equals("/idleTimeout")
                                && Interactive.of(printed.labels()).idleMillis() > 0);
        // What a file could not have said in the first place is not the program's fault.
        List<String> tolerated = known.stream().map(JobFileEdit::text).toList();
        problems.removeIf(one -> tolerated.contains(text(one)));
        if (!problems.isEmpty()) {
            throw new WrongKeys(problems);
        }
        if (!printed.user().equals(job.user())) {
            throw new IllegalArgumentException(
                    "user: expected %s, since it cannot be changed, found %s"
                            .formatted(job.user(), printed.user()));
        }
        return withOptionImage(
                withPrivateValues((JobSpec) Objects.requireNonNull(merged(job, shown, printed))),
                all);
    }

    /// A private variable with a new value keeps its name there, and so is encrypted again.
    private JobSpec withPrivateValues(JobSpec edited) {
        var variables = new TreeMap<>(edited.environment());
        var kept = new TreeMap<>(encrypted.encrypted());
        kept.keySet().retainAll(variables.keySet());
        kept.keySet().forEach(name -> variables.remove(name, PrivateVariables.PLACEHOLDER));
        edited.privateVariables().encrypted().forEach(kept::putIfAbsent);
        return edited.withEnvironment(variables).withPrivateVariables(new PrivateVariables(kept));
    }

    /// {@return the keys in which another job differs from this one}
    String changedKeys(JobSpec other, long now) {
        Map<String, Object> changed = new JobFileEdit(other, service, now).file;
        return Stream.concat(file.keySet().stream(), changed.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(file.get(key), changed.get(key)))
                .collect(Collectors.joining(", "));
    }

    private static String text(FileProblem problem) {
        return problem.field() + ": " + problem.message();
    }

    private JobSpec read(Tree.Entries tree, JobFile.Defaults defaults, List<FileProblem> problems) {
        return service
                ? ServiceFile.template(tree, defaults, problems)
                : JobFile.read(tree, defaults, problems).spec();
    }

    private Tree.Entries tree() {
        return (Tree.Entries) Trees.of(file);
    }

    private static Tree.Entries tree(String text) {
        try {
            if (!(Trees.read(text, Format.JSON) instanceof Tree.Entries entries)) {
                throw new IllegalArgumentException("expected a JSON object, or no output");
            }
            for (String key : List.of("schedule", "job")) {
                if (entries.get(key).isPresent()) {
                    throw new IllegalArgumentException(
                            "expected only the keys of one job, found " + key);
                }
            }
            return entries;
        } catch (MalformedException malformed) {
            throw new IllegalArgumentException(malformed.problem().message(), malformed);
        }
    }

    /// {@return `original` with what has changed from `shown` to `printed`}
    static @Nullable Object merged(
            @Nullable Object original, @Nullable Object shown, @Nullable Object printed) {
        if (Objects.equals(shown, printed)) {
            return original;
        }
        if (original instanceof SortedMap<?, ?> a
                && shown instanceof Map<?, ?> b
                && printed instanceof Map<?, ?> c) {
            var all = new TreeMap<Object, Object>(a);
            Stream.concat(b.keySet().stream(), c.keySet().stream())
                    .forEach(key ->
                            all.compute(key, (_, _) -> merged(a.get(key), b.get(key), c.get(key))));
            return all;
        }
        return original instanceof Record record
                        && !original.equals(shown)
                        && record.getClass().isInstance(shown)
                        && record.getClass().isInstance(printed)
                ? mergedRecord(record, shown, printed)
                : printed;
    }

    private static Object mergedRecord(
            Record original, @Nullable Object shown, @Nullable Object printed) {
        RecordComponent[] components = original.getClass().getRecordComponents();
        var types = new Class<?>[components.length];
        @Nullable Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < components.length; i++) {
                Method get = components[i].getAccessor();
                types[i] = components[i].getType();
                values[i] = merged(get.invoke(original), get.invoke(shown), get.invoke(printed));
            }
            return original.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException failed) {
            throw failed.getCause() instanceof IllegalArgumentException invalid
                    ? invalid
                    : new IllegalStateException(failed);
        }
    }
}
