package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.Workload;
import io.stoker.model.access.IssuerUser;
import io.stoker.model.files.JobFiles;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.route.Adapters;
import io.stoker.model.route.EngineKey;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Who may set each label, variable and annotation that Stoker reads.
public final class ReservedNames {

    public enum Setter {
        /// It does no more than a key of the job file or an option of `sbatch`.
        SUBMITTER,
        /// It holds a key of a service file, and is left out of other jobs.
        SERVICE_FILE,
        /// It names a queue, so the controller treats it like the key `queue`.
        QUEUE_USER,
        /// The controller takes it from the submitter's token.
        TOKEN,
        /// It is left out of whatever is submitted.
        STOKER,
        /// On a Kubernetes object; its namespace's queues limit it. It means nothing on a job.
        POD_AUTHOR,
        /// On a pod; it counts only where it agrees with the state. It means nothing on a job.
        POD_BINDING
    }

    private static final SortedMap<String, Setter> TABLE = table();
    private static final List<Setter> NOT_OF_JOBS =
            List.of(Setter.STOKER, Setter.TOKEN, Setter.SERVICE_FILE);

    private ReservedNames() {}

    private static SortedMap<String, Setter> table() {
        var table = new TreeMap<String, Setter>();
        Stream.of(JobFeature.values())
                .filter(feature -> !feature.key().isEmpty())
                .forEach(feature -> put(table, Setter.SUBMITTER, feature));
        putOfSubmitters(table);
        put(table, Setter.SERVICE_FILE, ReplicaTemplate.LIVENESS, EngineKey.LABEL, Adapters.LABEL);
        put(table, Setter.QUEUE_USER, JobQueues.PARTITION, JobQueues.QOS, "account", "qos");
        put(table, Setter.TOKEN, JobFeature.SUBMITTED_BY);
        put(
                table,
                Setter.STOKER,
                ReplicaTemplate.SERVICE,
                ReplicaTemplate.REVISION,
                ReplicaTemplate.ROLLOUT,
                WorkflowRun.LABEL,
                ReplicaTemplate.READINESS,
                ReplicaTemplate.DRAIN,
                IssuerUser.UNCONFIRMED,
                IdleRule.LABEL,
                RefusedNodes.LABEL,
                RefusedStarts.LABEL,
                OperatorSetting.LABEL,
                Workload.PODS_LABEL_PREFIX,
                ImexChannel.VARIABLE);
        Stream.of("queue", "gang", "gang-size", "topology", "on-failure", "ignore-fields")
                .forEach(name -> table.put("stoker.io/" + name, Setter.POD_AUTHOR));
        Stream.of("job", "epoch", "rank", "signature", "timeline", "planned-at")
                .forEach(name -> table.put("stoker.io/" + name, Setter.POD_BINDING));
        return Collections.unmodifiableSortedMap(table);
    }

    private static void putOfSubmitters(Map<String, Setter> table) {
        // The first only takes rights from the job's token.
        Stream.of(
                        JobFeature.BOUND_TO_QUEUE,
                        JobFeature.NO_REQUEUE,
                        JobFeature.SCRIPT_CONTAINER,
                        JobFeature.ERROR_FILE,
                        JobFeature.SIGNAL_TARGET,
                        JobFeature.LENIENT_SRUN)
                .forEach(feature -> put(table, Setter.SUBMITTER, feature));
        put(
                table,
                Setter.SUBMITTER,
                Interactive.INPUT,
                WorkerSize.CEILING,
                ScriptImage.ONLY,
                ScheduleSpec.LABEL,
                Workflow.LABEL,
                JobFiles.GIT_COMMIT,
                JobFiles.GIT_DIRTY,
                PolicySpec.PRIVATE_SHM_VARIABLE,
                "STOKER_ARRAY_TASK_ID",
                "STOKER_FUNCTIONS",
                "STOKER_GPU_NAME",
                "STOKER_MPI_DEFAULT",
                "STOKER_RENDEZVOUS",
                "STOKER_WEBHOOK_KEY",
                "SLURM_SUBMIT_DIR",
                "SLURM_UMASK");
    }

    private static void put(Map<String, Setter> table, Setter setter, JobFeature feature) {
        feature.reservedNames().forEach(name -> table.put(name, setter));
    }

    private static void put(Map<String, Setter> table, Setter setter, String... names) {
        Stream.of(names).forEach(name -> table.put(name, setter));
    }

    public static SortedMap<String, Setter> all() {
        return TABLE;
    }

    /// {@return who may set a name; empty for one that is not reserved}
    public static Optional<Setter> setter(String name) {
        return Optional.ofNullable(
                TABLE.get(
                        name.startsWith(Workload.PODS_LABEL_PREFIX)
                                ? Workload.PODS_LABEL_PREFIX
                                : name));
    }

    /// {@return a submitted job without what its submitter may not set}
    ///
    /// @param warn hears of each name that is left out
    public static JobSpec ofJob(JobSpec job, Consumer<String> warn) {
        return without(job, NOT_OF_JOBS, warn);
    }

    /// The same for the template of a service's replicas.
    public static JobSpec ofTemplate(JobSpec job, Consumer<String> warn) {
        return without(job, List.of(Setter.STOKER, Setter.TOKEN), warn);
    }

    /// The same for a run of a schedule, which an earlier release may have stored as it was
    /// written.
    public static JobSpec ofScheduledRun(JobSpec job) {
        return without(job, List.of(Setter.STOKER, Setter.SERVICE_FILE), _ -> {});
    }

    private static JobSpec without(JobSpec job, List<Setter> setters, Consumer<String> warn) {
        SortedMap<String, String> labels = without(job.labels(), "labels", setters, warn);
        SortedMap<String, String> variables = without(job.environment(), "env", setters, warn);
        JobSpec labelled = job.withLabels(labels);
        return variables == job.environment() ? labelled : labelled.withEnvironment(variables);
    }

    private static SortedMap<String, String> without(
            SortedMap<String, String> given,
            String field,
            List<Setter> setters,
            Consumer<String> warn) {
        if (given.isEmpty()) {
            return given;
        }
        SortedMap<String, String> kept = given;
        for (String key : given.keySet()) {
            // A secret becomes a variable of its name.
            String name =
                    key.startsWith(JobSpec.SECRET) ? key.substring(JobSpec.SECRET.length()) : key;
            if (setter(name).orElse(null) instanceof Setter setter && setters.contains(setter)) {
                kept = kept == given ? new TreeMap<>(given) : kept;
                kept.remove(key);
                warn.accept(
                        "%s: %s is reserved for %s, and is left out"
                                .formatted(
                                        field,
                                        name,
                                        setter == Setter.SERVICE_FILE ? "services" : "Stoker"));
            }
        }
        return kept;
    }
}
