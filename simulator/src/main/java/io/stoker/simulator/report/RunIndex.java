package io.stoker.simulator.report;

import io.stoker.scheduler.job.Endings;
import java.util.Arrays;

/// The jobs and nodes of a run by their numbers, which are dense.
final class RunIndex {
    private JobLine[] jobs = new JobLine[1_024];
    private NodeMirror[] nodes = new NodeMirror[64];

    void add(JobLine line) {
        int slot = Math.toIntExact(line.id);
        if (slot >= jobs.length) {
            jobs = Arrays.copyOf(jobs, Math.max(slot + 1, jobs.length * 2));
        }
        jobs[slot] = line;
    }

    void add(int nodeId, NodeMirror node) {
        if (nodeId >= nodes.length) {
            nodes = Arrays.copyOf(nodes, Math.max(nodeId + 1, 2 * nodes.length));
        }
        nodes[nodeId] = node;
    }

    JobLine job(long id) {
        return jobs[Math.toIntExact(id)];
    }

    NodeMirror node(int id) {
        NodeMirror node = id < nodes.length ? nodes[id] : null;
        if (node == null) {
            throw new IllegalStateException(
                    "an event names node %d, which never joined".formatted(id));
        }
        return node;
    }

    /// Reads what the end of these workers will, see [Endings].
    void prefetch(Endings soon) {
        long sum = 0;
        for (int i = 0; i < soon.count(); i++) {
            JobLine line = job(soon.jobId(i));
            sum += line.id + line.ranArea + line.attempts + line.held.size();
        }
        for (int i = 0; i < soon.count(); i++) {
            NodeMirror node = node(soon.nodeId(i));
            sum += node.freeCpuMilli + node.freeMilli.length;
        }
        for (int i = 0; i < soon.count(); i++) {
            JobLine line = job(soon.jobId(i));
            sum += line.held.isEmpty() ? 0 : line.held.getFirst().stillHeld;
        }
        soon.keep(sum);
    }
}
