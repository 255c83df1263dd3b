package io.stoker.server.api.job;

import io.stoker.api.array.Search;
import io.stoker.api.job.JobSpecification;
import io.stoker.api.job.JobSpecificationBuilder;
import io.stoker.model.Admission;
import io.stoker.model.ArrayRules;
import io.stoker.model.Cause;
import io.stoker.model.CheckpointRules;
import io.stoker.model.ElasticRules;
import io.stoker.model.FailureRules;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.RetryRules;
import io.stoker.model.Role;
import io.stoker.model.StopRules;
import io.stoker.model.TimeRules;
import io.stoker.model.TopologyRules;
import io.stoker.model.WaitFor;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.feature.BindMount;
import io.stoker.model.feature.FrameworkCheckpoints;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.Matrix;
import io.stoker.model.feature.NvlinkGang;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.feature.ScriptImage;
import io.stoker.model.feature.SetupCommand;
import io.stoker.model.files.JobFiles;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.gang.MpiJob;
import io.stoker.model.gang.OnePerNode;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WholeNodes;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.gang.WorkerSplit;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.interactive.Notification;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.reason.ReasonText;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.search.SearchRules;
import io.stoker.server.admit.PrintedFile;
import io.stoker.server.http.Json;
import io.stoker.server.http.Request;
import io.stoker.server.port.Controller;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A job's specification as the API shows it.
public final class JobSpecShape {
    private JobSpecShape() {}

    public static JobSpecification of(JobSpec spec) {
        return of(spec, null);
    }

    /// {@return the job of a service or schedule, with the labels that hold no other key}
    static JobSpecification ofTemplate(JobSpec spec) {
        var labels = new TreeMap<>(spec.labels());
        labels.keySet().removeIf(JobSpecShape::isReserved);
        return of(spec, labels.isEmpty() ? null : labels);
    }

    private static boolean isReserved(String label) {
        return label.startsWith(NodeSelector.LABEL + "/")
                || ReservedNames.setter(label)
                        .filter(setter -> setter != ReservedNames.Setter.QUEUE_USER)
                        .isPresent();
    }

    /// {@return the fields that say what runs, where and when}
    private static JobSpecificationBuilder placed(JobSpec spec) {
        WorkerRequest worker = spec.worker();
        return JobSpecificationBuilder.builder()
                .kind(Json.lower(spec.kind()))
                .realm(Json.lower(spec.realm()))
                .queue(spec.queue())
                .user(spec.user())
                .priority(spec.priority())
                .workers(spec.workers())
                .gpus(gpus(worker.gpus()))
                .cpuMilli(worker.cpuMilli())
                .memoryMib(worker.memoryMib())
                .bandwidthMbps(worker.networkMbps())
                .scratchMib(worker.scratchMib())
                .powerWatts(worker.powerWatts())
                .workload(workload(spec.workload()))
                .env(variables(spec, false))
                .secrets(variables(spec, true))
                .workdir(Json.orNull(spec.workingDirectory().orElse("")))
                .time(time(spec.time()))
                .retries(retries(spec))
                .stop(stop(spec.stop()))
                .elastic(elastic(spec.elastic()))
                .roles(roles(spec))
                .topology(topology(spec))
                .checkpoint(checkpoint(spec))
                .preemption(preemption(spec))
                .held(spec.held())
                .taskId(spec.externalId().orElse(null))
                .dependencies(Json.orNull(spec.dependencies().text()))
                .array(spec.array().map(ArrayRules::text).orElse(null))
                .reservation(spec.reservation().orElse(null))
                .inputs(spec.inputs());
    }

    private static JobSpecification of(JobSpec spec, @Nullable Map<String, String> labels) {
        return placed(spec)
                .output(Json.orNull(spec.output().file()))
                .launcher(MpiJob.is(spec) ? MpiJob.WORD : spec.launch().launcher().word())
                .image(Json.orNull(ScriptImage.of(spec)))
                .ranksPerWorker(
                        spec.launch().ranksPerWorker() > 0 ? spec.launch().ranksPerWorker() : null)
                .progressPattern(Json.orNull(spec.logs().progressPattern()))
                .keepLogsSeconds(Json.secondsOrNull(spec.logs().keepMillis()))
                .outputs(spec.results().promised())
                .keepOutputsSeconds(Json.secondsOrNull(spec.results().keepMillis()))
                .outputAppend(spec.output().append())
                .nodeSelector(Json.orNull(NodeSelector.of(spec)))
                .ports(Interactive.of(spec.labels()).ports())
                .idleTimeoutSeconds(Json.secondsOrNull(Interactive.of(spec.labels()).idleMillis()))
                .rightSize(WorkerSize.optedIn(spec))
                .notify_(
                        Notification.of(spec.environment())
                                .map(JobSpecShape::notification)
                                .orElse(null))
                .upload(
                        JobFeature.UPLOAD.usedBy(spec)
                                ? spec.environment().get(JobFiles.UPLOAD)
                                : null)
                .requests(spec.worker().named().counts())
                .onePerNode(OnePerNode.of(spec))
                .wholeNodes(WholeNodes.of(spec).map(JobSpecShape::wholeNodes).orElse(null))
                .split(WorkerSplit.of(spec).map(WorkerSplit::divided).orElse(List.of()))
                .mounts(BindMount.of(spec.environment()).stream().map(BindMount::text).toList())
                .setup(SetupCommand.of(spec).orElse(null))
                .setupKey(spec.setupKey().orElse(null))
                .matrix(Matrix.of(spec).map(Matrix::asWritten).orElse(Map.of()))
                .privateEnv(privateNames(spec))
                .namedInputs(NamedInputs.texts(spec))
                .result(Json.orNull(spec.results().name()))
                .search(spec.search().map(JobSpecShape::search).orElse(null))
                .noInputs(InputRules.of(spec).none() ? Boolean.TRUE : null)
                .labels(labels)
                .build();
    }

    /// {@return a body that has this shape, as a submission}
    static PrintedFile printed(Tree body, Request request, Controller controller) {
        return new PrintedFile((Tree.Entries) body, request, controller, JobSpecShape::ofTemplate);
    }

    private static Search search(SearchRules search) {

        return new Search(
                Json.orNull(search.metric()),
                !search.compares() ? null : search.maximizes() ? "max" : "min",
                search.stops() ? "halving" : "none",
                search.trials() > 0 ? search.trials() : null,
                search.seed() != 0 || search.trials() > 0 ? search.seed() : null);
    }

    private static List<String> privateNames(JobSpec spec) {
        return spec.privateVariables().ofWorkers().names().stream()
                .map(RolePrograms::plainName)
                .distinct()
                .toList();
    }

    private static JobSpecification.Preemption preemption(JobSpec spec) {
        return new JobSpecification.Preemption(
                spec.preemption().preemptible(), spec.preemption().minRunMillis() / 1000.0);
    }

    private static JobSpecification.WholeNodes wholeNodes(WholeNodes whole) {
        return new JobSpecification.WholeNodes(
                whole.gpus(), whole.memoryPerCpuMib(), whole.memoryPerGpuMib());
    }

    private static JobSpecification.Notify notification(Notification asked) {
        return new JobSpecification.Notify(
                asked.on(), Json.orNull(asked.webhook()), Json.orNull(asked.to()));
    }

    private static JobSpecification.Gpus gpus(GpuRequest gpus) {
        return new JobSpecification.Gpus(
                gpus.count(),
                gpus.milliEach(),
                gpus.memoryMib(),
                gpus.types(),
                !gpus.anyOrder(),
                gpus.isolation().word(),
                gpus.wantsMig() ? gpus.mig() : null);
    }

    private static JobSpecification.Workload workload(Workload workload) {
        return switch (workload) {
            case Workload.Exec exec ->
                    new JobSpecification.Workload("exec", exec.argv(), null, null, null, null);
            case Workload.Script script ->
                    new JobSpecification.Workload(
                            "script", null, script.text(), script.arguments(), null, null);
            case Workload.Builtin builtin ->
                    new JobSpecification.Workload(
                            "builtin", null, null, null, builtin.executor(), builtin.parameters());
        };
    }

    /// {@return the variables that name secrets, or the others}
    private static Map<String, String> variables(JobSpec spec, boolean secrets) {
        Map<String, String> variables = new LinkedHashMap<>();
        spec.environment()
                .forEach((name, value) -> {
                    if (name.startsWith(JobSpec.SECRET) == secrets
                            && !RolePrograms.isOfRole(name)) {
                        variables.put(
                                secrets ? name.substring(JobSpec.SECRET.length()) : name, value);
                    }
                });
        return variables;
    }

    private static JobSpecification.Timing time(TimeRules time) {
        return new JobSpecification.Timing(
                Json.secondsOrNull(time.limitMillis()),
                Json.time(time.deadlineAt()),
                time.admission() == Admission.NONE ? null : time.admission().word(),
                Json.time(time.beginAt()),
                Json.secondsOrNull(time.expectedMillis()),
                time.waitFor() == WaitFor.NONE ? null : time.waitFor().word());
    }

    private static JobSpecification.Retries retries(JobSpec spec) {
        RetryRules rules = spec.retries();
        FailureRules failures = spec.failures();
        Optional<WorkerRetries> perWorker = WorkerRetries.of(spec);
        return new JobSpecification.Retries(
                rules.maxRetries(),
                rules.firstBackoffMillis() / 1000.0,
                rules.maxBackoffMillis() / 1000.0,
                new JobSpecification.ExitCodes(
                        rules.exitCodes().requeue(),
                        rules.exitCodes().hold(),
                        rules.exitCodes().fail()),
                Json.secondsOrNull(failures.windowMillis()),
                failures.avoidsNodes(),
                failures.killsOnBadExit(),
                Json.secondsOrNull(failures.hangMillis()),
                failures.noProgressRestarts(),
                failures.rules().stream().map(JobSpecShape::rule).toList(),
                LostAfter.isSet(spec) ? Double.valueOf(LostAfter.millis(spec) / 1000.0) : null,
                perWorker.isPresent() ? "worker" : "gang",
                perWorker.map(WorkerRetries::group).orElse(null),
                Json.secondsOrNull(perWorker.map(WorkerRetries::replaceMillis).orElse(0L)),
                Json.secondsOrNull(perWorker.map(WorkerRetries::joinMillis).orElse(0L)));
    }

    private static JobSpecification.RetryRule rule(FailureRules.Rule rule) {
        return new JobSpecification.RetryRule(
                rule.causes().stream().map(Cause::name).toList(),
                rule.exitCodes(),
                Json.lower(rule.action()));
    }

    private static JobSpecification.Stop stop(StopRules stop) {
        return new JobSpecification.Stop(
                Json.orNull(stop.checkpointSignal()),
                stop.graceMillis() / 1000.0,
                stop.leadMillis() / 1000.0);
    }

    private static JobSpecification.@Nullable Elastic elastic(ElasticRules elastic) {
        if (!elastic.active()) {
            return null;
        }
        return new JobSpecification.Elastic(
                elastic.minWorkers(),
                elastic.maxWorkers(),
                elastic.step(),
                elastic.pauseMillis() / 1000.0,
                elastic.wantedWorkers() == 0 ? null : elastic.wantedWorkers());
    }

    private static List<JobSpecification.WorkerRole> roles(JobSpec spec) {
        List<JobSpecification.WorkerRole> roles = new ArrayList<>();
        int rank = 0;
        for (Role role : spec.roles()) {
            GpuRequest gpus = role.worker().gpus();
            roles.add(
                    new JobSpecification.WorkerRole(
                            role.name(),
                            role.workers(),
                            rank,
                            new JobSpecification.RoleGpus(
                                    gpus.count(),
                                    gpus.milliEach(),
                                    gpus.memoryMib(),
                                    gpus.types(),
                                    !gpus.anyOrder(),
                                    gpus.isolation().word(),
                                    Json.orNull(gpus.mig())),
                            role.worker().cpuMilli(),
                            role.worker().memoryMib(),
                            role.worker().networkMbps(),
                            role.worker().scratchMib(),
                            role.worker().powerWatts(),
                            Json.orNull(NodeSelector.of(spec, role.name())),
                            role.worker().named().counts(),
                            spec.programs().isEmpty()
                                    ? null
                                    : program(spec, role, RolePrograms.of(spec, rank))));
            rank += role.workers();
        }
        return roles;
    }

    private static JobSpecification.RoleProgram program(JobSpec spec, Role role, Role.Program own) {
        Map<String, String> variables = RolePrograms.variables(spec.environment(), role.name());
        String setup = variables.remove(SetupCommand.VARIABLE);
        return new JobSpecification.RoleProgram(
                own.run().map(JobSpecShape::workload).orElse(null),
                setup,
                Json.orNull(own.image()),
                variables,
                own.ports(),
                own.launch().map(launch -> launch.launcher().word()).orElse(null),
                own.launch()
                        .map(LaunchRules::ranksPerWorker)
                        .filter(ranks -> ranks > 0)
                        .orElse(null),
                own.maxRetries().orElse(null),
                own.group(),
                own.primary());
    }

    private static JobSpecification.@Nullable Topology topology(JobSpec spec) {
        TopologyRules rules = spec.topology();
        if (rules.isNone()) {
            return null;
        }
        return new JobSpecification.Topology(
                NvlinkGang.is(spec)
                        ? NvlinkGang.WORD
                        : rules.required().map(Level::word).orElse(null),
                rules.preferred().map(Level::word).orElse(null),
                rules.preferredForMillis() / 1000.0,
                rules.segmentWorkers(),
                rules.segmentLevel().word(),
                rules.exclusive().map(Level::word).orElse(null),
                rules.apartKey().isEmpty()
                        ? null
                        : new JobSpecification.Apart(rules.apartKey(), rules.apartLevel().word()),
                rules.spares());
    }

    private static JobSpecification.Checkpointing checkpoint(JobSpec spec) {
        CheckpointRules rules = spec.checkpoint();
        return new JobSpecification.Checkpointing(
                rules.resumes(),
                rules.onNotice(),
                rules.everyMillis() / 1000.0,
                rules.restartMillis() / 1000.0,
                Json.orNull(rules.path()),
                FrameworkCheckpoints.areOn(spec.environment()) ? FrameworkCheckpoints.AUTO : null);
    }

    /// {@return what it asks for, such as `16x8 H100` or `1x0.5`}
    static String request(JobSpec spec) {
        if (!spec.roles().isEmpty()) {
            return spec.roles().stream()
                    .map(role -> request(role.workers(), role.worker()))
                    .collect(java.util.stream.Collectors.joining(" + "));
        }
        return request(spec.workers(), spec.worker());
    }

    private static String request(int workers, WorkerRequest worker) {
        GpuRequest gpus = worker.gpus();
        if (gpus.count() == 0) {
            return workers + "x" + ReasonText.decimal(worker.cpuMilli()) + " cpu";
        }
        String each =
                gpus.wantsMig()
                        ? gpus.mig()
                        : gpus.fractional()
                                ? ReasonText.decimal(gpus.milliEach())
                                : Integer.toString(gpus.count());
        String types = gpus.types().isEmpty() ? "" : " " + String.join("|", gpus.types());
        return workers + "x" + each + types;
    }
}
