package io.stoker.server.admit;

import io.stoker.model.JobSpec;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.image.JobImage;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Json;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Request;
import io.stoker.server.port.Controller;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.jobfile.ServiceFile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// What `-o yaml` or `-o json` has printed of a job, service or schedule, as a submission. It means
/// the stored object, changed where the file differs from it, so nothing is lost that is not
/// printed. Where there is no such object, the file changes one that has only defaults.
///
/// @param shape prints the job of a service or schedule
public record PrintedFile(
        Tree.Entries file,
        Request request,
        Controller controller,
        Function<JobSpec, Record> shape) {
    private static final String SPEC = "spec";
    private static final List<String> NO_INPUT =
            List.of(
                    "apiVersion",
                    "kind",
                    "status",
                    "warnings",
                    "dryRun",
                    "replaced",
                    "cost",
                    "cluster");

    public static boolean isJob(Tree body) {
        return at(body, SPEC, "workload", "type").isPresent();
    }

    public static boolean isService(Tree body) {
        return ServiceFile.isService(body) && at(body, SPEC, "job").isPresent();
    }

    public static boolean isSchedule(Tree body) {
        return text(body, "kind").equals("Schedule") && at(body, SPEC, "job").isPresent();
    }

    private static Optional<Tree> at(Tree tree, String... path) {
        Optional<Tree> found = Optional.of(tree);
        for (String key : path) {
            found =
                    found.flatMap(one ->
                            one instanceof Tree.Entries map ? map.get(key) : Optional.empty());
        }
        return found;
    }

    private static String text(Tree tree, String... path) {
        return at(tree, path).orElse(null) instanceof Tree.Scalar value
                        && !ChangedKeys.isNull(value)
                ? value.text()
                : "";
    }

    private PrintedKeys keys(String... path) {
        return new PrintedKeys(at(file, path).orElse(Trees.of(Map.of())));
    }

    /// {@return the job again, as `from` repeats it}
    public JobSpec job(RepeatedJob repeated) {
        PrintedKeys keys = keys(SPEC).putAll(others()).putAll(metadata()).job();
        String id = text(file, "metadata", "id");
        // Another cluster has another job with this number.
        JobImage earlier =
                Optional.of(id)
                        .filter(number -> number.matches("\\d{1,18}"))
                        .flatMap(number -> controller.views().anyJob(Long.parseLong(number)))
                        .filter(job ->
                                text(file, "metadata", "creationTimestamp")
                                                .equals(Json.time(job.submittedAt()))
                                        && job.spec().user().equals(keys.text("user")))
                        .orElse(null);
        if (earlier != null) {
            return repeated.of(earlier, changes(keys, earlier.spec(), true), request);
        }
        JobSpec usual =
                Bodies.file(blank(keys).tree(), request, controller.now(), controller.views())
                        .spec();
        JobSpec job = RepeatedJob.plain(edited(usual, changes(keys, usual, true), false));
        if (at(file, SPEC, "inputs").orElse(null) instanceof Tree.Items inputs
                && !inputs.values().isEmpty()
                && job.inputs().isEmpty()) {
            throw refused(
                    "spec.inputs: this cluster does not have the printed job; name the jobs whose results it reads, as in --dependency afterok:12");
        }
        return job;
    }

    /// @param shown prints a service's `spec`
    public ServiceSpec service(Function<ServiceSpec, Record> shown) {
        String name = text(file, "metadata", "name");
        PrintedKeys job = keys(SPEC, "job");
        Function<PrintedKeys, ServiceSpec> read =
                keys ->
                        Bodies.service(
                                keys.putAll(blank(job))
                                        .put("kind", Trees.of(ServiceFile.KIND))
                                        .put("name", Trees.of(name))
                                        .tree(),
                                request,
                                Callers.submitter(request),
                                controller.now(),
                                controller.views());
        ServiceSpec stored =
                controller
                        .views()
                        .service(name)
                        .map(Service::spec)
                        .filter(spec -> spec.template().job().user().equals(job.text("user")))
                        .orElseGet(() -> read.apply(new PrintedKeys(Trees.of(Map.of()))));
        PrintedKeys rest = keys(SPEC).drop("job").service(name);
        var own = new PrintedKeys(Trees.of(Map.of()));
        for (String key :
                List.of(
                        "replicas",
                        "readiness",
                        "liveness",
                        "route",
                        "rollout",
                        "drain",
                        "spread")) {
            rest.take(key).ifPresent(value -> own.put(key, value));
        }
        ServiceSpec before = read.apply(printed(shown.apply(stored)).drop("job").service(name));
        var spec =
                (ServiceSpec)
                        Objects.requireNonNull(JobFileEdit.merged(stored, before, read.apply(own)));
        JobSpec template =
                template(ReservedNames.ofTemplate(spec.template().job(), _ -> {}), job, rest, true);
        return spec.withTemplate(spec.template().withJob(template));
    }

    /// @param shownSteps prints the steps of a workflow
    public ScheduleSpec schedule(Function<Workflow, Object> shownSteps) {
        String name = text(file, "metadata", "name");
        PrintedKeys job = keys(SPEC, "job");
        PrintedKeys rest = keys(SPEC).drop("job");
        PrintedKeys rule = blank(job).put("name", Trees.of(name));
        for (String key : List.of("cron", "zone", "overlap", "paused")) {
            rest.take(key).ifPresent(value -> rule.put("schedule." + key, value));
        }
        ScheduleSpec written =
                Bodies.file(
                                rule.put("schedule", Trees.of(Map.of())).tree(),
                                request,
                                controller.now(),
                                controller.views())
                        .schedule()
                        .orElseThrow();
        ScheduleSpec stored =
                controller.views().schedules().stream()
                        .map(ScheduleImage::spec)
                        .filter(one ->
                                one.name().equals(name)
                                        && one.job().user().equals(job.text("user")))
                        .findFirst()
                        .orElse(written);
        stored =
                stored.withJobs(
                        stored.jobs().stream()
                                .map(one -> ReservedNames.ofJob(one, _ -> {}))
                                .toList());
        Optional<Object> steps = rest.take("steps").map(PrintedKeys::plain);
        Optional<Object> known =
                stored.workflow().map(one -> PrintedKeys.plain(tree(shownSteps.apply(one))));
        JobSpec first = template(stored.job(), job, rest, false);
        if (steps.isPresent() && (!steps.equals(known) || !first.equals(stored.job()))) {
            throw refused(
                    "spec.steps: the jobs of a workflow are not printed whole; submit the workflow's own file");
        }
        return new ScheduleSpec(
                name,
                written.cron(),
                written.overlap(),
                written.paused(),
                first,
                stored.workflow().filter(_ -> steps.isPresent()));
    }

    /// @param options keys of a job beside `job`, where the options of `stoker submit` put them
    private JobSpec template(
            JobSpec stored, PrintedKeys job, PrintedKeys options, boolean service) {
        JobSpec changed = edited(stored, changes(job.job(), stored, false), service);
        return edited(
                changed, options.putAll(others()).putAll(metadata().drop("name")).tree(), service);
    }

    private JobSpec edited(JobSpec base, Tree.Entries changes, boolean service) {
        if (changes.values().isEmpty()) {
            return base;
        }
        if (changes.get("privateEnv").orElse(null) instanceof Tree.Items names) {
            for (Tree one : names.values()) {
                String name = text(one);
                if (!base.privateVariables().names().contains(name)
                        && !base.environment().containsKey(name)
                        && at(changes, "env", name).isEmpty()) {
                    throw refused(
                            "privateEnv: the value of %.100s is not printed, and this cluster does not have it; pass it again with -e"
                                    .formatted(name));
                }
            }
        }
        return RepeatedJob.edited(base, new ChangedKeys(changes, "from"), service, defaults());
    }

    private Tree.Entries changes(PrintedKeys keys, JobSpec stored, boolean named) {
        PrintedKeys before = printed(shape.apply(stored)).job();
        if (named) {
            before.drop("labels")
                    .put("name", Trees.of(stored.name()))
                    .put("labels", Trees.of(stored.labels()));
        }
        PrintedKeys changed = keys.changedFrom(before);
        // With other GPUs, `from` would take the queue's defaults in place of what the file says.
        if (changed.tree().get("gpus").isPresent()) {
            for (String key : List.of("cpus", "memory")) {
                keys.tree().get(key).ifPresent(value -> changed.put(key, value));
            }
        }
        Tree.Entries changes = changed.tree();
        if (changes.get("roles").isPresent()
                && stored.privateVariables().names().stream().anyMatch(RolePrograms::isOfRole)) {
            throw refused(
                    "roles: their private variables are not printed; change them in the job's own file");
        }
        if (changes.get("privateEnv").orElse(null) instanceof Tree.Items kept) {
            for (String name : stored.privateVariables().ofWorkers().names()) {
                if (kept.values().stream().noneMatch(one -> PrintedKeys.plain(one).equals(name))
                        && at(changes, "env", name).isEmpty()) {
                    changes =
                            changes.with(
                                    List.of("env", name),
                                    new Tree.Scalar(Tree.Kind.NOTHING, "null", kept.mark()));
                }
            }
        }
        return changes;
    }

    /// {@return the keys at the top that are not printed; they are refused, or change the job}
    private PrintedKeys others() {
        String version = text(file, "apiVersion");
        if (!version.isEmpty() && !version.equals("stoker/v1")) {
            throw refused("apiVersion: expected stoker/v1, found %.40s".formatted(version));
        }
        return keys().drop(NO_INPUT.toArray(String[]::new)).drop(SPEC, "metadata");
    }

    private PrintedKeys metadata() {
        return keys("metadata").drop("id", "task", "creationTimestamp", "resourceVersion");
    }

    /// {@return the least job file of the same user}
    private PrintedKeys blank(PrintedKeys job) {
        String user = job.text("user").isEmpty() ? Callers.submitter(request) : job.text("user");
        return new PrintedKeys(Trees.of(Map.of("run", List.of("true"), "user", user)));
    }

    private JobFile.Defaults defaults() {
        return Bodies.defaults(request, controller.now(), controller.views());
    }

    private static PrintedKeys printed(Record spec) {
        return new PrintedKeys(tree(spec));
    }

    private static Tree tree(Object shown) {
        try {
            return Trees.read(new String(Json.bytes(shown), StandardCharsets.UTF_8), Format.JSON);
        } catch (MalformedException tooLarge) {
            throw new ProblemException(Problem.ofFields(List.of(tooLarge.problem())));
        }
    }

    private static ProblemException refused(String why) {
        return new ProblemException(Problem.of(ProblemCode.INVALID_FIELD, why));
    }
}
