package io.stoker.agent.launch;

import io.stoker.model.JobSpec;
import io.stoker.model.gang.MpiJob;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A gang's nodes as `NAME slots=N` lines, which Open MPI, DeepSpeed and Horovod read. DeepSpeed
/// takes slots for GPUs, and refuses a name that comes twice.
public final class HostFile {
    private HostFile() {}

    /// Writes the file into a worker's folder, and names it in the worker's variables.
    public static void write(Order.StartWorker order, Path folder, Map<String, String> variables)
            throws IOException {
        JobSpec job = order.spec();
        List<String> hosts = order.gang().nodes();
        List<Membership.Peer> peers = order.gang().membership().peers();
        Map<String, Integer> slots = new LinkedHashMap<>();
        for (int i = 0; i < hosts.size(); i++) {
            int gpus =
                    job.roles().isEmpty()
                            ? order.allocation().gpuCount()
                            : job.workerOf(peers.isEmpty() ? i : peers.get(i).rank())
                                    .gpus()
                                    .count();
            slots.merge(
                    hosts.get(i),
                    gpus == 0 || MpiJob.is(job) ? job.launch().ranks(gpus) : gpus,
                    Integer::sum);
        }
        List<String> lines =
                slots.entrySet().stream()
                        .map(one -> one.getKey() + " slots=" + one.getValue())
                        .toList();
        variables.put("STOKER_HOSTFILE", Files.write(folder.resolve("hostfile"), lines).toString());
    }
}
