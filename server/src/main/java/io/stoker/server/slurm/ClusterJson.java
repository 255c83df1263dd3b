package io.stoker.server.slurm;

import io.stoker.model.image.NodeImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.server.view.Views;
import io.stoker.spec.slurm.SlurmText;
import java.util.List;
import java.util.LongSummaryStatistics;

/// Nodes, partitions and reservations in `--json`.
record ClusterJson(Views views, String user) {
    JsonTree node(NodeImage node, List<String> partitions) {
        NodeSpec spec = node.spec();
        int cores = NodeWords.cores(node);
        int held = NodeWords.heldCores(node);
        return new JsonTree()
                .all("name hostname", spec.name())
                .put("address", NodeWords.address(node))
                .put("state", NodeWords.states(node))
                .put("partitions", partitions)
                .all("cpus effective_cpus cores", cores)
                .put("alloc_cpus", held)
                .put("alloc_idle_cpus", cores - held)
                .all("boards sockets threads weight", 1)
                .put("real_memory", spec.memoryMib())
                .put("alloc_memory", node.heldMemoryMib())
                .number("free_mem", spec.memoryMib() - node.heldMemoryMib())
                .put("temporary_disk", spec.scratchMib())
                .all("features active_features", NodeWords.features(node))
                .text("gres", NodeWords.gres(node))
                .put("gres_used", NodeWords.gresUsed(node))
                .put("tres", NodeWords.resources(List.of(node)))
                .put(
                        "tres_used",
                        "cpu=%d,mem=%dM,gres/gpu=%d"
                                .formatted(held, node.heldMemoryMib(), NodeWords.heldGpus(node)))
                .put("reason", reason(node))
                .number("reason_changed_at", node.stateSince() / 1_000)
                .put("version", SlurmText.RELEASE)
                .put("cpu_load", 0)
                .all("architecture comment extra operating_system reservation", "");
    }

    JsonTree partition(QueueSpec queue) {
        List<NodeImage> nodes = NodeWords.of(views, queue, NodeWords.real(views));
        QueueAdmission rules = views.admission(queue.name());
        return new JsonTree()
                .put("name", queue.name())
                .put("cluster", "stoker")
                .put(
                        "partition.state",
                        List.of(views.pausedBy(queue.name()).isPresent() ? "DOWN" : "UP"))
                .put(
                        "flags",
                        queue.name().equals(NodeWords.defaultPartition(views, user))
                                ? List.of("DEFAULT")
                                : List.of())
                .put("nodes.configured", NodeWords.names(nodes))
                .put("nodes.total", nodes.size())
                .put("cpus.total", nodes.stream().mapToLong(NodeWords::cores).sum())
                .put("tres.configured", NodeWords.resources(nodes))
                .limit("defaults.time", rules.defaultTimeMillis())
                .limit("maximums.time", rules.maxTimeMillis())
                .limit("maximums.nodes", 0)
                .put("minimums.nodes", 0)
                .all("priority.job_factor priority.tier", 1)
                .all(
                        "accounts.allowed accounts.deny groups.allowed qos.allowed qos.deny qos.assigned",
                        "");
    }

    JsonTree reservation(ReservationImage one) {
        List<NodeImage> nodes =
                one.nodes().stream().flatMap(id -> views.node(id).stream()).toList();
        return new JsonTree()
                .put("name", one.spec().name())
                .number("start_time", one.startAt() / 1_000)
                .number("end_time", one.endAt() == Long.MAX_VALUE ? -1 : one.endAt() / 1_000)
                .put("node_list", NodeWords.names(nodes))
                .put("node_count", nodes.size())
                .put("tres", NodeWords.resources(nodes))
                .put("flags", one.spec().maintenance() ? List.of("MAINT") : List.of());
    }

    /// {@return an item of `sinfo`: nodes of one size and state}
    JsonTree alike(QueueSpec queue, List<NodeImage> nodes, int busy, int idle) {
        NodeImage first = nodes.getFirst();
        long cores = (long) NodeWords.cores(first) * nodes.size();
        long held = nodes.stream().mapToLong(NodeWords::heldCores).sum();
        boolean usable = busy + idle > 0;
        LongSummaryStatistics memory =
                nodes.stream().mapToLong(NodeImage::heldMemoryMib).summaryStatistics();
        return new JsonTree()
                .put("node.state", NodeWords.states(first))
                .put("nodes.allocated", busy)
                .put("nodes.idle", idle)
                .put("nodes.other", nodes.size() - busy - idle)
                .put("nodes.total", nodes.size())
                .all(
                        "nodes.nodes nodes.hostnames",
                        nodes.stream().map(node -> node.spec().name()).toList())
                .put("nodes.addresses", nodes.stream().map(NodeWords::address).toList())
                .put("cpus.allocated", held)
                .put("cpus.idle", usable ? cores - held : 0)
                .put("cpus.other", usable ? 0 : cores - held)
                .put("cpus.total", cores)
                .all(
                        "cpus.minimum cpus.maximum cores.minimum cores.maximum",
                        NodeWords.cores(first))
                .all(
                        "sockets.minimum sockets.maximum threads.minimum threads.maximum weight.minimum weight.maximum",
                        1)
                .all("memory.minimum memory.maximum", first.spec().memoryMib())
                .number("memory.free.minimum", first.spec().memoryMib() - memory.getMax())
                .number("memory.free.maximum", first.spec().memoryMib() - memory.getMin())
                .put("memory.allocated", memory.getMax())
                .all("features.total features.active", String.join(",", NodeWords.features(first)))
                .text("gres.total", NodeWords.gres(first))
                .put("gres.used", NodeWords.gresUsed(first))
                .put("reason.description", reason(first))
                .put("cluster", "stoker")
                .all("comment extra reservation reason.user", "")
                .put("partition", partition(queue));
    }

    private static String reason(NodeImage node) {
        return NodeWords.reason(node).equals("none") ? "" : NodeWords.reason(node);
    }
}
