package io.stoker.spec.jobfile;

import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.OutputRules;
import io.stoker.model.PrivateVariables;
import io.stoker.model.TimeRules;
import io.stoker.model.WaitFor;
import io.stoker.model.Workload;
import io.stoker.model.access.UserSecret;
import io.stoker.model.capacity.Realm;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.policy.PriorityClass;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.spec.document.BareNumbers;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.PathFields;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.SubmitterClock;
import io.stoker.spec.document.Tree;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Makes a [JobSpec] of a job file's tree. Both depths are read: flat keys, and the same keys below
/// `spec` with `apiVersion`, `kind: Job` and `metadata` around them.
final class JobDecoder {

    private static final Map<String, JobKind> KINDS = kinds();
    private static final Map<String, Realm> REALMS = realms();

    /// A file of the node, in the folder of the job's user.

    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    private JobDecoder() {}

    static JobFile.Accepted decode(
            Tree tree, JobFile.Defaults defaults, List<FileProblem> problems) {
        return decode(Fields.ofFile(tree, problems), defaults);
    }

    /// {@return the job that a map describes; its problems are the map's}
    static JobFile.Accepted decode(Fields top, JobFile.Defaults defaults) {
        return decode(top, top.map("spec"), defaults);
    }

    /// @param spec the map below `spec`, for a caller that has read keys of its own from it
    static JobFile.Accepted decode(Fields top, Optional<Fields> spec, JobFile.Defaults defaults) {
        Fields fields = spec.orElse(top);
        JobSpec job = JobSpec.named("job").withUser(defaults.user());
        job = envelope(top, spec.isPresent(), job);
        job = defaults.queued(fields, identity(fields, job));
        ResourceFields resources =
                new ResourceFields(
                        defaults.gpuTypes(),
                        new ClusterGpus(defaults.gpus()),
                        new SiteGpuNames(defaults.nodes()));
        job = job.withWorker(resources.read(fields));
        var roles = new RoleFields(fields);
        job = roles.withRoles(resources, gang(fields, job));
        job = job.withWorkload(roles.workloadOfJob());
        Optional<Fields> retries = RetryFields.detailed(fields);
        Optional<WorkerRetryFields> perWorker = retries.flatMap(WorkerRetryFields::read);
        job = SharingFields.read(fields, job, perWorker).withTime(time(fields, defaults.clock()));
        job = RetryFields.read(fields, retries, job);
        job =
                MapFields.read(
                        fields,
                        LaunchFields.read(fields, rules(fields, defaults, job)),
                        perWorker.isPresent());
        job = resources.site.apply(job, resources.written());
        job = ResultFields.read(fields, LogFields.read(fields, job));
        job = perWorker.isPresent() ? perWorker.get().applyTo(job) : job;
        boolean service = top.text("kind").equals(Optional.of(ServiceFile.KIND));
        job = roles.finish(NodeUseFields.read(fields, job, service), service);
        ExecLimits.check(fields, job);
        // The controller has replaced the key where it works.
        if (top.has("from")) {
            top.wrong("from", "works only at the top of a single job's file; write the keys out");
        }
        notYet(fields);
        Optional<ScheduleSpec> schedule = ScheduleFields.read(fields, job, defaults.clock());
        boolean named =
                fields.has("name") || top.map("metadata").filter(m -> m.has("name")).isPresent();
        if (schedule.isPresent() && !named) {
            fields.missing("name", "expected a name for the schedule");
        }
        if (spec.isPresent()) {
            fields.finish();
        }
        top.finish();
        return new JobFile.Accepted(job, schedule);
    }

    private static JobSpec envelope(Fields top, boolean longForm, JobSpec job) {
        top.text("apiVersion")
                .ifPresent(version -> {
                    if (!version.equals("stoker/v1")) {
                        top.wrong("apiVersion", "expected stoker/v1, found " + version);
                    }
                });
        JobSpec result = job;
        Optional<Fields> metadata = top.map("metadata");
        if (metadata.isPresent()) {
            Fields meta = metadata.get();
            result = named(meta, result);
            result = labelled(meta, result);
            meta.finish();
        }
        if (longForm) {
            top.text("kind")
                    .ifPresent(kind -> {
                        if (!kind.equals("Job") && !kind.equals(ServiceFile.KIND)) {
                            top.wrong("kind", "expected Job in a file with spec, found " + kind);
                        }
                    });
        }
        return result;
    }

    private static JobSpec named(Fields fields, JobSpec job) {
        Optional<String> name = fields.text("name");
        return name.isEmpty() ? job : fields.made("name", job, () -> renamed(job, name.get()));
    }

    /// {@return the same job under another name}
    static JobSpec renamed(JobSpec job, String name) {
        return job.toBuilder().name(name).build();
    }

    private static JobSpec labelled(Fields fields, JobSpec job) {
        SortedMap<String, String> labels = new TreeMap<>(job.labels());
        SortedMap<String, String> more = fields.textMap("labels");

        more.forEach((key, value) ->
                fields.made(
                        "labels",
                        0,
                        () -> {
                            JobSpec.requireText("label", key, 128);
                            if (!value.isEmpty()) {
                                JobSpec.requireText("label", value, 256);
                            }
                            return 0;
                        }));
        labels.putAll(more);
        return more.isEmpty() ? job : job.withLabels(labels);
    }

    private static JobSpec identity(Fields fields, JobSpec start) {
        JobSpec job =
                InteractiveKeys.read(
                        fields,
                        RightSizeField.read(fields, labelled(fields, named(fields, start))));
        if (!fields.text("kind").equals(Optional.of("Job"))) {
            job = job.withKind(fields.choice("kind", KINDS).orElse(JobKind.BATCH));
        }
        job = job.withRealm(fields.choice("realm", REALMS).orElse(Realm.REAL));
        Optional<String> queue = fields.text("queue");
        if (queue.isPresent()) {
            JobSpec before = job;
            job = fields.made("queue", job, () -> before.withQueue(queue.get()));
        }
        Optional<String> user = fields.text("user");
        if (user.isPresent()) {
            JobSpec before = job;
            job = fields.made("user", job, () -> before.withUser(user.get()));
        }
        Optional<String> taskId = fields.text("task_id");
        if (taskId.isPresent()) {
            JobSpec before = job;
            job = fields.made("task_id", job, () -> before.withExternalId(taskId.get()));
        }
        return job.withPriority(priority(fields, "priority"))
                .withHeld(fields.truth("held").orElse(false));
    }

    /// {@return the priority under the name: a class word or a whole number, normal when it is
    /// absent}
    static int priority(Fields fields, String name) {
        OptionalLong value =
                fields.quantity(
                        name,
                        String.join(", ", PriorityClass.words())
                                + " or a number from -1000000 to 1000000",
                        text ->
                                Quantities.number(text).isPresent()
                                        ? Quantities.whole(text, -1_000_000, 1_000_000)
                                        : Quantities.priorityClass(text));
        return (int) value.orElse(JobSpec.NORMAL_PRIORITY);
    }

    private static JobSpec gang(Fields fields, JobSpec job) {
        OptionalLong workers = fields.whole("workers", 1, JobSpec.MAX_WORKERS);
        OptionalLong nodes = fields.whole("nodes", 1, JobSpec.MAX_WORKERS);
        if (workers.isPresent() && nodes.isPresent() && workers.getAsLong() != nodes.getAsLong()) {
            fields.wrong(
                    "nodes",
                    "%d contradicts workers: %d; they mean the same, give one of them"
                            .formatted(nodes.getAsLong(), workers.getAsLong()));
        }
        return job.withWorkers((int) workers.orElse(nodes.orElse(1)));
    }

    static Workload workload(Fields fields) {
        boolean both = fields.has("run") && fields.has("workload");
        if (both) {
            fields.wrong("workload", "contradicts run; give one of them");
        }
        Optional<Workload> run = run(fields);
        if (run.isPresent()) {
            return run.get();
        }
        Optional<Tree> workload = fields.tree("workload");
        if (workload.isPresent()) {
            return builtin(fields, workload.get());
        }
        if (!both) {
            fields.missing(
                    "run",
                    "expected what the job runs: `run: [program, argument]`, `run: \"shell text\"` or `workload: {executor: sleep}`");
        }
        return Workload.sleep(0);
    }

    static Optional<Workload> run(Fields fields) {
        Optional<Tree> run = fields.tree("run");
        List<String> arguments = fields.texts("args").orElse(List.of());
        if (!arguments.isEmpty() && run.filter(Tree.Scalar.class::isInstance).isEmpty()) {
            fields.wrong(
                    "args", "needs run as a text; if run is a list, append the arguments to it");
        }
        return run.map(tree -> run(fields, tree, arguments));
    }

    private static Workload run(Fields fields, Tree run, List<String> arguments) {
        if (run instanceof Tree.Scalar scalar) {
            withoutNul(fields, "run", scalar.text());
            arguments.forEach(word -> withoutNul(fields, "args", word));
            return fields.made(
                    "run", Workload.sleep(0), () -> new Workload.Script(scalar.text(), arguments));
        }
        List<String> argv = fields.texts("run").orElse(List.of());
        argv.forEach(word -> withoutNul(fields, "run", word));
        return fields.made("run", Workload.sleep(0), () -> new Workload.Exec(argv));
    }

    private static Workload builtin(Fields fields, Tree workload) {
        if (workload instanceof Tree.Scalar name) {
            return executor(fields, "workload", name.text(), new TreeMap<>());
        }
        Optional<Fields> inner = fields.map("workload");
        if (inner.isEmpty()) {
            return Workload.sleep(0);
        }
        SortedMap<String, String> parameters = new TreeMap<>(inner.get().textMap("parameters"));
        Optional<String> executor = inner.get().text("executor");
        if (executor.isEmpty()) {
            inner.get()
                    .missing(
                            "executor",
                            "expected a name such as sleep, compute, matrix, fault, torch_cnn or ddp");
        }
        if (workload instanceof Tree.Entries entries) {
            for (Tree.Entry entry : entries.values()) {
                if (!entry.key().equals("executor") && !entry.key().equals("parameters")) {
                    inner.get()
                            .text(entry.key())
                            .ifPresent(value -> parameters.put(entry.key(), value));
                }
            }
        }
        inner.get().finish();
        return executor(inner.get(), "executor", executor.orElse("sleep"), parameters);
    }

    /// {@return the built-in workload, its `duration` also as `duration_ms`}
    static Workload executor(
            Fields fields, String field, String name, SortedMap<String, String> parameters) {
        String duration = parameters.get("duration");
        if (duration != null && !parameters.containsKey("duration_ms")) {
            OptionalLong millis = Quantities.durationMillis(duration);
            if (millis.isEmpty()) {
                fields.wrong(
                        "duration",
                        "expected seconds or a duration such as 90s, found " + duration);
            }
            parameters.remove("duration");
            parameters.put("duration_ms", Long.toString(millis.orElse(0)));
        }
        return fields.made(
                field,
                Workload.sleep(0),
                () -> new Workload.Builtin(JobSpec.requireText("executor", name, 64), parameters));
    }

    static void withoutNul(Fields fields, String field, String text) {
        if (text.indexOf('\0') >= 0) {
            fields.wrong(
                    field,
                    "expected text without NUL characters, found one at position "
                            + (text.indexOf('\0') + 1));
        }
    }

    static SortedMap<String, String> variables(Fields fields) {
        SortedMap<String, String> environment = fields.textMap("env");
        environment.forEach((name, value) -> {
            if (!VARIABLE.matcher(name).matches()) {
                fields.wrong("env", "expected names of letters, digits and _, found " + name);
            }
            withoutNul(fields, "env", value);
        });
        return environment;
    }

    /// {@return the stored names of the variables in `privateEnv`, which may be those of roles}
    private static List<String> privateNames(Fields fields, Set<String> own, JobSpec start) {
        var named = new TreeSet<>(fields.texts("privateEnv").orElse(List.of()));
        List<String> hidden =
                Stream.concat(
                                own.stream(),
                                start.environment().keySet().stream()
                                        .filter(RolePrograms::isOfRole))
                        .filter(name -> named.contains(RolePrograms.plainName(name)))
                        .toList();
        hidden.stream().map(RolePrograms::plainName).toList().forEach(named::remove);
        if (!named.isEmpty()) {
            // The entry may be a value, so it is not quoted.
            fields.wrong(
                    "privateEnv",
                    "expected names of variables in env such as [DATABASE], found one that env lacks");
        }
        return hidden;
    }

    private static JobSpec rules(Fields fields, JobFile.Defaults defaults, JobSpec start) {
        SortedMap<String, String> environment = variables(fields);
        List<String> hidden = privateNames(fields, environment.keySet(), start);
        fields.textMap("secrets")
                .forEach((name, secret) -> {
                    if (!VARIABLE.matcher(name).matches()
                            || !UserSecret.NAME.matcher(secret).matches()) {
                        fields.wrong(
                                "secrets",
                                "expected names of variables and of secrets such as {HF_TOKEN: hf}, not their values");
                    }
                    environment.put(JobSpec.SECRET + name, secret);
                });
        environment.putAll(start.environment());
        JobSpec job =
                ArrayFields.read(
                        fields,
                        start.withEnvironment(environment)
                                .withPrivateVariables(PrivateVariables.named(hidden)));
        job = job.withDependencies(DependencyFields.read(fields, defaults.jobNamed()));
        if (job.realm() == Realm.REAL) {
            job = job.withInputs(job.dependencies().endedJobs());
        }
        Optional<String> reservation = fields.text("reservation");
        if (reservation.isPresent()) {
            JobSpec before = job;
            job = fields.made("reservation", job, () -> before.withReservation(reservation.get()));
        }
        job = SelectorField.read(fields, job, "");
        job = NotifyField.read(fields, job);
        job = job.withOutput(output(fields));
        Optional<String> workdir = PathFields.path(fields, "workdir");
        if (workdir.isPresent()) {
            JobSpec before = job;
            job =
                    fields.made(
                            "workdir",
                            job,
                            () ->
                                    before.withWorkingDirectory(
                                            JobSpec.requireText("workdir", workdir.get(), 4096)));
        }
        return UploadKey.read(fields, job);
    }

    private static OutputRules output(Fields fields) {
        if (fields.tree("output").filter(Tree.Entries.class::isInstance).isEmpty()) {
            String file = PathFields.path(fields, "output", PathFields.IN_OUTPUT).orElse("");
            return fields.made("output", OutputRules.NONE, () -> new OutputRules(file, false));
        }
        Fields inner = fields.map("output").orElseThrow();
        Optional<String> file = PathFields.path(inner, "file", PathFields.IN_OUTPUT);
        if (file.isEmpty()) {
            inner.missing("file", "expected a name such as logs/%x-%j.out");
        }
        boolean append = inner.truth("append").orElse(false);
        inner.finish();
        return inner.made("file", OutputRules.NONE, () -> new OutputRules(file.orElse(""), append));
    }

    private static TimeRules time(Fields fields, SubmitterClock clock) {
        OptionalLong early = clock.begin(fields, "begin");
        if (fields.tree("time").orElse(null) instanceof Tree.Scalar alone) {
            fields.wrong("time", "expected a map such as {limit: 2h}, found " + alone.described());
            return TimeRules.NONE;
        }
        Optional<Fields> time = fields.map("time");
        if (time.isEmpty()) {
            return fields.made(
                    "begin", TimeRules.NONE, () -> new TimeRules(0, 0, early.orElse(0), 0));
        }
        Fields inner = time.get();
        if (inner.has("begin") && early.isPresent()) {
            fields.wrong("begin", "means the same as time.begin; give one of them");
        }
        long limit = inner.durationMillis("limit").orElse(0);
        BareNumbers.requireTimeUnit(inner, "limit");
        DeadlineFields deadline = DeadlineFields.read(inner, clock);
        long begin = clock.begin(inner, "begin").orElse(early.orElse(0));
        if (deadline.at() > 0 && deadline.at() <= begin) {
            inner.wrong(
                    "deadline",
                    "expected a time after begin, %s, found %s"
                            .formatted(
                                    Instant.ofEpochMilli(begin),
                                    Instant.ofEpochMilli(deadline.at())));
        }
        long usual = inner.durationMillis("expected").orElse(0);
        WaitFor waitFor = DeadlineFields.waitFor(inner);
        inner.notYet("min", "leave it out");
        inner.notYet("minRuntimeBeforePreemption", "set `preemption: {minRun: 10m}`");
        inner.finish();
        TimeRules rules =
                inner.made(
                        "limit",
                        TimeRules.NONE,
                        () ->
                                new TimeRules(
                                        limit,
                                        deadline.at(),
                                        begin,
                                        usual,
                                        deadline.admission(),
                                        WaitFor.NONE));
        return inner.made("waitFor", rules, () -> rules.withWaitFor(waitFor));
    }

    private static void notYet(Fields fields) {
        fields.notYet("replicas", "for a service with replicas set `kind: Service`, capital S");

        fields.notYet("preemptible", "set `preemption: {preemptible: false}`");

        fields.notYet("energy", "leave it out");
        fields.notYet("budget", "leave it out");
        fields.notYet("idlePolicy", "set `idleTimeout: 30m`");
    }

    private static Map<String, JobKind> kinds() {
        Map<String, JobKind> kinds = new LinkedHashMap<>();
        kinds.put("training", JobKind.TRAINING);
        kinds.put("batch", JobKind.BATCH);
        kinds.put("service", JobKind.SERVICE);
        return kinds;
    }

    private static Map<String, Realm> realms() {
        Map<String, Realm> realms = new LinkedHashMap<>();
        realms.put("real", Realm.REAL);
        realms.put("simulated", Realm.SIMULATED);
        return realms;
    }
}
