package io.stoker.server.admit;

import io.stoker.model.Admission;
import io.stoker.model.ArrayRules;
import io.stoker.model.CheckpointRules;
import io.stoker.model.ElasticRules;
import io.stoker.model.FailureRules;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.RetryRules;
import io.stoker.model.Role;
import io.stoker.model.StopRules;
import io.stoker.model.TimeRules;
import io.stoker.model.TopologyRules;
import io.stoker.model.WaitFor;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Isolation;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.feature.BindMount;
import io.stoker.model.feature.FrameworkCheckpoints;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.Matrix;
import io.stoker.model.feature.NvlinkGang;
import io.stoker.model.feature.ScriptImage;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.files.JobFiles;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.gang.MpiJob;
import io.stoker.model.gang.NamedLauncher;
import io.stoker.model.gang.OnePerNode;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WholeNodes;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.gang.WorkerSplit;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.interactive.Notification;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.search.SearchRules;
import io.stoker.server.http.Json;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Writes a job with the keys of a job file. Durations are seconds, and keys that are not set are
/// left out. What it does not write is kept by [JobFileEdit].
final class JobKeys {
    private final Map<String, Object> keys = new LinkedHashMap<>();

    private JobKeys() {}

    /// {@return all but `labels` and `env`, which hold some of the others}
    static Map<String, Object> of(JobSpec job) {
        var file = new JobKeys();
        file.put("name", job.name())
                .put("user", job.user())
                .put("queue", job.queue())
                .put("priority", job.priority())
                .put("kind", Json.lower(job.kind()))
                .put("realm", Json.lower(job.realm()))
                .flag("held", job.held())
                .put("task_id", job.externalId().orElse(""));
        file.size(job);
        file.program(job);
        file.files(job);
        file.timing(job);
        file.put("topology", topology(job))
                .put("retries", retries(job))
                .put("checkpoint", checkpoint(job))
                .put(
                        "preemption",
                        new JobKeys()
                                .put("preemptible", job.preemption().preemptible())
                                .seconds("minRun", job.preemption().minRunMillis()));
        return file.keys;
    }

    private void size(JobSpec job) {
        if (job.roles().isEmpty()) {
            put("workers", job.workers()).worker(job.worker());
        }
        put(
                "roles",
                IntStream.range(0, job.roles().size())
                        .mapToObj(index -> role(job, index))
                        .toList());
        ElasticRules elastic = job.elastic();
        if (elastic.active()) {
            put(
                    "elastic",
                    new JobKeys()
                            .put("min", elastic.minWorkers())
                            .put("max", elastic.maxWorkers())
                            .put("step", elastic.step())
                            .seconds("pause", elastic.pauseMillis()));
        }
        WholeNodes.of(job)
                .ifPresent(whole ->
                        put(
                                "wholeNodes",
                                new JobKeys()
                                        .put("gpus", whole.gpus())
                                        .mib("memoryPerCpu", whole.memoryPerCpuMib())
                                        .mib("memoryPerGpu", whole.memoryPerGpuMib())));
        flag("onePerNode", OnePerNode.of(job))
                .put("split", WorkerSplit.of(job).map(WorkerSplit::divided).orElse(List.of()))
                .put("rightSize", WorkerSize.optedIn(job))
                .put("nodeSelector", NodeSelector.of(job))
                .put("reservation", job.reservation().orElse(""))
                .put("array", job.array().map(ArrayRules::text).orElse(""))
                .put("matrix", Matrix.of(job).map(Matrix::asWritten).orElse(Map.of()));
        job.search().ifPresent(search -> put("search", search(search)));
    }

    private static JobKeys search(SearchRules search) {
        var keys = new JobKeys();
        if (search.compares()) {
            keys.put("metric", search.metric())
                    .put("goal", search.maximizes() ? "max" : "min")
                    .put("stop", search.stops() ? "halving" : "none");
        }
        return keys.positive("trials", search.trials()).positive("seed", search.seed());
    }

    private static Map<String, Object> role(JobSpec job, int index) {
        Role role = job.roles().get(index);
        JobKeys keys =
                new JobKeys()
                        .put("name", role.name())
                        .put("workers", role.workers())
                        .worker(role.worker())
                        .put("nodeSelector", NodeSelector.of(job, role.name()));
        if (!job.programs().isEmpty()) {
            keys.ofRole(
                    job.programs().get(index),
                    RolePrograms.variables(job.environment(), role.name()));
        }
        return keys.keys;
    }

    private void ofRole(Role.Program program, Map<String, String> variables) {
        program.run().ifPresent(this::run);
        boolean jax = variables.keySet().removeAll(JobFeature.JAX.reservedNames());
        program.launch()
                .ifPresent(launch ->
                        put("launcher", jax ? "jax" : launch.launcher().word())
                                .positive("ranksPerWorker", launch.ranksPerWorker()));
        var retries =
                new JobKeys()
                        .put("scope", program.group() > 0 ? "worker" : "gang")
                        .positive("group", program.group());
        program.maxRetries().ifPresent(max -> retries.put("max", max));
        put("setup", Objects.requireNonNullElse(variables.remove(SetupCommand.VARIABLE), ""))
                .put("env", variables)
                .put("image", program.image())
                .put("ports", program.ports())
                .put("retries", retries)
                .flag("primary", program.primary());
    }

    private JobKeys worker(WorkerRequest worker) {
        return put("gpus", gpus(worker.gpus()))
                .put("cpus", thousandths(worker.cpuMilli()))
                .mib("memory", worker.memoryMib())
                .mib("scratch", worker.scratchMib())
                .positive("bandwidth", worker.networkMbps())
                .positive("power", worker.powerWatts())
                .put("requests", worker.named().counts());
    }

    private static Object gpus(GpuRequest gpus) {
        var details = new JobKeys().put("type", gpus.types());
        if (gpus.wantsMig()) {
            return details.put("mig", gpus.mig()).put("count", 1);
        }
        details.mib("memory", gpus.memoryMib())
                .put(
                        "isolation",
                        gpus.isolation() == Isolation.NONE ? "" : gpus.isolation().word());
        Number count = thousandths((long) gpus.count() * gpus.milliEach());
        return details.keys.isEmpty() ? count : details.put("count", count);
    }

    private void run(Workload workload) {
        switch (workload) {
            case Workload.Exec exec -> put("run", exec.argv());
            case Workload.Script script ->
                    put("run", script.text()).put("args", script.arguments());
            case Workload.Builtin builtin ->
                    put(
                            "workload",
                            new JobKeys()
                                    .put("executor", builtin.executor())
                                    .put("parameters", builtin.parameters()));
        }
    }

    private void program(JobSpec job) {
        if (RolePrograms.usesRunOfJob(job)) {
            run(job.workload());
        }
        if (!(job.workload() instanceof Workload.Builtin)) {
            String launcher = MpiJob.is(job) ? MpiJob.WORD : job.launch().launcher().word();
            put("launcher", NamedLauncher.isIn(job) ? launcher : "")
                    .positive("ranksPerWorker", job.launch().ranksPerWorker());
        }
        var secrets = new TreeMap<String, String>();
        job.environment()
                .forEach((name, secret) -> {
                    if (name.startsWith(JobSpec.SECRET)) {
                        secrets.put(name.substring(JobSpec.SECRET.length()), secret);
                    }
                });
        put("secrets", secrets)
                .put("setup", SetupCommand.of(job).orElse(""))
                .put("ports", Interactive.of(job.labels()).ports());
        // An empty list means something here.
        job.setupKey().ifPresent(files -> keys.put("setupKey", files));
        Notification.of(job.environment())
                .ifPresent(asked ->
                        put(
                                "notify",
                                new JobKeys()
                                        .put("on", asked.on())
                                        .put("webhook", asked.webhook())
                                        .put("to", asked.to())));
    }

    private void files(JobSpec job) {
        put("image", ScriptImage.of(job))
                .put(
                        "mounts",
                        BindMount.of(job.environment()).stream().map(BindMount::text).toList())
                .put("workdir", job.workingDirectory().orElse(""))
                .put("upload", job.environment().getOrDefault(JobFiles.UPLOAD, ""))
                .put(
                        "output",
                        new JobKeys()
                                .put("file", job.output().file())
                                .flag("append", job.output().append()))
                .put("outputs", job.results().promised())
                .seconds("keepOutputs", job.results().keepMillis())
                .put("inputs", InputRules.of(job).none() ? "none" : NamedInputs.texts(job))
                .put("result", job.results().name())
                .seconds("keepLogs", job.logs().keepMillis())
                .put("progressPattern", job.logs().progressPattern());
    }

    private void timing(JobSpec job) {
        TimeRules time = job.time();
        var deadline = new JobKeys().instant("at", time.deadlineAt());
        if (time.admission() != Admission.NONE) {
            deadline.put("admission", time.admission().word());
        }
        keys.put(
                "time",
                new JobKeys()
                        .seconds("limit", time.limitMillis())
                        .seconds("expected", time.expectedMillis())
                        .instant("begin", time.beginAt())
                        .put("deadline", deadline)
                        .put("waitFor", time.waitFor() == WaitFor.NONE ? "" : time.waitFor().word())
                        .keys);
        put("dependencies", job.dependencies().text())
                .seconds("idleTimeout", Interactive.of(job.labels()).idleMillis());
    }

    private static JobKeys topology(JobSpec job) {
        TopologyRules rules = job.topology();
        String required = rules.required().map(Level::word).orElse("");
        var keys =
                new JobKeys()
                        .put("required", NvlinkGang.is(job) ? NvlinkGang.WORD : required)
                        .put("preferred", rules.preferred().map(Level::word).orElse(""))
                        .seconds("preferredFor", rules.preferredForMillis())
                        .put("exclusive", rules.exclusive().map(Level::word).orElse(""))
                        .positive("spares", rules.spares());
        if (rules.segmentWorkers() > 0) {
            keys.put("segment", rules.segmentWorkers())
                    .put("segmentLevel", rules.segmentLevel().word());
        }
        if (!rules.apartKey().isEmpty()) {
            keys.put("apart", Map.of("key", rules.apartKey(), "level", rules.apartLevel().word()));
        }
        return keys;
    }

    private static JobKeys retries(JobSpec job) {
        RetryRules rules = job.retries();
        FailureRules failures = job.failures();
        var keys =
                new JobKeys()
                        .put("max", rules.maxRetries())
                        .put(
                                "backoff",
                                Map.of(
                                        "first", thousandths(rules.firstBackoffMillis()),
                                        "max", thousandths(rules.maxBackoffMillis())))
                        .put(
                                "exitCodes",
                                Map.of(
                                        "requeue", rules.exitCodes().requeue(),
                                        "hold", rules.exitCodes().hold(),
                                        "fail", rules.exitCodes().fail()))
                        .seconds("window", failures.windowMillis())
                        .put("avoidSameNode", failures.avoidsNodes())
                        .put("killOnBadExit", failures.killsOnBadExit())
                        .seconds("hangTimeout", failures.hangMillis())
                        .positive("noProgressRestarts", failures.noProgressRestarts())
                        .put("rules", failures.rules().stream().map(JobKeys::rule).toList());
        if (LostAfter.isSet(job)) {
            keys.put("lostAfter", thousandths(LostAfter.millis(job)));
        }
        WorkerRetries.of(job)
                .ifPresent(worker ->
                        keys.put("scope", "worker")
                                .put("group", worker.group())
                                .seconds("replaceTimeout", worker.replaceMillis())
                                .seconds("joinTimeout", worker.joinMillis()));
        return keys;
    }

    private static Map<String, Object> rule(FailureRules.Rule rule) {
        return new JobKeys()
                .put("cause", rule.causes().stream().map(Json::lower).toList())
                .put("exitCodes", rule.exitCodes())
                .put("action", Json.lower(rule.action()).replace("_", ""))
                .keys;
    }

    private static JobKeys checkpoint(JobSpec job) {
        StopRules stop = job.stop();
        CheckpointRules rules = job.checkpoint();
        var keys = new JobKeys();
        if (stop.equals(StopRules.DEFAULT) && rules.equals(CheckpointRules.NONE)) {
            return keys;
        }
        // An absent signal would mean USR1.
        keys.keys.put("signal", stop.checkpointSignal().replace(StopRules.NO_SIGNAL, "none"));
        boolean framework = FrameworkCheckpoints.areOn(job.environment());
        return keys.put("grace", thousandths(stop.graceMillis()))
                .seconds("lead", stop.leadMillis())
                .flag("resumes", rules.resumes())
                .flag("onNotice", rules.onNotice())
                .seconds("every", rules.everyMillis())
                .seconds("restart", rules.restartMillis())
                .put("path", rules.path())
                .put("framework", framework ? FrameworkCheckpoints.AUTO : "");
    }

    /// Leaves an empty value out.
    private JobKeys put(String key, Object given) {
        Object value = given instanceof JobKeys inner ? inner.keys : given;
        if (!value.equals("") && !value.equals(List.of()) && !value.equals(Map.of())) {
            keys.put(key, value);
        }
        return this;
    }

    private JobKeys flag(String key, boolean on) {
        return on ? put(key, true) : this;
    }

    private JobKeys positive(String key, long value) {
        return value > 0 ? put(key, value) : this;
    }

    private JobKeys seconds(String key, long millis) {
        return millis > 0 ? put(key, thousandths(millis)) : this;
    }

    private JobKeys mib(String key, long mib) {
        return mib > 0 ? put(key, mib + "MiB") : this;
    }

    private JobKeys instant(String key, long at) {
        return at > 0 ? put(key, Instant.ofEpochMilli(at).toString()) : this;
    }

    private static Number thousandths(long value) {
        return BigDecimal.valueOf(value).divide(BigDecimal.valueOf(1_000));
    }
}
