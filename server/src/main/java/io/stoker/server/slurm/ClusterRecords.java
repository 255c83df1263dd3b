package io.stoker.server.slurm;

import io.stoker.model.ArrayRules;
import io.stoker.model.HostList;
import io.stoker.model.NodeImage;
import io.stoker.model.NodeSpec;
import io.stoker.model.QueueAdmission;
import io.stoker.model.QueueSpec;
import io.stoker.model.Realm;
import io.stoker.model.ReservationImage;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// What `scontrol show` prints of nodes, partitions, reservations and the configuration.
final class ClusterRecords {
    private ClusterRecords() {}

    static List<String> node(NodeImage node) {
        NodeSpec spec = node.spec();
        String tres = "cpu=%d,mem=%dM,gres/gpu=%d";
        return List.of(
                "NodeName=%s NodeAddr=%s NodeHostName=%s"
                        .formatted(spec.name(), spec.address(), spec.name()),
                "CPUAlloc=%d CPUTot=%d".formatted(NodeWords.heldCores(node), NodeWords.cores(node)),
                "Gres=%s GresUsed=gpu:%d".formatted(NodeWords.gres(node), NodeWords.heldGpus(node)),
                "RealMemory=%d AllocMem=%d".formatted(spec.memoryMib(), node.heldMemoryMib()),
                "CfgTRES="
                        + tres.formatted(
                                NodeWords.cores(node), spec.memoryMib(), spec.gpus().size()),
                "AllocTRES="
                        + tres.formatted(
                                NodeWords.heldCores(node),
                                node.heldMemoryMib(),
                                NodeWords.heldGpus(node)),
                "State=%s%s Reason=%s"
                        .formatted(
                                NodeWords.use(node).word.toUpperCase(Locale.ROOT),
                                NodeWords.mark(node),
                                NodeWords.reason(node)));
    }

    static List<String> partition(QueueSpec queue, Views views, String user) {
        QueueAdmission rules = views.admission(queue.name());
        List<NodeImage> nodes =
                views.nodes().stream().filter(node -> node.spec().realm() == Realm.REAL).toList();
        return List.of(
                "PartitionName=" + queue.name(),
                "Default=%s DefaultTime=%s MaxTime=%s MaxNodes=UNLIMITED"
                        .formatted(
                                queue.name().equals(views.defaultQueue(user)) ? "YES" : "NO",
                                SlurmWords.spanOr(rules.defaultTimeMillis(), "NONE"),
                                SlurmWords.spanOr(rules.maxTimeMillis(), "UNLIMITED")),
                "Nodes=" + HostList.of(nodes.stream().map(node -> node.spec().name()).toList()),
                "State=%s TotalCPUs=%d TotalNodes=%d"
                        .formatted(
                                queue.paused() ? "DOWN" : "UP",
                                nodes.stream().mapToLong(NodeWords::cores).sum(),
                                nodes.size()));
    }

    static List<String> reservation(ReservationImage one, Views views) {
        List<String> nodes =
                one.nodes().stream()
                        .map(views::node)
                        .flatMap(Optional::stream)
                        .map(node -> node.spec().name())
                        .toList();
        return List.of(
                "ReservationName=%s StartTime=%s EndTime=%s"
                        .formatted(
                                one.spec().name(),
                                SlurmWords.time(one.startAt()),
                                SlurmWords.time(one.endAt() == Long.MAX_VALUE ? 0 : one.endAt())),
                "Nodes=%s NodeCnt=%d Flags=%s"
                        .formatted(
                                HostList.of(nodes),
                                nodes.size(),
                                one.spec().maintenance() ? "MAINT" : ""),
                "State=" + (one.open() ? "ACTIVE" : "INACTIVE"));
    }

    static String config(Views views) {
        String line = "%-23s = %s\n";
        return line.formatted("ClusterName", "stoker")
                + line.formatted("GresTypes", "gpu")
                + line.formatted("MaxArraySize", ArrayRules.MAX_TASKS)
                + line.formatted("MpiDefault", "none")
                + line.formatted(
                        "PreemptMode",
                        views.policy().preemption().equals("off") ? "OFF" : "REQUEUE")
                + line.formatted(
                        "SchedulerType",
                        views.policy().backfill().equals("none")
                                ? "sched/builtin"
                                : "sched/backfill")
                + line.formatted("SelectType", "select/cons_tres");
    }
}
