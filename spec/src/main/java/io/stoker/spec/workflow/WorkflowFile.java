package io.stoker.spec.workflow;

import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.JobSpec;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.document.Tree;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.jobfile.ScheduleFields;
import io.stoker.spec.jobfile.ServiceFile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Reads files with several jobs that wait for each other by name:
///
/// ```
/// name: nightly
/// jobs:
///   prep:  {run: ./prep.sh}
///   train: {needs: [prep], gpus: 8, run: ./train.sh}
///   eval:  {needs: {train: afterany}, run: ./eval.sh}
/// ```
///
/// `jobs` may also be a list of jobs with a `name` each. Everything else in a job is as in a file
/// of its own, also `kind: Service`; `dependencies` are jobs outside the workflow. For other keys
/// at the top, see [SharedKeys].
public final class WorkflowFile {

    private static final Map<String, Kind> KINDS = kinds();

    private WorkflowFile() {}

    /// What a file says.
    public sealed interface Result {}

    /// A workflow that may be submitted.
    ///
    /// @param schedule when it recurs; empty if it runs once
    public record Accepted(Workflow workflow, Optional<ScheduleSpec> schedule) implements Result {}

    /// Everything that is wrong; never empty.
    public record Refused(List<FileProblem> problems) implements Result {
        public Refused {
            problems = List.copyOf(problems);
        }
    }

    /// {@return whether the file holds a workflow rather than one job}
    public static boolean isWorkflow(Tree tree) {
        return tree instanceof Tree.Entries map
                && map.values().stream().anyMatch(entry -> entry.key().equals("jobs"));
    }

    /// {@return the workflow, or what is wrong with the file}
    public static Result parse(Tree tree, JobFile.Defaults defaults) {
        List<FileProblem> problems = new ArrayList<>();
        if (!(tree instanceof Tree.Entries file)) {
            Fields.ofFile(tree, problems);
            return new Refused(problems);
        }
        if (file.get("jobs").isEmpty()) {
            Fields keys = Fields.ofFile(file, problems);
            if (!keys.has("jobs")) {
                keys.wrong("jobs", "expected a map of jobs by name, or a list of jobs");
            }
            // No step would show the mistakes in the other keys.
            JobFile.read(keys, defaults);
            return new Refused(problems);
        }
        Fields top = Fields.ofFile(SharedKeys.withServiceNames(SharedKeys.inSteps(file)), problems);
        SharedKeys.OF_ONE_STEP.stream()
                .filter(key -> file.get(key).isPresent())
                .filter(top::has)
                .forEach(key ->
                        top.wrong(
                                key,
                                "expected in one step, found for the whole workflow; move it to that step"));
        top.has("schedule");
        Optional<Accepted> accepted =
                new Reader(top, defaults)
                        .read(problems)
                        .map(workflow ->
                                new Accepted(
                                        workflow, ScheduleFields.read(top, workflow, defaults)));
        return problems.isEmpty() && accepted.isPresent()
                ? accepted.get()
                : new Refused(SharedKeys.atTop(file, problems));
    }

    /// One job as it stands in the file.
    private record Named(
            String name,
            Fields fields,
            JobSpec job,
            Map<String, Kind> needs,
            Optional<ServiceSpec> service) {}

    private record Reader(Fields top, JobFile.Defaults defaults) {

        Optional<Workflow> read(List<FileProblem> problems) {
            top.text("apiVersion")
                    .filter(version -> !version.equals("stoker/v1"))
                    .ifPresent(version ->
                            top.wrong("apiVersion", "expected stoker/v1, found " + version));
            top.text("kind")
                    .filter(kind -> !kind.equalsIgnoreCase("workflow"))
                    .ifPresent(kind ->
                            top.wrong(
                                    "kind",
                                    "expected Workflow in a file with jobs, found " + kind));
            Optional<String> name = top.text("name");
            if (name.isEmpty()) {
                top.missing("name", "expected the workflow's name");
            }
            Map<String, Named> jobs = jobs(name.orElse("workflow"));
            top.finish();
            if (!problems.isEmpty()) {
                return Optional.empty();
            }
            jobs.values().forEach(job -> needInputs(job, jobs));
            List<Named> ordered = ordered(jobs);
            if (!problems.isEmpty()) {
                return Optional.empty();
            }
            List<String> places = ordered.stream().map(Named::name).toList();
            return top.made(
                    "jobs",
                    Optional.empty(),
                    () -> Optional.of(workflow(name.orElse("workflow"), ordered, places)));
        }

        /// A step needs the steps that its `inputs` name.
        private static void needInputs(Named job, Map<String, Named> jobs) {
            StepInputs.of(job.name(), job.job(), jobs.keySet())
                    .forEach((key, name) -> {
                        Named source = Objects.requireNonNull(jobs.get(name));
                        Kind kind = job.needs().computeIfAbsent(name, _ -> Kind.AFTEROK);
                        if (kind == Kind.AFTER || source.service().isPresent()) {
                            job.fields()
                                    .wrong(
                                            "inputs",
                                            "%s: expected a job whose end it waits for, found %s"
                                                    .formatted(key, name));
                        } else if (job.service().isPresent()
                                && source.job().array().isPresent()
                                && kind != Kind.BEST) {
                            job.fields()
                                    .wrong(
                                            "inputs",
                                            "%s: a service takes one task's result, found the array %s; give it `search`, and write `needs: {%2$s: best}`"
                                                    .formatted(key, name));
                        } else if (job.job().dependencies().any()) {
                            job.fields()
                                    .wrong(
                                            "inputs",
                                            "%s: a step cannot be combined with ? in dependencies"
                                                    .formatted(key));
                        }
                    });
        }

        private static Workflow workflow(String name, List<Named> ordered, List<String> places) {
            List<Workflow.Step> steps = new ArrayList<>();
            Set<String> all = Set.copyOf(places);
            for (Named one : ordered) {
                List<Workflow.Need> needs = new ArrayList<>();
                one.needs()
                        .forEach((other, kind) ->
                                needs.add(
                                        new Workflow.Need(
                                                kind,
                                                places.indexOf(other),
                                                0,
                                                kind != Kind.AFTER)));
                List<String> passing =
                        needs.stream()
                                .filter(Workflow.Need::passes)
                                .map(need -> places.get(need.step()))
                                .toList();
                JobSpec job =
                        StepInputs.bound(
                                one.job(), StepInputs.of(one.name(), one.job(), all), passing);
                steps.add(new Workflow.Step(job, needs, one.service()));
            }
            return new Workflow(name, steps);
        }

        private Map<String, Named> jobs(String workflow) {
            Map<String, Named> jobs = new LinkedHashMap<>();
            Optional<Tree> tree = top.tree("jobs");
            int count =
                    switch (tree.orElse(null)) {
                        case Tree.Items items -> items.values().size();
                        case Tree.Entries map -> map.values().size();
                        case null, default -> 0;
                    };
            if (count > Workflow.MAX_STEPS) {
                top.wrong(
                        "jobs", "expected 1 to %d, found %d".formatted(Workflow.MAX_STEPS, count));
                return jobs;
            }
            if (tree.isPresent() && tree.get() instanceof Tree.Items) {
                for (Fields fields : top.maps("jobs")) {
                    Optional<String> name = fields.text("name");
                    if (name.isEmpty()) {
                        fields.missing("name", "expected a name that other jobs can use in needs");
                    } else {
                        add(jobs, name.get(), fields, workflow);
                    }
                }
            } else if (tree.isPresent() && tree.get() instanceof Tree.Entries map) {
                Fields all = top.map("jobs").orElse(top);
                for (Tree.Entry entry : map.values()) {
                    if (!all.has(entry.key())) {
                        all.missing(
                                entry.key(), "expected a job such as {run: ./a.sh}, found nothing");
                    }
                    all.map(entry.key()).ifPresent(one -> add(jobs, entry.key(), one, workflow));
                }
            } else {
                top.wrong("jobs", "expected a map of jobs by name, or a list of jobs");
                return jobs;
            }
            if (count == 0) {
                top.missing("jobs", "expected at least one job");
            }
            return jobs;
        }

        private void add(Map<String, Named> jobs, String name, Fields fields, String workflow) {
            Map<String, Kind> needs = needs(fields);
            Optional<ServiceSpec> service =
                    fields.text("kind")
                            .filter(ServiceFile.KIND::equals)
                            .map(_ -> ServiceFile.read(fields, defaults));
            JobFile.Accepted file =
                    service.map(one -> new JobFile.Accepted(one.template().job(), Optional.empty()))
                            .orElseGet(() -> JobFile.read(fields, defaults));
            if (file.schedule().isPresent()) {
                fields.wrong("schedule", "expected at the top of the file, found in a step");
            }
            // A service's name is part of URLs, so it may differ from its step's.
            if (service.isEmpty() && fields.has("name") && !file.spec().name().equals(name)) {
                fields.wrong(
                        "name",
                        "expected %s as its key, found %s".formatted(name, file.spec().name()));
            }
            DependencyRules outside = file.spec().dependencies();
            if (outside.any() && !needs.isEmpty()) {
                fields.wrong(
                        "dependencies",
                        "? cannot be combined with needs, which must all hold; found "
                                + outside.text());
            }
            JobSpec job =
                    fields.made(
                            "labels",
                            file.spec(),
                            () -> {
                                var labels = new TreeMap<>(file.spec().labels());
                                labels.put(Workflow.LABEL, workflow);
                                return file.spec().withLabels(labels);
                            });
            job = fields.made("name", job, named(job, name));
            if (jobs.put(name, new Named(name, fields, job, needs, service)) != null) {
                fields.wrong("name", "expected a unique name, found %s again".formatted(name));
            }
        }

        private static Supplier<JobSpec> named(JobSpec job, String name) {
            return () -> job.toBuilder().name(name).build();
        }

        private static Map<String, Kind> needs(Fields fields) {
            Map<String, Kind> needs = new LinkedHashMap<>();
            Optional<Tree> tree = fields.tree("needs");
            if (tree.isPresent() && tree.get() instanceof Tree.Entries) {
                fields.textMap("needs")
                        .forEach((job, word) -> {
                            Kind kind = KINDS.get(word);
                            if (kind == null) {
                                fields.wrong(
                                        "needs",
                                        "expected one of %s for %s, found %s"
                                                .formatted(
                                                        String.join(", ", KINDS.keySet()),
                                                        job,
                                                        word.isEmpty() ? "nothing" : word));
                            } else {
                                needs.put(job, kind);
                            }
                        });
            } else if (tree.isPresent()) {
                fields.texts("needs")
                        .orElse(List.of())
                        .forEach(job -> needs.put(job, Kind.AFTEROK));
            }
            return needs;
        }

        /// {@return the jobs, each behind those it needs, otherwise as in the file}
        private List<Named> ordered(Map<String, Named> jobs) {
            Map<String, Named> done = new LinkedHashMap<>();
            for (Named job : jobs.values()) {
                visit(job, jobs, done, new LinkedHashSet<>());
            }
            return List.copyOf(done.values());
        }

        /// @param path jobs from the first one asked for to the one that needs this one
        private void visit(
                Named job, Map<String, Named> jobs, Map<String, Named> done, Set<String> path) {
            if (done.containsKey(job.name())) {
                return;
            }
            path.add(job.name());
            for (String other : job.needs().keySet()) {
                Named needed = jobs.get(other);
                if (needed == null) {
                    job.fields()
                            .wrong(
                                    "needs",
                                    "expected jobs of this workflow, found %s%s"
                                            .formatted(
                                                    other,
                                                    Suggestions.nearest(other, jobs.keySet())
                                                            .map(name ->
                                                                    "; did you mean " + name + "?")
                                                            .orElse("")));
                } else if (path.contains(other)) {
                    List<String> circle = new ArrayList<>(path);
                    circle = circle.subList(circle.indexOf(other), circle.size());
                    job.fields()
                            .wrong(
                                    "needs",
                                    "the dependencies form a cycle: %s -> %s"
                                            .formatted(String.join(" -> ", circle), other));
                    done.putIfAbsent(other, needed);
                } else {
                    visit(needed, jobs, done, path);
                }
            }
            path.remove(job.name());
            done.putIfAbsent(job.name(), job);
        }
    }

    private static Map<String, Kind> kinds() {
        Map<String, Kind> kinds = new LinkedHashMap<>();
        for (Kind kind : Kind.values()) {
            if (kind != Kind.SINGLETON) {
                kinds.put(kind.name().toLowerCase(java.util.Locale.ROOT), kind);
            }
        }
        return kinds;
    }
}
