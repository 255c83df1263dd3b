package io.stoker.server.slurm;

import io.stoker.model.capacity.Realm;
import io.stoker.model.image.NodeImage;
import io.stoker.model.node.NodeState;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.text.HostList;
import io.stoker.server.port.ScriptCommands.Question;
import io.stoker.server.slurm.LineFormat.Field;
import io.stoker.server.slurm.NodeWords.Use;
import io.stoker.server.view.Views;
import io.stoker.spec.slurm.SlurmText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// `sinfo`: real nodes by queue and state.
record NodeLines(Views views, String defaultQueue, TimeStyle style) {
    private static final String USUAL = "%#P %.5a %.10l %.6D %.6t %N";
    private static final String LONG = "%#P %.5a %.10l %.10s %.4r %.8h %.10g %.6D %.11T %.11i %N";
    private static final String LONG_BY_NODE =
            "%#N %.6D %#P %.11T %4c %.8z %.6m %.8d %.6w %.8f %20E";
    private static final String FOR_JSON =
            "Partition,StateLong,CPUs,Memory,Gres,GresUsed,Features,Reason";
    private static final String SUMMARY = "%#P %.5a %.10l %.16F %N";
    private static final String BY_NODE = "%#N %.6D %#P %6t";
    private static final String REASONS = "%20E %9u %19H %N";

    /// Fields that tell about all nodes of a line; the others are alike in a line.
    private static final String TOGETHER = "DNFAC";

    private static final List<Field<Line>> FIELDS =
            List.of(
                    new Field<>(
                            "P",
                            "Partition",
                            "PARTITION",
                            line -> line.queue() + (line.isDefault() ? "*" : "")),
                    new Field<>("R", "PartitionName", "PARTITION", Line::queue),
                    new Field<>(
                            "a",
                            "Available",
                            "AVAIL",
                            line -> line.spec().paused() ? "down" : "up"),
                    new Field<>(
                            "l",
                            "Time",
                            "TIMELIMIT",
                            line -> SlurmWords.spanOr(line.rules().maxTimeMillis(), "infinite")),
                    new Field<>(
                            "L",
                            "DefaultTime",
                            "DEFAULTTIME",
                            line -> SlurmWords.spanOr(line.rules().defaultTimeMillis(), "n/a")),
                    new Field<>("D", "Nodes", "NODES", line -> "" + line.nodes().size()),
                    new Field<>(
                            "t",
                            "StateCompact",
                            "STATE",
                            line ->
                                    NodeWords.use(line.first()).letters
                                            + NodeWords.mark(line.first())),
                    new Field<>(
                            "T",
                            "StateLong StateComplete",
                            "STATE",
                            line ->
                                    NodeWords.use(line.first()).word
                                            + NodeWords.mark(line.first())),
                    new Field<>(
                            "N",
                            "NodeList",
                            "NODELIST",
                            line ->
                                    HostList.of(
                                            line.nodes().stream()
                                                    .map(one -> one.spec().name())
                                                    .toList())),
                    new Field<>("n", "NodeHost", "HOSTNAMES", line -> line.first().spec().name()),
                    new Field<>(
                            "o", "NodeAddr", "NODE_ADDR", line -> line.first().spec().address()),
                    new Field<>(
                            "F",
                            "NodeAIOT",
                            "NODES(A/I/O/T)",
                            line ->
                                    "%d/%d/%d/%d"
                                            .formatted(
                                                    busy(line),
                                                    idle(line),
                                                    other(line),
                                                    line.nodes().size())),
                    new Field<>("A", "NodeAI", "NODES(A/I)", line -> busy(line) + "/" + idle(line)),
                    new Field<>("C", "CPUsState", "CPUS(A/I/O/T)", NodeLines::cores),
                    new Field<>("c", "CPUs", "CPUS", line -> "" + NodeWords.cores(line.first())),
                    new Field<>(
                            "m", "Memory", "MEMORY", line -> "" + line.first().spec().memoryMib()),
                    new Field<>(
                            "", "AllocMem", "ALLOCMEM", line -> "" + line.first().heldMemoryMib()),
                    new Field<>(
                            "e",
                            "FreeMem",
                            "FREE_MEM",
                            line ->
                                    ""
                                            + (line.first().spec().memoryMib()
                                                    - line.first().heldMemoryMib())),
                    new Field<>(
                            "d", "Disk", "TMP_DISK", line -> "" + line.first().spec().scratchMib()),
                    new Field<>("G", "Gres", "GRES", line -> NodeWords.gres(line.first())),
                    new Field<>(
                            "", "GresUsed", "GRES_USED", line -> NodeWords.gresUsed(line.first())),
                    new Field<>("E", "Reason", "REASON", line -> NodeWords.reason(line.first())),
                    new Field<>("uU", "User UserLong", "USER", _ -> "Unknown"),
                    new Field<>(
                            "H",
                            "TimeStamp",
                            "TIMESTAMP",
                            line -> line.style().text(line.first().stateSince())),
                    new Field<>(
                            "f",
                            "Features",
                            "AVAIL_FEATURES",
                            line -> NodeWords.featureText(line.first())),
                    new Field<>(
                            "b",
                            "features_act",
                            "ACTIVE_FEATURES",
                            line -> NodeWords.featureText(line.first())),
                    new Field<>("O", "CPUsLoad", "CPU_LOAD", _ -> "N/A"),
                    new Field<>(
                            "p",
                            "PriorityTier",
                            "PRIO_TIER",
                            line -> "" + NodeWords.tier(line.spec())),
                    new Field<>("I", "PriorityJobFactor", "PRIO_JOB_FACTOR", _ -> "1"),
                    new Field<>("r", "Root", "ROOT", _ -> "no"),
                    new Field<>("i", "Reservation", "RESERVATION", _ -> ""),
                    new Field<>("S", "AllocNodes", "ALLOCNODES", _ -> "all"),
                    new Field<>("B", "MaxCPUsPerNode", "MAX_CPUS_PER_NODE", _ -> "UNLIMITED"),
                    new Field<>("v", "Version", "VERSION", _ -> SlurmText.RELEASE),
                    new Field<>("w", "Weight", "WEIGHT", _ -> "1"),
                    new Field<>("g", "Groups", "GROUPS", _ -> "all"),
                    new Field<>("s", "Size", "JOB_SIZE", _ -> "1-infinite"),
                    new Field<>("h", "OverSubscribe", "OVERSUBS", _ -> "NO"),
                    new Field<>(
                            "z",
                            "SocketCoreThread",
                            "S:C:T",
                            line -> "1:" + NodeWords.cores(line.first()) + ":1"),
                    new Field<>("X", "Sockets", "SOCKETS", _ -> "1"),
                    new Field<>("Y", "Cores", "CORES", line -> "" + NodeWords.cores(line.first())),
                    new Field<>("Z", "Threads", "THREADS", _ -> "1"),
                    new Field<>("V", "Cluster", "CLUSTER", _ -> "stoker"));

    /// Nodes that one line is about.
    private record Line(
            QueueSpec spec,
            boolean isDefault,
            QueueAdmission rules,
            TimeStyle style,
            List<NodeImage> nodes) {
        String queue() {
            return spec.name();
        }

        NodeImage first() {
            return nodes.getFirst();
        }

        int count(Predicate<NodeImage> wanted) {
            return (int) nodes.stream().filter(wanted).count();
        }

        int sum(ToIntFunction<NodeImage> number) {
            return nodes.stream().mapToInt(number).sum();
        }
    }

    /// {@return what `sinfo` prints}
    String text(Question question, long now) {
        Map<String, String> options = question.options();
        boolean json = options.containsKey("json");
        boolean byNode = options.containsKey("Node");
        boolean reasons = options.containsKey("list-reasons");
        String usual =
                reasons
                        ? REASONS
                        : byNode
                                ? options.containsKey("long") ? LONG_BY_NODE : BY_NODE
                                : options.containsKey("summarize")
                                        ? SUMMARY
                                        : options.containsKey("long") ? LONG : USUAL;
        LineFormat<Line> format =
                new LineFormat<>(FIELDS, json ? Map.of("Format", FOR_JSON) : options, usual);
        // Where no column tells partitions apart, each node counts once.
        boolean once =
                !byNode
                        && format.fields().stream()
                                .noneMatch(field -> field.letters().matches("[PRalL]"));
        List<Line> lines = new ArrayList<>();
        List<NodeImage> nodes = nodes(options, reasons);
        Optional<List<String>> wanted = words(options, "partition");
        List<QueueSpec> chosen =
                wanted.map(names ->
                                views.queues().stream()
                                        .filter(queue ->
                                                names.contains(
                                                        queue.name().toLowerCase(Locale.ROOT)))
                                        .toList())
                        .orElseGet(() -> NodeWords.partitions(views));
        if ((reasons || once) && !chosen.isEmpty()) {
            Set<NodeImage> inAny = Collections.newSetFromMap(new IdentityHashMap<>());
            chosen.forEach(queue -> inAny.addAll(NodeWords.of(views, queue, nodes)));
            lines.addAll(
                    lines(
                            chosen.getFirst(),
                            nodes.stream().filter(inAny::contains).toList(),
                            format,
                            byNode));
        } else {
            chosen.forEach(queue ->
                    lines.addAll(lines(queue, NodeWords.of(views, queue, nodes), format, byNode)));
        }
        lines.sort(LineFormat.order(FIELDS, options.getOrDefault("sort", byNode ? "N" : "")));
        if (json) {
            var shapes = new ClusterJson(views, question.user());
            return JsonTree.document(
                    question,
                    now,
                    "sinfo",
                    lines.stream()
                            .map(line ->
                                    shapes.alike(
                                            line.spec(), line.nodes(), busy(line), idle(line))));
        }
        return style.preamble(options, now) + format.text(!options.containsKey("noheader"), lines);
    }

    private List<NodeImage> nodes(Map<String, String> options, boolean reasons) {
        Optional<List<String>> states = words(options, "states");
        List<String> names = HostList.names(options.getOrDefault("nodes", ""));
        return views.nodes().stream()
                .filter(node -> node.spec().realm() == Realm.REAL)
                .filter(node -> names.isEmpty() || names.contains(node.spec().name()))
                .filter(node -> !options.containsKey("dead") || node.state() != NodeState.UP)
                .filter(node -> !options.containsKey("responding") || node.state() == NodeState.UP)
                .filter(node -> !reasons || !NodeWords.reason(node).equals("none"))
                .filter(node -> {
                    Use use = NodeWords.use(node);
                    return states.isEmpty()
                            || states.get().contains("all")
                            || states.get().contains("drain") && node.drained()
                            || states.get().contains(use.letters)
                            || states.get().contains(use.word);
                })
                .toList();
    }

    private static Optional<List<String>> words(Map<String, String> options, String name) {
        return Optional.ofNullable(options.get(name))
                .map(text -> Arrays.asList(text.toLowerCase(Locale.ROOT).split(",")));
    }

    /// Nodes that look alike in all fields are one line.
    private List<Line> lines(
            QueueSpec queue, List<NodeImage> nodes, LineFormat<Line> format, boolean byNode) {
        Map<String, List<NodeImage>> alike = new LinkedHashMap<>();
        for (NodeImage node : nodes) {
            Line alone =
                    new Line(
                            queue.withPaused(views.pausedBy(queue.name()).isPresent()),
                            queue.name().equals(defaultQueue),
                            views.admission(queue.name()),
                            style,
                            List.of(node));
            StringBuilder key = new StringBuilder(byNode ? node.spec().name() : "");
            for (Field<Line> field : format.fields()) {
                boolean sums = !field.letters().isEmpty() && TOGETHER.contains(field.letters());
                key.append('\n').append(sums ? "" : field.value().apply(alone));
            }
            alike.computeIfAbsent(key.toString(), _ -> new ArrayList<>()).add(node);
        }
        return alike.values().stream()
                .map(some ->
                        new Line(
                                queue.withPaused(views.pausedBy(queue.name()).isPresent()),
                                queue.name().equals(defaultQueue),
                                views.admission(queue.name()),
                                style,
                                some))
                .toList();
    }

    private static int busy(Line line) {
        return line.count(node ->
                NodeWords.use(node) == Use.ALLOCATED
                        || NodeWords.use(node) == Use.MIXED
                        || NodeWords.use(node) == Use.DRAINING);
    }

    private static int idle(Line line) {
        return line.count(node -> NodeWords.use(node) == Use.IDLE);
    }

    private static int other(Line line) {
        return line.nodes().size() - busy(line) - idle(line);
    }

    private static String cores(Line line) {
        int all = line.sum(NodeWords::cores);
        int held = line.sum(NodeWords::heldCores);
        int away =
                line.sum(node ->
                        NodeWords.use(node) == Use.DOWN || NodeWords.use(node) == Use.DRAINED
                                ? NodeWords.cores(node) - NodeWords.heldCores(node)
                                : 0);
        return "%d/%d/%d/%d".formatted(held, all - held - away, away, all);
    }
}
