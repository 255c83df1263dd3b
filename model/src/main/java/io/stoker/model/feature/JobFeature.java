package io.stoker.model.feature;

import static io.stoker.model.feature.Storage.field;
import static io.stoker.model.feature.Storage.label;
import static io.stoker.model.feature.Storage.variable;
import static io.stoker.model.feature.Storage.variables;

import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.StopRules;
import io.stoker.model.Workload;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.files.JobFiles;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.gang.MpiJob;
import io.stoker.model.gang.OnePerNode;
import io.stoker.model.gang.WholeNodes;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.gang.WorkerSplit;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.interactive.Notification;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.route.Adapters;
import io.stoker.model.route.EngineKey;
import io.stoker.model.search.SearchRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/// Every feature of a job that is stored under a reserved name, or that not every node supports:
/// its key in the job file, where the job holds it, and what its nodes need.
public enum JobFeature {
    HOST_PROGRAM("run", field(JobFeature::runsOnHost), Capability.HOST_PROGRAMS),
    IMAGE("image", field(job -> !job.launch().image().isEmpty()), Capability.UNTAINTED),
    GPU_SHARE("gpus", field(JobFeature::sharesGpus), Capability.GPU_SHARES),
    RANKS("ranksPerWorker", field(JobFeature::hasSeveralRanks), Capability.RANKS),
    MPI("launcher", label(MpiJob.LABEL, MpiJob::is), Capability.MPI),
    ELASTIC("elastic", field(job -> job.elastic().active()), Capability.RESIZING),
    SECRETS("secrets", field(JobFeature::hasSecrets), Capability.SECRETS),
    INPUTS("dependencies", field(job -> !job.inputs().isEmpty()), Capability.RESULTS),
    OUTPUTS("outputs", field(job -> job.results().concernsOutputs()), Capability.RESULTS),
    RESULT("result", field(job -> !job.results().name().isEmpty()), Capability.NAMED_RESULTS),
    NAMED_INPUTS(
            "inputs",
            field(job ->
                    !job.results().inputs().named().isEmpty()
                            || !job.results().inputs().keyed().isEmpty()),
            Capability.NAMED_RESULTS),
    MAP("map", field(JobFeature::mapsInputs), Capability.MAP),
    LOST_AFTER(
            "retries.lostAfter",
            label(LostAfter.LABEL, job -> LostAfter.millis(job) > 0),
            Capability.LOST_AFTER),
    WORKER_RETRIES(
            "retries.scope",
            label(WorkerRetries.LABEL, job -> WorkerRetries.of(job).isPresent()),
            Capability.WORKER_RETRIES),
    UPLOAD(
            "upload",
            variables(List.of(JobFiles.UPLOAD), job -> JobFiles.upload(job).isPresent()),
            Capability.UPLOADS),
    MOUNTS(
            "mounts",
            variables(
                    List.of(BindMount.VARIABLE),
                    job ->
                            !BindMount.of(job.environment()).isEmpty()
                                    && !ScriptImage.of(job).isEmpty()),
            Capability.MOUNTS),
    SETUP(
            "setup",
            variables(List.of(SetupCommand.VARIABLE), job -> SetupCommand.of(job).isPresent()),
            Capability.SETUP),
    ROLE_PROGRAMS("roles", field(job -> !job.programs().isEmpty()), Capability.ROLE_PROGRAMS),
    SEARCH("search", field(job -> SearchRules.compares(job.search())), Capability.SEARCH),
    SETUP_KEY("setupKey", field(job -> job.setupKey().isPresent()), Capability.SETUP_KEY),
    FRAMEWORK(
            "checkpoint.framework",
            variables(
                    List.of(FrameworkCheckpoints.VARIABLE),
                    job -> FrameworkCheckpoints.areOn(job.environment())),
            Capability.FRAMEWORK),
    BATCH("", field(JobFeature::runsBatch), Capability.BATCH),
    PORTS(
            "ports",
            label(Interactive.PORTS, job -> !Interactive.of(job.labels()).ports().isEmpty()),
            Capability.PORTS),
    IDLE_TIMEOUT(
            "idleTimeout",
            label(Interactive.IDLE_SECONDS, job -> Interactive.of(job.labels()).idleMillis() > 0),
            Capability.IDLE_TIMEOUT),
    // Every `stoker run` sets this, and also works where its input cannot be attached.
    INPUT("", label(Interactive.INPUT)),
    READINESS("readiness", probe(ReplicaTemplate.READINESS), Capability.REPLICAS),

    ENGINE_KEY(
            "route.engineKey",
            label(EngineKey.LABEL, job -> EngineKey.variable(job.labels()).isPresent()),
            Capability.ENGINE_KEY),
    RIGHT_SIZE("rightSize", label(WorkerSize.LABEL, JobFeature::isRightSized), InPods.IGNORED),
    OUTPUT_FILE("output", field(job -> !job.output().file().isEmpty()), InPods.IGNORED),
    PROGRESS(
            "progressPattern",
            field(job -> !job.logs().progressPattern().isEmpty()),
            InPods.IGNORED),
    NAMED_OUTPUT_FILE("output", field(JobFeature::namesOutputFile), Capability.OUTPUT_FILE),
    KEEP_LOGS(
            "keepLogs",
            field(job -> job.logs().keepMillis() > 0),
            Capability.KEEP_LOGS,
            InPods.IGNORED),
    HANG_TIMEOUT(
            "retries.hangTimeout",
            field(job -> job.failures().hangMillis() > 0),
            Capability.HANG_TIMEOUT,
            InPods.IGNORED),
    CHECKPOINT(
            "checkpoint.store",
            field(job -> !job.stop().checkpointSignal().isEmpty()),
            InPods.IGNORED),
    SAVE_REQUESTS("checkpoint", field(JobFeature::needsSaveRequests), Capability.SAVE_REQUESTS),

    REQUESTS("requests", field(JobFeature::hasRequests)),
    NODE_SELECTOR("nodeSelector", label(NodeSelector.LABEL)),
    SPLIT("split", label(WorkerSplit.LABEL, job -> WorkerSplit.of(job).isPresent())),
    NVLINK("topology.required", label(NvlinkGang.LABEL, NvlinkGang::is)),
    ONE_PER_NODE("onePerNode", label(OnePerNode.LABEL, OnePerNode::of)),
    WHOLE_NODES("wholeNodes", label(WholeNodes.LABEL, job -> WholeNodes.of(job).isPresent())),
    NOTIFY(
            "notify",
            variables(
                    Notification.VARIABLES, job -> Notification.of(job.environment()).isPresent())),
    MATRIX("matrix", variables(List.of(Matrix.VARIABLE), job -> Matrix.of(job).isPresent())),
    RELATIVE_WORKDIR("workdir", label(JobFiles.RELATIVE_WORKDIR)),
    LIVENESS("liveness", probe(ReplicaTemplate.LIVENESS)),
    DRAIN("drain", label(ReplicaTemplate.DRAIN, job -> ReplicaTemplate.drainMillis(job) > 0)),
    ADAPTERS("route.adapters", label(Adapters.LABEL)),
    SERVICE("", label(ReplicaTemplate.SERVICE)),
    REVISION("", label(ReplicaTemplate.REVISION)),
    PODS_WAIT("", label(PodJob.WAITS)),
    PODS_NEVER_PREEMPT("", label(PodJob.NEVER_PREEMPTS)),
    PODS_PROTECTED("", label(PodJob.PROTECTED)),
    IDLE_WARNED("", label(IdleRule.LABEL)),
    REFUSED_BY("", label(RefusedNodes.LABEL)),
    SET_BY_OPERATOR("", label(OperatorSetting.LABEL)),
    PARTITION("", label(JobQueues.PARTITION)),
    QOS("", label(JobQueues.QOS)),
    NO_REQUEUE("", variable(NoRequeue.VARIABLE)),
    SUBMITTED_BY("", label("stoker/submitted-by-job")),
    BOUND_TO_QUEUE("", label("stoker/bound-to-its-queue")),
    SCRIPT_CONTAINER("", variable("STOKER_CONTAINER"), Capability.SCRIPT_CONTAINERS),
    JAX("launcher", variable("STOKER_LAUNCHER_JAX"), Capability.JAX),
    ERROR_FILE("", variable("STOKER_ERROR_FILE")),
    SIGNAL_TARGET("", variable("STOKER_SIGNAL_TO")),
    LENIENT_SRUN("", variable("STOKER_SRUN_LENIENT"));

    /// The executor of jobs that stand for Kubernetes pods which others made.
    public static final String PODS_EXECUTOR = Workload.PODS_EXECUTOR;

    /// The agent's program that runs a job with `map`.
    public static final String MAP_PROGRAM = "stoker-map";

    /// The script of `stoker batch`. With `-S`, an installed package of another release does not
    /// replace the agent's.
    public static final String BATCH_SCRIPT =
            "exec python3 -S -u -c 'from stoker._inference import main; main()'";

    private static final List<JobFeature> ALL = List.of(values());

    /// What becomes of a feature in a pod that runs the job.
    private enum InPods {
        WORKS,
        IGNORED
    }

    private final String key;
    private final Storage storage;
    private final int needed;
    private final InPods inPods;

    JobFeature(String key, Storage storage) {
        this(key, storage, 0, InPods.WORKS);
    }

    JobFeature(String key, Storage storage, Capability capability) {
        this(key, storage, capability, InPods.WORKS);
    }

    JobFeature(String key, Storage storage, Capability capability, InPods inPods) {
        this(key, storage, capability.bit(), inPods);
    }

    JobFeature(String key, Storage storage, InPods inPods) {
        this(key, storage, 0, inPods);
    }

    JobFeature(String key, Storage storage, int needed, InPods inPods) {
        this.key = key;
        this.storage = storage;
        this.needed = needed;
        this.inPods = inPods;
    }

    /// {@return its key in a job or service file; empty for what Stoker sets itself}
    public String key() {
        return key;
    }

    /// {@return the labels or variables that hold it}
    public List<String> reservedNames() {
        return storage.names();
    }

    public boolean usedBy(JobSpec job) {
        return storage.inEffect().test(job);
    }

    /// {@return whether a job stands for Kubernetes pods which others made}
    public static boolean standsForPods(JobSpec job) {
        return job.workload().standsForPods();
    }

    static int capabilities(JobSpec job) {
        if (job.realm() != Realm.REAL || standsForPods(job)) {
            return 0;
        }
        int mask = 0;
        for (JobFeature feature : ALL) {
            if (feature.needed != 0 && feature.usedBy(job)) {
                mask |= feature.needed;
            }
        }
        return mask;
    }

    /// {@return the job's keys that have no effect in a pod, although it runs there}
    public static List<String> ignoredInPods(JobSpec job) {
        return ALL.stream()
                .filter(one -> one.inPods == InPods.IGNORED && one.usedBy(job))
                .map(JobFeature::key)
                .toList();
    }

    /// These values are stored too, and mean what they say.
    private boolean isTurnedOff(JobSpec job) {
        return this == LOST_AFTER && "0".equals(job.labels().get(LostAfter.LABEL))
                || this == ENGINE_KEY && EngineKey.NONE.equals(job.labels().get(EngineKey.LABEL));
    }

    /// {@return a warning for each reserved label or variable whose value its reader ignores}
    public static List<String> malformed(JobSpec job) {
        var warnings = new ArrayList<String>();
        for (JobFeature feature : ALL) {
            if (!feature.isTurnedOff(job)) {
                feature.storage
                        .ignored(job)
                        .map(name ->
                                name
                                        + " is reserved, and this value has no effect; use the key "
                                        + feature.key)
                        .ifPresent(warnings::add);
            }
        }
        return warnings;
    }

    /// {@return the job as its nodes get it: without `notify`, whose URL may be a secret, and with
    /// its own values of `matrix`}
    public static JobSpec forNodes(JobSpec stored, int featureLevel) {
        // An upgraded agent may get a job before the level has risen and migrated it.
        JobSpec job =
                Matrix.expand(
                        ClusterFeature.STRICT_SHELL.isOn(featureLevel)
                                ? stored
                                : ShellTexts.migrated(stored));
        if (!NOTIFY.usedBy(job)) {
            return job;
        }
        var variables = new TreeMap<>(job.environment());
        NOTIFY.reservedNames().forEach(variables::remove);
        return job.withEnvironment(variables);
    }

    private static Storage probe(String name) {
        return label(
                name,
                job ->
                        job.kind() == JobKind.SERVICE
                                && ReplicaTemplate.Probe.parse(job.labels().getOrDefault(name, ""))
                                        .isPresent());
    }

    private static boolean runsOnHost(JobSpec job) {
        return job.launch().image().isEmpty() || job.workload() instanceof Workload.Builtin;
    }

    private static boolean sharesGpus(JobSpec job) {
        return isShare(job.worker())
                || !job.roles().isEmpty()
                        && job.roles().stream().anyMatch(role -> isShare(role.worker()));
    }

    private static boolean isShare(WorkerRequest worker) {
        GpuRequest gpus = worker.gpus();
        return gpus.fractional()
                || gpus.wantsMig()
                || anyForPodsOnly(gpus.types())
                || anyForPodsOnly(worker.named().counts().keySet());
    }

    private static boolean anyForPodsOnly(Collection<String> names) {
        return !names.isEmpty() && names.stream().anyMatch(NamedResources::isForPodsOnly);
    }

    private static boolean hasSeveralRanks(JobSpec job) {
        return job.launch().launcher() == LaunchRules.Launcher.RANKS
                && job.launch().ranks(job.worker().gpus().count()) > 1;
    }

    private static boolean hasSecrets(JobSpec job) {
        return !job.environment().isEmpty()
                && job.environment().keySet().stream()
                        .anyMatch(name -> name.startsWith(JobSpec.SECRET));
    }

    private static boolean mapsInputs(JobSpec job) {
        return job.workload() instanceof Workload.Exec exec
                && exec.argv().getFirst().equals(MAP_PROGRAM);
    }

    private static boolean runsBatch(JobSpec job) {
        return job.workload() instanceof Workload.Script script
                && script.text().equals(BATCH_SCRIPT);
    }

    /// `sbatch` gives a file to every job that names none.
    private static boolean namesOutputFile(JobSpec job) {
        return switch (job.output().file()) {
            case "", "/dev/null", "slurm-%j.out", "slurm-%A_%a.out" -> false;
            default -> true;
        };
    }

    /// A pod gets USR1 and TERM, and only when it is stopped.
    private static boolean needsSaveRequests(JobSpec job) {
        boolean early = job.stop().leadMillis() > 0;
        return switch (job.stop().checkpointSignal()) {
            case "" -> false;
            case "TERM" -> early;
            case "USR1", StopRules.NO_SIGNAL -> early || job.checkpoint().onNotice();
            default -> true;
        };
    }

    private static boolean isRightSized(JobSpec job) {
        return WorkerSize.optedIn(job).stream().anyMatch(WorkerSize.RESOURCES::contains);
    }

    private static boolean hasRequests(JobSpec job) {
        return !job.worker().named().isEmpty()
                || !job.roles().isEmpty()
                        && job.roles().stream().anyMatch(role -> !role.worker().named().isEmpty());
    }
}
