package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Something that not every node can do. A job may use a node when `neededBy(job) & lackedBy(node)`
/// is 0. Masks have one bit for each ordinal, and are never stored.
public enum Capability {
    HOST_PROGRAMS("jobs without an image", ClusterFeature.BASE, false),
    UNTAINTED("jobs that do not tolerate its taints", ClusterFeature.BASE, true),
    GPU_SHARES("GPU shares and MIG slices", ClusterFeature.BASE, false),
    RANKS("several ranks in a worker", ClusterFeature.BASE, false),
    RESIZING("elastic gangs", ClusterFeature.BASE, false),
    SECRETS("secrets", ClusterFeature.BASE, false),
    RESULTS("inputs and outputs", ClusterFeature.BASE, false),
    MAP("map", ClusterFeature.BASE, false),
    LOST_AFTER("retries.lostAfter", ClusterFeature.WITNESSES, true),
    REPLICAS("replicas of services", ClusterFeature.SERVICES, true),
    UPLOADS("uploads", ClusterFeature.UPLOADS, false),
    PORTS("ports", ClusterFeature.INTERACTIVE_JOBS, false),
    IDLE_TIMEOUT("idleTimeout", ClusterFeature.INTERACTIVE_JOBS, false),
    WORKER_RETRIES("retries.scope: worker", ClusterFeature.WORKER_REPLACEMENTS, false),
    MPI("launcher: mpi", ClusterFeature.LAUNCHERS, false),
    JAX("launcher: jax", ClusterFeature.LAUNCHERS, false),
    SCRIPT_CONTAINERS("batch scripts in containers", ClusterFeature.SCRIPT_CONTAINERS, false),
    ENGINE_KEY("route.engineKey", ClusterFeature.ENGINE_KEYS, false),
    MOUNTS("mounts", ClusterFeature.MOUNTS, false),
    IMEX("IMEX channels", ClusterFeature.IMEX_CHANNELS, false),
    SETUP("setup", ClusterFeature.SETUP_COMMANDS, false),
    SETUP_KEY("setupKey", ClusterFeature.SETUP_KEYS, false),
    ROLE_PROGRAMS("roles with their own programs", ClusterFeature.ROLE_PROGRAMS, false),
    SEARCH("search.metric", ClusterFeature.SEARCHES, false),
    FRAMEWORK("checkpoint.framework", ClusterFeature.FRAMEWORK_CHECKPOINTS, false),
    BATCH("stoker batch", ClusterFeature.BATCH_INFERENCE, false),
    NAMED_RESULTS("named results", ClusterFeature.SEALED_RESULTS, false),
    OUTPUT_FILE("output", ClusterFeature.BASE, true),
    KEEP_LOGS("keepLogs", ClusterFeature.BASE, true),
    HANG_TIMEOUT("retries.hangTimeout", ClusterFeature.BASE, true),
    SAVE_REQUESTS("requests to save a checkpoint", ClusterFeature.BASE, true);

    /// The label of a node that lacks something: `pod`, `pod-18` from [ClusterFeature#STRICT_PODS]
    /// on, or `agent-` and the agent's feature level. Controllers set it from
    /// [ClusterFeature#NODE_CAPABILITIES] on.
    public static final String RUNTIME = "stoker/runtime";

    private static final String POD = "pod";
    private static final String STRICT_POD = "pod-18";
    private static final String AGENT = "agent-";
    private static final SortedMap<String, Integer> LACKED = lackedByRuntime();

    private final String description;
    private final int agentLevel;
    private final boolean inPods;

    Capability(String description, ClusterFeature ofAgent, boolean inPods) {
        this.description = description;
        this.agentLevel = ofAgent.level();
        this.inPods = inPods;
    }

    private static SortedMap<String, Integer> lackedByRuntime() {
        var lacked = new TreeMap<String, Integer>();
        for (Capability one : values()) {
            if (!one.inPods) {
                lacked.merge(POD, one.bit(), Integer::sum);
            }
            for (int level = FeatureLevel.FIRST; level < one.agentLevel; level++) {
                lacked.merge(AGENT + level, one.bit(), Integer::sum);
            }
        }
        // Below that level, pods take such jobs and ignore these keys.
        int ignored =
                OUTPUT_FILE.bit() | KEEP_LOGS.bit() | HANG_TIMEOUT.bit() | SAVE_REQUESTS.bit();
        lacked.put(STRICT_POD, lacked.getOrDefault(POD, 0) | ignored);
        return Collections.unmodifiableSortedMap(lacked);
    }

    /// {@return the words that complete "the node does not support"}
    public String description() {
        return description;
    }

    public int bit() {
        return 1 << ordinal();
    }

    /// {@return the capabilities in a mask}
    public static List<Capability> in(int mask) {
        return Stream.of(values()).filter(one -> (mask & one.bit()) != 0).toList();
    }

    /// {@return the descriptions of the capabilities in a mask, with commas between}
    public static String describe(int mask) {
        return String.join(", ", in(mask).stream().map(Capability::description).toList());
    }

    /// {@return what a job's nodes must be able to do; nearly every real job needs something}
    public static int neededBy(JobSpec job) {
        return JobFeature.capabilities(job);
    }

    /// {@return what a node cannot do; usually 0}
    public static int lackedBy(NodeSpec node) {
        String runtime = node.labels().get(RUNTIME);
        // Such a GPU takes one process, and so no second share.
        int exclusive = node.labels().containsKey(NodeHardware.EXCLUSIVE) ? GPU_SHARES.bit() : 0;
        if (runtime == null) {
            return exclusive;
        }
        return exclusive
                | LACKED.getOrDefault(runtime, 0)
                | (node.labels().containsKey(NodeSelector.TAINTED) ? UNTAINTED.bit() : 0);
    }

    /// {@return the same for the jobs of one queue, whose pod template may tolerate more or select
    /// less}
    public static int lackedBy(NodeSpec node, String queue) {
        int lacked = lackedBy(node);
        if (lacked == 0 || !KubeNodes.is(node)) {
            return lacked;
        }
        return KubeNodes.admits(node, queue) ? lacked & ~UNTAINTED.bit() : lacked | UNTAINTED.bit();
    }

    /// {@return the node, marked as one whose workers are Kubernetes pods}
    public static NodeSpec withPods(NodeSpec node, int clusterLevel) {
        return withRuntime(node, ClusterFeature.STRICT_PODS.isOn(clusterLevel) ? STRICT_POD : POD);
    }

    /// {@return whether [#withPods] has marked the node}
    public static boolean hasPods(NodeSpec node) {
        return node.labels().getOrDefault(RUNTIME, "").startsWith(POD);
    }

    /// {@return the node, marked with its agent's level if that agent lacks something}
    ///
    /// @param level as reported; agents of 0.1.0 report 0
    public static NodeSpec withAgent(NodeSpec node, int level) {
        return withRuntime(node, AGENT + Math.max(level, ClusterFeature.SIMILAR_JOBS.level()));
    }

    /// {@return what a job needs and a pod cannot do at any level}
    public static int missingInPods(JobSpec job) {
        return neededBy(job) & LACKED.getOrDefault(POD, 0);
    }

    private static NodeSpec withRuntime(NodeSpec node, String runtime) {
        var labels = new TreeMap<>(node.labels());
        labels.remove(RUNTIME);
        if (LACKED.containsKey(runtime)) {
            labels.put(RUNTIME, runtime);
        }
        return node.toBuilder().labels(labels).build();
    }
}
