package io.stoker.cli.verb.job;

import io.stoker.api.explain.Estimate;
import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Spans;
import io.stoker.cli.verb.Destination;
import io.stoker.cli.verb.JobVariables;
import io.stoker.cli.verb.files.LocalFiles;
import io.stoker.cli.verb.workflow.StepOptions;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.Submission;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import io.stoker.model.edge.NodePaths;
import io.stoker.spec.document.BeginTimes;
import io.stoker.spec.document.Tree;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import io.stoker.spec.json.JsonWriter;
import io.stoker.spec.json.TreeJson;
import io.stoker.spec.sbatch.PassedOn;
import io.stoker.spec.sbatch.SlurmScript;
import io.stoker.spec.text.PathText;
import io.stoker.spec.workflow.WorkflowFile;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// What `submit` and `run` send: a job file as it is, or one made from the command line. Flags win
/// over the file.
///
/// @param body a job file
/// @param origin the file it came from, for messages; empty when it came from the command line
/// @param script what became of a batch script's options, when it came from one
/// @param asWritten whether the body is the user's file, so that its lines mean something to them
public record JobRequest(
        String body,
        String origin,
        Optional<SlurmScript.Job> script,
        boolean asWritten,
        JobVariables variables) {

    public static void declare(CommandSpec spec) {
        Options.text(spec, "NAME", "The job's name.", "-n", "--name");
        Options.text(spec, "GPUS", "GPUs per worker: 2, 0.5 or H100:8.", "-g", "--gpus");
        Options.text(spec, "N", "Workers that start together.", "-N", "--workers");
        Options.text(spec, "CORES", "CPU cores per worker.", "--cpus");
        Options.text(spec, "SIZE", "Memory per worker, such as 4GiB.", "--memory");
        Options.text(spec, "RATE", "Network per worker, such as 10Gbit.", "--bandwidth");
        Options.text(spec, "SIZE", "Local scratch space per worker.", "--scratch");
        Options.text(spec, "WATTS", "Expected power draw per GPU, if known.", "--power");
        Options.text(
                spec,
                "CLASS",
                "critical, high, production, normal, batch, low, best_effort, or a number.",
                "-p",
                "--priority");
        Options.text(spec, "QUEUE", "The queue.", "-q", "--queue");
        Options.text(spec, "NAME", "Run on the nodes of a reservation.", "--reservation");
        Options.text(spec, "TIME", "Time limit, such as 90s, 2h30m or 1-12:00:00.", "-t", "--time");
        Options.text(spec, "TIME", "Earliest start: +2h, tomorrow 06:00 or a time.", "--begin");
        Options.text(spec, "TIME", "Deadline: a time, or a span from now.", "--deadline");
        Options.text(
                spec,
                "MODE",
                "What to do about the deadline: guaranteed, preferred or best-effort.",
                "--admission");
        Options.text(
                spec,
                "JOBS",
                "Wait for other jobs, such as afterok:12,after:9+5m or singleton.",
                "-d",
                "--dependency");
        Options.texts(
                spec,
                "KEY=RESULT",
                "A named result to read; or none, to take no results from dependencies.",
                "--inputs");
        Options.text(
                spec, "NAME", "Save its result under this name when it completes.", "--result");
        Options.text(
                spec,
                "TASKS",
                "Job array: indices and, after %%, the maximum running tasks: 0-99%%8.",
                "-a",
                "--array");
        Options.texts(
                spec,
                "NAME=A,B",
                "A variable's values: one task for each combination. Write \\, for a comma in a value.",
                "--matrix");
        Options.text(spec, "COMMAND", "Fills $STOKER_SETUP_DIR before the job starts.", "--setup");
        Options.texts(
                spec,
                "FILE",
                "Caches the setup until this file changes; '' names none.",
                "--setup-key");
        Options.text(spec, "N", "Maximum retries after the job itself fails.", "--retries");
        Options.texts(
                spec,
                "NAME=VALUE",
                "An environment variable; NAME alone passes yours on.",
                "-e",
                "--env");
        JobVariables.declare(spec);
        Options.texts(spec, "KEY=VALUE", "A label.", "-l", "--label");
        Options.texts(
                spec, "NAME", "A port that the node chooses; the job finds it in $PORT.", "--port");
        Options.text(
                spec, "TIME", "End the job when it has been idle for this long.", "--idle-timeout");
        Options.text(
                spec,
                "LABELS",
                "Only on such nodes: zone=a,nvme or hostname=n[1-4].",
                "--node-selector");
        Options.text(spec, "REALM", "real or simulated.", "--realm");
        Options.text(spec, "NAME", "Run in a container of this image.", "--image");
        Options.texts(
                spec,
                "SOURCE[:TARGET][:ro]",
                "A file or folder of the node inside the image.",
                "--mount");
        Options.text(spec, "DIR", "Working directory of the workers.", "--workdir");
        Options.text(
                spec, "DIR", "Send this directory to every worker, and start there.", "--upload");
        Options.text(
                spec,
                "NAMES",
                "Pass your environment on: ALL, or names with commas between.",
                "--export");
    }

    public JobRequest(
            String body, String origin, Optional<SlurmScript.Job> script, boolean asWritten) {
        this(body, origin, script, asWritten, JobVariables.NONE);
    }

    /// {@return the job of a file, with the flags applied}
    static JobRequest ofFile(SubmittedFile file, Arguments arguments, Session session) {
        JobVariables variables = JobVariables.of(arguments, session);
        Map<String, Json> flags = flags(arguments, variables, session);

        arguments
                .text("--canary")
                .ifPresent(percent ->
                        flags.put("rollout", new Json.Obj(Map.of("canary", Json.of(percent)))));
        if (flags.isEmpty() && !arguments.has("--secret")) {
            return new JobRequest(file.text(), file.name(), Optional.empty(), true);
        }
        if (!(file.tree().orElse(null) instanceof Tree.Entries content)) {
            throw CliFailure.usage(
                    file.name() + ":1:1: expected a job file, `key: value` on each line");
        }
        return new JobRequest(
                JsonWriter.line(
                        WorkflowFile.isWorkflow(content)
                                ? StepOptions.applied(
                                        content,
                                        flags,
                                        (step, own) -> merged(step, own, variables).fields())
                                : merged(TreeJson.of(content).fields(), flags, variables)),
                file.name(),
                Optional.empty(),
                false,
                variables);
    }

    /// {@return the job of a batch script as it is}
    public static JobRequest ofScript(SlurmScript.Job script, String name) {
        String job = JsonWriter.line(TreeJson.of(script.file()));
        return new JobRequest(job, name, Optional.of(script), false);
    }

    /// {@return the job of `srun` or `salloc`} Unlike `sbatch`, they write no file into the
    /// directory of the submission, so they run without it.
    public static JobRequest ofAllocation(SlurmScript.Job script, Session session) {
        Map<String, Json> file = new LinkedHashMap<>(TreeJson.of(script.file()).fields());
        allowOwnDirectory(file, session);
        return new JobRequest(JsonWriter.line(new Json.Obj(file)), "", Optional.of(script), false);
    }

    private static void allowOwnDirectory(Map<String, Json> file, Session session) {
        file.replace(
                "workdir",
                Json.of(PathText.escaped(NodePaths.of(session.workingDirectory()))),
                Json.of("."));
    }

    /// {@return the job of a batch script, with the flags applied}
    static JobRequest ofScript(
            SlurmScript.Job script, String name, Arguments arguments, Session session) {
        Map<String, Json> file = new LinkedHashMap<>(TreeJson.of(script.file()).fields());
        if (arguments.has("--upload") || file.containsKey("upload")) {
            file.remove(
                    "workdir", Json.of(PathText.escaped(NodePaths.of(session.workingDirectory()))));
        } else {
            allowOwnDirectory(file, session);
        }
        JobVariables variables = JobVariables.of(arguments, session);
        Map<String, Json> flags = flags(arguments, variables, session);
        // The flag is a number, and must leave what the script's exit codes mean.
        flags.computeIfPresent(
                "retries",
                (key, max) -> {
                    Map<String, Json> retries =
                            new LinkedHashMap<>(file.getOrDefault(key, Json.NULL).fields());
                    retries.keySet().removeAll(List.of("maxRetries", "maxRestarts"));
                    retries.put("max", max);
                    return new Json.Obj(retries);
                });

        Json job = merged(file, flags, variables);
        return new JobRequest(JsonWriter.line(job), name, Optional.of(script), false, variables);
    }

    /// {@return the job that runs a command line}
    static JobRequest ofCommand(List<String> typed, Arguments arguments, Session session) {
        List<String> command =
                typed.stream().map(word -> LocalFiles.argument(word, session)).toList();
        Map<String, Json> job = new LinkedHashMap<>();
        job.put("name", Json.of(nameOf(command)));
        job.put("gpus", Json.of(0));
        job.put("run", new Json.Arr(command.stream().map(Json::of).toList()));
        if (!arguments.has("--upload")) {
            job.put("workdir", Json.of("."));
        }
        return ofKeys(job, arguments, session);
    }

    /// {@return the job of these keys, with the flags applied}
    public static JobRequest ofKeys(Map<String, Json> job, Arguments arguments, Session session) {
        JobVariables variables = JobVariables.of(arguments, session);
        return new JobRequest(
                JsonWriter.line(merged(job, flags(arguments, variables, session), variables)),
                "",
                Optional.empty(),
                false,
                variables);
    }

    /// Submits the job; see [Jobs#submit] for the reply.
    Reply<? extends Record> submit(
            Destination target, boolean dryRun, String key, Session session) {
        LocalFiles files =
                dryRun
                        ? LocalFiles.checked(session)
                        : new LocalFiles(session, Optional.of(target.client()))
                                .checking(() -> check(target.client(), key, session));
        String sent = files.resolve(body);

        Reply<? extends Record> reply =
                naming(
                        sent,
                        () ->
                                evenBeforeUpgrade(
                                        sent,
                                        text ->
                                                target.submit(
                                                        new Submission(
                                                                text, session.user(), dryRun, key)),
                                        session::say));
        reply.json().at("warnings").items().forEach(one -> session.say("warning: " + one.text()));
        return reply;
    }

    private <T> T evenBeforeUpgrade(String sent, Function<String, T> submit, Consumer<String> say) {
        return asWritten ? submit.apply(sent) : variables.evenBeforeUpgrade(sent, submit, say);
    }

    /// Fails as the submission would, and sends no folder.
    public void check(StokerClient client, String key, Session session) {
        String sent = LocalFiles.checked(session).resolve(body);
        naming(
                sent,
                () ->
                        evenBeforeUpgrade(
                                sent,
                                text ->
                                        dryRun(
                                                client,
                                                new Submission(text, session.user(), true, key)),
                                _ -> {}));
    }

    private static Optional<Reply<?>> dryRun(StokerClient client, Submission job) {
        try {
            return Optional.of(client.jobs().submit(job));
        } catch (ClientException refused) {
            // The first submission with this key had a real upload, and a repeated one gets its
            // job.
            if (refused.code().equals("idempotency_key_reused")) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    public JobRequest with(String key, Json value) {
        Map<String, Json> job = new LinkedHashMap<>(JsonReader.read(body).fields());
        job.put(key, value);
        return new JobRequest(JsonWriter.line(new Json.Obj(job)), origin, script, false, variables);
    }

    /// {@return the id of the job, which is submitted once; empty for a schedule or workflow}
    public String submit(StokerClient client, Session session) {
        return submit(new Destination(client), session);
    }

    String submit(Destination target, Session session) {
        return submit(target, false, ServerClient.newKey(), session).value() instanceof Job job
                ? Long.toString(job.metadata().id())
                : "";
    }

    Reply<Estimate> estimate(StokerClient client, Session session) {
        Submission job = withoutUpload(session);
        return naming(job.text(), () -> client.estimate(job));
    }

    /// {@return the job for an estimate, which sends no folder and no private value}
    Submission withoutUpload(Session session) {
        String job = new LocalFiles(session, Optional.empty()).resolve(body);
        return new Submission(
                asWritten ? job : JobVariables.withoutPrivateValues(job),
                session.user(),
                false,
                ServerClient.newKey());
    }

    /// Puts the file's name before what the server finds wrong with it.
    private <T> T naming(String sent, Supplier<T> call) {
        try {
            return call.get();
        } catch (ClientException failed) {
            if (failed.kind() == ClientException.Kind.INVALID) {
                throw CliFailure.of(failed)
                        .reworded(
                                (origin.isEmpty() ? "" : origin + ": ")
                                        + (asWritten && sent.equals(body)
                                                        ? failed
                                                        : failed.withoutPositions())
                                                .getMessage());
            }
            throw failed;
        }
    }

    private static String nameOf(List<String> command) {
        String program = NodePaths.fileName(command.getFirst());
        String name = program.isEmpty() ? "job" : program;
        return name.length() > 100 ? name.substring(0, 100) : name;
    }

    private static Json merged(
            Map<String, Json> job, Map<String, Json> flags, JobVariables variables) {
        Map<String, Json> all = new LinkedHashMap<>(job);
        boolean longForm = all.containsKey("spec");
        Map<String, Json> target =
                longForm ? new LinkedHashMap<>(all.getOrDefault("spec", Json.NULL).fields()) : all;
        for (Map.Entry<String, Json> flag : flags.entrySet()) {
            String key = flag.getKey();
            if (key.equals(JobVariables.PRIVATE)) {
                continue;
            }
            boolean inMetadata = longForm && (key.equals("name") || key.equals("labels"));
            Map<String, Json> metadata =
                    new LinkedHashMap<>(all.getOrDefault("metadata", Json.NULL).fields());
            put(inMetadata ? metadata : target, key, flag.getValue());
            if (inMetadata) {
                all.put("metadata", new Json.Obj(metadata));
            }
        }
        if (flags.get(JobVariables.PRIVATE) instanceof Json names) {
            JobVariables.changePrivateNames(
                    target, names.items().stream().map(Json::text).toList(), List.of());
        }
        variables.addSecrets(target);
        if (longForm) {
            all.put("spec", new Json.Obj(target));
        }
        return new Json.Obj(all);
    }

    private static void put(Map<String, Json> target, String key, Json value) {
        Json other = Objects.requireNonNullElse(target.remove(synonym(key)), Json.NULL);
        if (key.equals("retries") && target.getOrDefault(key, other) instanceof Json.Obj written) {
            // The flag is only the maximum; the file's other rules stay.
            Map<String, Json> rules = new LinkedHashMap<>(written.fields());
            rules.keySet().removeAll(List.of("maxRetries", "maxRestarts"));
            rules.put("max", value);
            target.put(key, new Json.Obj(rules));
            return;
        }
        Map<String, Json> resources =
                new LinkedHashMap<>(target.getOrDefault("resources", Json.NULL).fields());
        if (resources.containsKey(key)) {
            resources.put(key, value);
            target.put("resources", new Json.Obj(resources));
            return;
        }
        Map<String, Json> together =
                new LinkedHashMap<>(target.getOrDefault(key, Json.NULL).fields());
        together.putAll(value.fields());
        target.put(key, value instanceof Json.Obj ? new Json.Obj(together) : value);
    }

    private static String synonym(String key) {
        return key.equals("workers")
                ? "nodes"
                : key.equals("retries") ? "faultTolerance" : key + " ";
    }

    private static Map<String, Json> flags(
            Arguments arguments, JobVariables variables, Session session) {
        Map<String, Json> flags = new LinkedHashMap<>();
        text(arguments, "-n", flags, "name");
        arguments.text("-g").ifPresent(gpus -> flags.put("gpus", scalar(gpus)));
        arguments
                .whole("--workers", 1, 100_000)
                .ifPresent(workers -> flags.put("workers", Json.of(workers)));
        arguments.text("--cpus").ifPresent(cpus -> flags.put("cpus", scalar(cpus)));
        text(arguments, "--memory", flags, "memory");
        arguments.text("--bandwidth").ifPresent(rate -> flags.put("bandwidth", scalar(rate)));
        text(arguments, "--scratch", flags, "scratch");
        arguments.text("--power").ifPresent(watts -> flags.put("power", scalar(watts)));
        arguments.text("-p").ifPresent(priority -> flags.put("priority", scalar(priority)));
        text(arguments, "-q", flags, "queue");
        text(arguments, "--dependency", flags, "dependencies");
        OptionPairs.inputs(arguments.texts("--inputs"))
                .ifPresent(inputs -> flags.put("inputs", inputs));
        text(arguments, "--result", flags, "result");
        text(arguments, "--array", flags, "array");
        OptionPairs.of(arguments.texts("--matrix"), "--matrix", Map.of())
                .ifPresent(lists -> flags.put("matrix", matrix(lists)));
        text(arguments, "--setup", flags, "setup");
        texts(arguments, "--setup-key", flags, "setupKey");
        flags.replace("setupKey", new Json.Arr(List.of(Json.of(""))), new Json.Arr(List.of()));
        text(arguments, "--reservation", flags, "reservation");
        arguments
                .whole("--retries", 0, 1_000_000)
                .ifPresent(retries -> flags.put("retries", Json.of(retries)));
        text(arguments, "--image", flags, "image");
        texts(arguments, "--mount", flags, "mounts");
        text(arguments, "--idle-timeout", flags, "idleTimeout");
        texts(arguments, "--port", flags, "ports");
        text(arguments, "--node-selector", flags, "nodeSelector");
        text(arguments, "--realm", flags, "realm");
        arguments
                .text("--workdir")
                .ifPresent(dir ->
                        flags.put(
                                "workdir",
                                Json.of(
                                        arguments.has("--upload")
                                                        || dir.startsWith("~")
                                                        || dir.contains("$")
                                                        || NodePaths.isWindows(
                                                                session.workingDirectory())
                                                ? dir
                                                : PathText.escaped(
                                                        session.path(dir)
                                                                .normalize()
                                                                .toString()))));
        text(arguments, "--upload", flags, "upload");
        time(arguments, flags);
        arguments.text("--export").ifPresent(names -> flags.put("env", exported(names, session)));
        variables.addTo(flags, arguments.texts("-e"));
        OptionPairs.of(arguments.texts("-e"), "-e", session.environment())
                .ifPresent(environment -> put(flags, "env", environment));

        OptionPairs.of(arguments.texts("-l"), "-l", Map.of())
                .ifPresent(labels -> flags.put("labels", labels));
        return flags;
    }

    private static Json matrix(Json pairs) {
        Map<String, Json> lists = new LinkedHashMap<>();
        pairs.fields()
                .forEach((name, values) ->
                        lists.put(
                                name,
                                new Json.Arr(
                                        Stream.of(values.text().split("(?<!\\\\),", -1))
                                                .filter(_ -> !values.text().isEmpty())
                                                .map(value -> Json.of(value.replace("\\,", ",")))
                                                .toList())));
        return new Json.Obj(lists);
    }

    private static Json exported(String names, Session session) {
        PassedOn passed =
                PassedOn.of(
                        names,
                        names.matches("(?is)ALL(,.*)?")
                                ? session.platform().exportable(session.environment())
                                : session.environment());
        if (names.matches("\\w+(,\\w+)*")) {
            // Refuses a name that is not set.
            OptionPairs.of(
                    Stream.of(names.split(","))
                            .filter(name -> !name.matches("(?i)ALL|NONE|NIL"))
                            .toList(),
                    "--export",
                    session.environment());
        }
        Map<String, Json> variables = new LinkedHashMap<>();
        passed.variables().forEach((name, value) -> variables.put(name, Json.of(value)));
        return new Json.Obj(variables);
    }

    private static void time(Arguments arguments, Map<String, Json> flags) {
        Map<String, Json> time = new LinkedHashMap<>();
        arguments.text("-t").ifPresent(limit -> time.put("limit", span("--time", limit)));
        arguments
                .text("--begin")
                .ifPresent(begin -> time.put("begin", Json.of(time("--begin", begin))));
        deadline(arguments).ifPresent(deadline -> time.put("deadline", deadline));
        if (!time.isEmpty()) {
            flags.put("time", new Json.Obj(time));
        }
    }

    private static Optional<Json> deadline(Arguments arguments) {
        Optional<String> deadline =
                arguments.text("--deadline").map(text -> spanOrTime("--deadline", text));
        Optional<String> admission = arguments.text("--admission");
        if (admission.isEmpty()) {
            return deadline.map(Json::of);
        }
        if (deadline.isEmpty()) {
            throw CliFailure.usage("--admission: requires --deadline");
        }
        Map<String, Json> fields = new LinkedHashMap<>();
        fields.put("at", Json.of(deadline.get()));
        fields.put("admission", Json.of(admission.get()));
        return Optional.of(new Json.Obj(fields));
    }

    /// A span stays as it is, so that a repeated submission has the same body.
    private static String spanOrTime(String option, String text) {
        return BeginTimes.isSpan(text) ? text : time(option, text);
    }

    /// {@return the time as the server reads it: this machine's clocks and zone are meant}
    public static String time(String option, String text) {
        OptionalLong at =
                BeginTimes.millis(text, System.currentTimeMillis(), ZoneId.systemDefault());
        if (at.isEmpty()) {
            throw CliFailure.usage(
                    "%s: expected %s, found %s".formatted(option, BeginTimes.EXPECTED, text));
        }
        return Instant.ofEpochMilli(at.getAsLong()).toString();
    }

    private static Json span(String option, String text) {
        try {
            Spans.millis(text);
            return Json.of(text);
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(option + ": " + wrong.getMessage());
        }
    }

    private static void texts(
            Arguments arguments, String option, Map<String, Json> flags, String key) {
        if (!arguments.texts(option).isEmpty()) {
            flags.put(key, new Json.Arr(arguments.texts(option).stream().map(Json::of).toList()));
        }
    }

    private static void text(
            Arguments arguments, String option, Map<String, Json> flags, String key) {
        arguments.text(option).ifPresent(value -> flags.put(key, Json.of(value)));
    }

    private static Json scalar(String text) {
        return text.matches("-?\\d+(\\.\\d+)?") ? new Json.Num(text) : Json.of(text);
    }
}
