package io.stoker.agent.launch;

import io.stoker.model.text.HostList;
import io.stoker.model.worker.Order;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What `jax.distributed.initialize()` reads. It takes rank and size only from Slurm's or Open
/// MPI's variables. Those change how other frameworks start, so only `launcher: jax` sets them.
final class JaxVariables {
    private JaxVariables() {}

    /// @param ranks processes of the worker, which divide its GPUs
    /// @param index this one's number among them
    static void put(
            Order.StartWorker order,
            GangPlace place,
            int ranks,
            int index,
            Map<String, String> variables) {
        String host = order.gang().masterAddress();
        variables.put(
                "JAX_COORDINATOR_ADDRESS",
                (host.contains(":") ? "[" + host + "]" : host) + ":" + order.gang().masterPort());
        variables.put("SLURM_JOB_ID", Long.toString(order.jobId()));
        variables.put("SLURM_STEP_NODELIST", HostList.of(place.nodes()));
        variables.put("SLURM_NTASKS", Integer.toString(place.span().workers() * ranks));
        variables.put("SLURM_PROCID", Integer.toString(place.span().place() * ranks + index));
        variables.put("SLURM_LOCALID", Integer.toString(index));
        int gpus = order.allocation().gpuCount();
        int first = index * gpus / ranks;
        variables.put(
                "JAX_LOCAL_DEVICE_IDS",
                IntStream.range(first, Math.max(first + 1, (index + 1) * gpus / ranks))
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(",")));
    }
}
