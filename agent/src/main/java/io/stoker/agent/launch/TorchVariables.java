package io.stoker.agent.launch;

import io.stoker.model.ElasticRules;
import io.stoker.model.JobSpec;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.RefusedStarts;
import io.stoker.model.gang.NamedLauncher;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.worker.Order;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The variables by which PyTorch finds its gang: those that `init_process_group` reads under
/// `env://`, and the `PET_*` that are the defaults of `torchrun`'s own options.
///
/// @param order what is started
/// @param place where it is in its gang
/// @param ranks training processes of the worker
/// @param devices whether the worker holds real GPUs: `LOCAL_RANK` is then an index into those that
///   it sees, as scripts take it; without them it counts the gang's ranks on the node
public record TorchVariables(Order.StartWorker order, GangPlace place, int ranks, boolean devices) {

    /// Joins and leaves of an elastic gang that a `torchrun` takes before it gives up.
    private static final int ELASTIC_RESTARTS = 10;

    /// Once the least workers are there, `torchrun` waits this long for more. Workers of a gang
    /// start together; its own 30 s would pass at every change of the gang.
    private static final int LAST_CALL_SECONDS = 10;

    /// Launchers, and scripts that may hide one.
    private static final Pattern STARTS_RANKS =
            Pattern.compile(
                    "torchrun|torch\\.distributed\\.(run|launch)|accelerate|deepspeed|\\.sh\\b");

    /// {@return whether the worker is and stays the only one of a job that names no launcher} It is
    /// then no rank: libraries take `RANK` or `LOCAL_RANK` as proof that a launcher has started
    /// them.
    public boolean isLone() {
        JobSpec job = order.spec();
        return place.workers() == 1
                && !NamedLauncher.isIn(job)
                && job.roles().isEmpty()
                && !job.elastic().active()
                && WorkerRetries.of(job).isEmpty();
    }

    /// Adds where the gang meets.
    public void meeting(Map<String, String> variables) {
        variables.put("MASTER_ADDR", order.gang().masterAddress());
        variables.put("MASTER_PORT", Integer.toString(order.gang().masterPort()));
    }

    /// Adds what all ranks of the worker have in common.
    public void common(Map<String, String> variables) {
        meeting(variables);
        put(variables, "WORLD_SIZE", place.span().workers() * ranks);
        put(variables, "LOCAL_WORLD_SIZE", (devices ? 1 : place.localWorkers()) * ranks);
        put(variables, "GROUP_RANK", place.nodePlace());
        put(variables, "ROLE_WORLD_SIZE", place.role().workers() * ranks);
        if (!place.role().name().isEmpty()) {
            variables.put("ROLE_NAME", place.role().name());
        }
        put(variables, "TORCHELASTIC_RESTART_COUNT", RefusedStarts.restarts(order));
        put(variables, "TORCHELASTIC_MAX_RESTARTS", order.spec().retries().maxRetries());
        variables.put("TORCHELASTIC_RUN_ID", runId());
        threads(variables);
    }

    /// Adds the size of each rank's thread pool.
    public void threads(Map<String, String> variables) {
        int cores = order.allocation().cpuMilli() / 1_000 / ranks;
        put(variables, "OMP_NUM_THREADS", Math.max(1, cores));
    }

    /// {@return what tells one rank of the worker from the others}
    ///
    /// @param index its index in the worker, from 0
    public SortedMap<String, String> ofRank(int index) {
        SortedMap<String, String> variables = new TreeMap<>();
        put(variables, "RANK", place.span().place() * ranks + index);
        put(variables, "LOCAL_RANK", (devices ? 0 : place.localPlace() * ranks) + index);
        put(variables, "ROLE_RANK", place.role().place() * ranks + index);
        if (JobFeature.JAX.usedBy(order.spec())) {
            JaxVariables.put(order, place, ranks, index, variables);
        }
        return variables;
    }

    /// Adds the defaults of `torchrun`'s options, so that `torchrun train.py` runs over the gang.
    ///
    /// @param processes ranks that it starts on this worker
    /// @param nodeAddress where other nodes reach this one
    public void torchrun(Map<String, String> variables, int processes, String nodeAddress) {
        ElasticRules elastic = order.spec().elastic();
        String address = order.gang().masterAddress();
        int port = order.gang().masterPort();
        put(variables, "PET_NPROC_PER_NODE", processes);
        if (!elastic.active()) {
            put(variables, "PET_NNODES", place.span().workers());
            put(variables, "PET_NODE_RANK", place.span().place());
            variables.put("PET_MASTER_ADDR", address);
            put(variables, "PET_MASTER_PORT", port);
            return;
        }
        variables.put("PET_NNODES", elastic.minWorkers() + ":" + elastic.maxWorkers());
        variables.put("PET_RDZV_BACKEND", "c10d");
        variables.put("PET_RDZV_ENDPOINT", address + ":" + port);
        variables.put("PET_RDZV_ID", runId());
        // Else torchrun guesses from host names whether it keeps the store, and may find nobody.
        variables.put(
                "PET_RDZV_CONF",
                "is_host=%s,last_call_timeout=%d"
                        .formatted(place.place() == 0 ? "1" : "0", LAST_CALL_SECONDS));
        variables.put("PET_LOCAL_ADDR", nodeAddress);
        put(variables, "PET_MAX_RESTARTS", ELASTIC_RESTARTS);
        // With a shared store, the first members keep its address and a newcomer waits for ever.
        variables.put("TORCH_DISABLE_SHARE_RDZV_TCP_STORE", "1");
    }

    /// Adjusts the variables of a program that may start several ranks by itself.
    ///
    /// @param processes ranks that the worker has room for
    /// @param command the program and its arguments, or the script
    public void severalRanks(Map<String, String> variables, int processes, String command) {
        if (STARTS_RANKS.matcher(command).find()) {
            int cores = order.allocation().cpuMilli() / 1_000 / processes;
            put(variables, "OMP_NUM_THREADS", Math.max(1, cores));
        }
    }

    private String runId() {
        return order.jobId() + "." + order.attempt();
    }

    private static void put(Map<String, String> variables, String name, int value) {
        variables.put(name, Integer.toString(value));
    }
}
