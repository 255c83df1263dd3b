package io.stoker.server.slurm;

import io.stoker.model.ArrayRules;
import io.stoker.model.image.NodeImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.text.HostList;
import io.stoker.server.view.Views;
import io.stoker.spec.slurm.SlurmText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What `scontrol show` prints of nodes, partitions, reservations and the configuration.
record ClusterRecords(Views views, String user, TimeStyle style) {

    List<String> node(NodeImage node, List<String> partitions) {
        NodeSpec spec = node.spec();
        String tres = "cpu=%d,mem=%dM,gres/gpu=%d";
        return List.of(
                "NodeName=%s CoresPerSocket=%d".formatted(spec.name(), NodeWords.cores(node)),
                "CPUAlloc=%d CPUEfctv=%2$d CPUTot=%2$d CPULoad=N/A"
                        .formatted(NodeWords.heldCores(node), NodeWords.cores(node)),
                "AvailableFeatures=" + NodeWords.featureText(node),
                "ActiveFeatures=" + NodeWords.featureText(node),
                "Gres=" + NodeWords.gres(node),
                "GresUsed=" + NodeWords.gresUsed(node),
                "NodeAddr=%s NodeHostName=%s Version=%s"
                        .formatted(NodeWords.address(node), spec.name(), SlurmText.RELEASE),
                "RealMemory=%d AllocMem=%d FreeMem=%d Sockets=1 Boards=1"
                        .formatted(
                                spec.memoryMib(),
                                node.heldMemoryMib(),
                                spec.memoryMib() - node.heldMemoryMib()),
                "State=%s ThreadsPerCore=1 TmpDisk=%d Weight=1"
                        .formatted(String.join("+", NodeWords.states(node)), spec.scratchMib()),
                "Partitions=" + String.join(",", partitions),
                "CfgTRES="
                        + tres.formatted(
                                NodeWords.cores(node), spec.memoryMib(), spec.gpus().size()),
                "AllocTRES="
                        + tres.formatted(
                                NodeWords.heldCores(node),
                                node.heldMemoryMib(),
                                NodeWords.heldGpus(node)),
                "Reason=" + NodeWords.reason(node));
    }

    List<String> partition(QueueSpec queue) {
        QueueAdmission rules = views.admission(queue.name());
        List<NodeImage> nodes = NodeWords.of(views, queue, NodeWords.real(views));
        return List.of(
                "PartitionName=" + queue.name(),
                "AllowGroups=ALL AllowAccounts=ALL AllowQos=ALL QoS=N/A",
                "Default=%s DefaultTime=%s MaxTime=%s MaxNodes=UNLIMITED MinNodes=0 MaxCPUsPerNode=UNLIMITED"
                        .formatted(
                                queue.name().equals(NodeWords.defaultPartition(views, user))
                                        ? "YES"
                                        : "NO",
                                rules.defaultTimeMillis() == 0
                                        ? "NONE"
                                        : SlurmWords.clock(rules.defaultTimeMillis()),
                                rules.maxTimeMillis() == 0
                                        ? "UNLIMITED"
                                        : SlurmWords.clock(rules.maxTimeMillis())),
                "Nodes=" + (nodes.isEmpty() ? "(null)" : NodeWords.names(nodes)),
                "PriorityJobFactor=1 PriorityTier=%d OverSubscribe=NO"
                        .formatted(NodeWords.tier(queue)),
                "State=%s TotalCPUs=%d TotalNodes=%d"
                        .formatted(
                                views.pausedBy(queue.name()).isPresent() ? "DOWN" : "UP",
                                nodes.stream().mapToLong(NodeWords::cores).sum(),
                                nodes.size()),
                "DefMemPerNode=UNLIMITED MaxMemPerNode=UNLIMITED",
                "TRES=" + NodeWords.resources(nodes));
    }

    List<String> reservation(ReservationImage one) {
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
                                style.text(one.startAt()),
                                style.text(one.endAt() == Long.MAX_VALUE ? 0 : one.endAt())),
                "Nodes=%s NodeCnt=%d Flags=%s"
                        .formatted(
                                HostList.of(nodes),
                                nodes.size(),
                                one.spec().maintenance() ? "MAINT" : ""),
                "State=" + (one.open() ? "ACTIVE" : "INACTIVE"));
    }

    /// Racks are Slurm's leaf switches.
    String topology() {
        Map<String, List<NodeImage>> racks =
                NodeWords.real(views).stream()
                        .filter(node -> !node.spec().rack().isEmpty())
                        .collect(
                                Collectors.groupingBy(
                                        node -> node.spec().rack(),
                                        TreeMap::new,
                                        Collectors.toList()));
        return racks.entrySet().stream()
                .map(rack ->
                        "SwitchName=%s Level=0 LinkSpeed=1 Nodes=%s\n"
                                .formatted(rack.getKey(), NodeWords.names(rack.getValue())))
                .collect(Collectors.joining());
    }

    String config(long now) {
        String line = "%-23s = %s\n";
        return "Configuration data as of "
                + style.text(now)
                + "\n"
                + line.formatted("AccountingStorageType", "accounting_storage/slurmdbd")
                + line.formatted("AccountingStoreFlags", "job_comment")
                + line.formatted("ClusterName", "stoker")
                + line.formatted("GresTypes", "gpu")
                + line.formatted("MaxArraySize", ArrayRules.MAX_TASKS)
                + line.formatted("MaxJobCount", QueueSpec.MAX_JOBS)
                + line.formatted("MinJobAge", JobLines.MIN_JOB_AGE_SECONDS + " sec")
                + line.formatted("MpiDefault", "(null)")
                + line.formatted(
                        "PreemptMode",
                        views.policy().preemption().equals("off") ? "OFF" : "REQUEUE")
                + line.formatted(
                        "SchedulerType",
                        views.policy().backfill().equals("none")
                                ? "sched/builtin"
                                : "sched/backfill")
                + line.formatted("SelectType", "select/cons_tres")
                + line.formatted("SelectTypeParameters", "CR_CORE_MEMORY")
                + line.formatted("SLURM_VERSION", SlurmText.RELEASE);
    }
}
