package io.stoker.agent.launch;

import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.feature.RefusedStarts;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.text.HostList;
import io.stoker.model.worker.Order;
import io.stoker.spec.sbatch.OptionVariables;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The variables that Slurm gives a batch script. Those that depend on options of `sbatch` come
/// with the job ([OptionVariables]); for a job file they follow from its size.
///
/// To Slurm's eyes each worker is a node, so that `SLURM_LOCALID` is an index into the GPUs that a
/// task sees, even where two workers share a machine.
///
/// @param order what is started
/// @param place where it is in its gang
/// @param hosts name of each worker's node, as others reach it, in the order of the gang
/// @param cores cores of this worker
/// @param nowMillis the wall clock, epoch milliseconds
public record SlurmVariables(
        Order.StartWorker order, GangPlace place, List<String> hosts, int cores, long nowMillis) {

    /// The cores and MiB of each worker that its steps divide among them; 0 or unset for no limit.
    public static final String STEP_CORES = "STOKER_STEP_CORES";

    public static final String STEP_MEMORY = "STOKER_STEP_MEMORY_MIB";

    /// Programs that see one of these names believe that a person sits before them.
    private static final Set<String> INTERACTIVE = Set.of("bash", "interactive");

    /// Variables whose value differs from node to node.
    public static final Set<String> OF_NODE =
            Set.of(
                    "SLURMD_NODENAME",
                    "SLURM_CPUS_ON_NODE",
                    "SLURM_GPUS_ON_NODE",
                    "SLURM_JOB_GPUS",
                    "SLURM_TOPOLOGY_ADDR",
                    "SLURM_TOPOLOGY_ADDR_PATTERN");

    /// Adds them.
    ///
    /// @param directory where the script starts
    /// @param block domain above the rack, empty when unknown
    /// @param rack domain above the node, empty when unknown
    public void put(Map<String, String> all, String directory, String block, String rack) {
        ofJob(all, directory);
        ofTasks(all);
        ofNode(all, block, rack);
        if (!fromJobFile(order)) {
            all.put(STEP_CORES, Integer.toString(order.allocation().cpuMilli() / 1_000));
            all.put(STEP_MEMORY, Long.toString(order.allocation().memoryMib()));
        }
        MpiLaunchers.put(all);
    }

    /// {@return the variables that name a job}
    static Map<String, String> identity(Order.StartWorker order) {
        JobSpec spec = order.spec();
        Map<String, String> all = new TreeMap<>();
        all.put("SLURM_JOB_ID", Long.toString(order.jobId()));
        all.put("SLURM_JOBID", Long.toString(order.jobId()));
        all.put("SLURM_JOB_NAME", spec.name());
        all.put("SLURM_JOB_USER", spec.user());
        if (RefusedStarts.restarts(order) > 0) {
            all.put("SLURM_RESTART_COUNT", Integer.toString(RefusedStarts.restarts(order)));
        }
        spec.task()
                .ifPresent(task -> {
                    all.putAll(task.variables("SLURM"));
                    all.put("SLURM_ARRAY_TASK_STEP", "1");
                });
        if (ArrayTask.isRepeatedBy(spec)) {
            all.put("SLURM_ARRAY_JOB_ID", Long.toString(order.jobId()));
            all.put("SLURM_ARRAY_TASK_ID", Integer.toString(ArrayTask.indexOf(spec)));
        }
        return all;
    }

    public static boolean fromJobFile(Order.StartWorker order) {
        return !order.spec().environment().containsKey(OptionVariables.SUBMIT_DIR);
    }

    private void ofJob(Map<String, String> all, String directory) {
        JobSpec spec = order.spec();
        all.putAll(identity(order));
        if (fromJobFile(order)) {
            all.putIfAbsent("SLURM_RESTART_COUNT", "0");
            if (INTERACTIVE.contains(spec.name())) {
                all.put("SLURM_JOB_NAME", spec.name() + "-job");
            }
        }
        all.put("SLURM_JOB_PARTITION", JobQueues.partition(spec));
        all.put("SLURM_JOB_ACCOUNT", spec.queue());
        all.put("SLURM_JOB_QOS", JobQueues.qosName(spec));
        all.put("SLURM_CLUSTER_NAME", "stoker");
        all.put("SLURM_SUBMIT_DIR", directory);
        all.put("SLURM_SUBMIT_HOST", hosts.getFirst());
        all.put("SLURM_JOB_START_TIME", Long.toString(nowMillis / 1_000));
        long limitMillis = spec.time().limitMillis();
        // Without a limit Slurm names a time a year ahead.
        long endAt = nowMillis + (limitMillis > 0 ? limitMillis : 365 * 86_400_000L);
        all.put("SLURM_JOB_END_TIME", Long.toString(endAt / 1_000));
    }

    private void ofTasks(Map<String, String> all) {
        int perNode = order.spec().launch().ranks(order.allocation().gpuCount());
        String nodes = Integer.toString(place.workers());
        String tasks = Integer.toString(place.workers() * perNode);
        String list = HostList.of(hosts);
        all.put("SLURM_JOB_NODELIST", list);
        all.put("SLURM_NODELIST", list);
        all.put("SLURM_JOB_NUM_NODES", nodes);
        all.put("SLURM_NNODES", nodes);
        // Lightning takes SLURM_NTASKS as a sign that its ranks are started for it.
        if (fromJobFile(order) || order.spec().launch().ranksPerWorker() > 0) {
            all.put("SLURM_NTASKS", tasks);
            all.put("SLURM_NPROCS", tasks);
        }
        all.put("SLURM_TASKS_PER_NODE", counts(tasksOfNodes(perNode)));
        all.put(
                "SLURM_JOB_CPUS_PER_NODE",
                counts(Collections.nCopies(place.workers(), Integer.toString(cores))));
        if (fromJobFile(order)) {
            all.put("SLURM_NTASKS_PER_NODE", Integer.toString(perNode));
            all.put("SLURM_CPUS_PER_TASK", Integer.toString(Math.max(1, cores / perNode)));
            all.put("SLURM_GPUS_PER_NODE", Integer.toString(order.allocation().gpuCount()));
        }
        // The script itself is the first task of its node, as under Slurm.
        for (String first :
                List.of("SLURM_PROCID", "SLURM_LOCALID", "SLURM_NODEID", "SLURM_GTIDS")) {
            all.put(first, "0");
        }
    }

    /// Where the tasks do not divide evenly, the first nodes have one more.
    private List<String> tasksOfNodes(int perNode) {
        String named = order.spec().environment().getOrDefault("SLURM_NTASKS", "");
        int nodes = place.workers();
        int tasks =
                !fromJobFile(order) && named.matches("[1-9]\\d{0,6}")
                        ? Integer.parseInt(named)
                        : nodes * perNode;
        return IntStream.range(0, nodes)
                .mapToObj(node -> Integer.toString(tasks / nodes + (node < tasks % nodes ? 1 : 0)))
                .toList();
    }

    private void ofNode(Map<String, String> all, String block, String rack) {
        String host = hosts.get(place.place());
        all.put("SLURMD_NODENAME", host);
        all.put("SLURM_CPUS_ON_NODE", Integer.toString(cores));
        if (fromJobFile(order) || order.allocation().gpuCount() > 0) {
            all.put("SLURM_GPUS_ON_NODE", Integer.toString(order.allocation().gpuCount()));
            all.put("SLURM_JOB_GPUS", all.getOrDefault("CUDA_VISIBLE_DEVICES", ""));
        }
        String address = host;
        String pattern = "node";
        for (String level : List.of(rack, block)) {
            if (!level.isEmpty()) {
                address = level + "." + address;
                pattern = "switch." + pattern;
            }
        }
        all.put("SLURM_TOPOLOGY_ADDR", address);
        all.put("SLURM_TOPOLOGY_ADDR_PATTERN", pattern);
    }

    /// {@return counts in Slurm's short form, such as `8(x16),4`}
    public static String counts(List<String> counts) {
        StringBuilder text = new StringBuilder();
        int from = 0;
        while (from < counts.size()) {
            int to = from + 1;
            while (to < counts.size() && counts.get(to).equals(counts.get(from))) {
                to++;
            }
            text.append(text.isEmpty() ? "" : ",").append(counts.get(from));
            if (to - from > 1) {
                text.append("(x").append(to - from).append(')');
            }
            from = to;
        }
        return text.toString();
    }
}
