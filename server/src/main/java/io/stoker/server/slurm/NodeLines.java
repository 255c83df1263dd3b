package io.stoker.server.slurm;

import io.stoker.model.HostList;
import io.stoker.model.JobSpec;
import io.stoker.model.NodeImage;
import io.stoker.model.QueueSpec;
import io.stoker.model.Realm;
import io.stoker.server.slurm.NodeWords.Use;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// `sinfo`: real nodes by queue and state. Every queue may use every node, so each is a partition
/// with all of them.
record NodeLines(Views views) {
    private static final String USUAL = "%#P %.5a %.10l %.6D %.6t %N";
    private static final String LONG = "%#P %.5a %.10l %.6D %.11T %N";
    private static final String SUMMARY = "%#P %.5a %.10l %.16F %N";
    private static final String BY_NODE = "%#N %.6D %#P %6t";
    private static final String REASONS = "%20E %9u %19H %N";

    /// Fields that tell about all nodes of a line; the others are alike in a line.
    private static final String TOGETHER = "DNnFAC";

    /// Nodes that one line is about.
    private record Line(String queue, List<NodeImage> nodes) {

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
    ///
    /// @param options by their long names
    String text(Map<String, String> options) {
        boolean byNode = options.containsKey("Node");
        boolean reasons = options.containsKey("list-reasons");
        String usual =
                reasons
                        ? REASONS
                        : byNode
                                ? BY_NODE
                                : options.containsKey("summarize")
                                        ? SUMMARY
                                        : options.containsKey("long") ? LONG : USUAL;
        LineFormat format = LineFormat.of(options.getOrDefault("format", usual));
        List<Line> lines = new ArrayList<>();
        List<NodeImage> nodes = nodes(options, reasons);
        Optional<List<String>> wanted = words(options, "partition");
        for (QueueSpec queue : views.queues()) {
            if (wanted.isEmpty() || wanted.get().contains(queue.name().toLowerCase(Locale.ROOT))) {
                lines.addAll(lines(queue.name(), nodes, format, byNode));
            }
            if (reasons && !lines.isEmpty()) {
                break;
            }
        }
        return format.text(
                options.containsKey("noheader") ? Optional.empty() : Optional.of(NodeLines::title),
                lines,
                NodeLines::value);
    }

    private List<NodeImage> nodes(Map<String, String> options, boolean reasons) {
        Optional<List<String>> states = words(options, "states");
        List<String> names = HostList.names(options.getOrDefault("nodes", ""));
        return views.nodes().stream()
                .filter(node -> node.spec().realm() == Realm.REAL)
                .filter(node -> names.isEmpty() || names.contains(node.spec().name()))
                .filter(node -> !reasons || !NodeWords.reason(node).equals("none"))
                .filter(node -> {
                    Use use = NodeWords.use(node);
                    return states.isEmpty()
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
    private static List<Line> lines(
            String queue, List<NodeImage> nodes, LineFormat format, boolean byNode) {
        Map<String, List<NodeImage>> alike = new LinkedHashMap<>();
        for (NodeImage node : nodes) {
            Line alone = new Line(queue, List.of(node));
            StringBuilder key = new StringBuilder(byNode ? node.spec().name() : "");
            for (char letter : format.letters()) {
                key.append('\n').append(TOGETHER.indexOf(letter) < 0 ? value(alone, letter) : "");
            }
            alike.computeIfAbsent(key.toString(), _ -> new ArrayList<>()).add(node);
        }
        return alike.values().stream().map(some -> new Line(queue, some)).toList();
    }

    private static String title(char letter) {
        return switch (letter) {
            case 'P', 'R' -> "PARTITION";
            case 'a' -> "AVAIL";
            case 'l' -> "TIMELIMIT";
            case 'D' -> "NODES";
            case 't', 'T' -> "STATE";
            case 'N' -> "NODELIST";
            case 'n' -> "HOSTNAMES";
            case 'F' -> "NODES(A/I/O/T)";
            case 'A' -> "NODES(A/I)";
            case 'C' -> "CPUS(A/I/O/T)";
            case 'c' -> "CPUS";
            case 'm' -> "MEMORY";
            case 'G' -> "GRES";
            case 'E' -> "REASON";
            case 'u' -> "USER";
            case 'H' -> "TIMESTAMP";
            case 'f' -> "AVAIL_FEATURES";
            case '%' -> "%";
            default -> "?";
        };
    }

    private static String value(Line line, char letter) {
        NodeImage node = line.first();
        Use use = NodeWords.use(node);
        String star = line.queue().equals(JobSpec.DEFAULT_QUEUE) ? "*" : "";
        return switch (letter) {
            case 'P' -> line.queue() + star;
            case 'R' -> line.queue();
            case 'a' -> "up";
            case 'l' -> "infinite";
            case 'D' -> Integer.toString(line.nodes().size());
            case 't' -> use.letters + NodeWords.mark(node);
            case 'T' -> use.word + NodeWords.mark(node);
            case 'N', 'n' ->
                    HostList.of(line.nodes().stream().map(one -> one.spec().name()).toList());
            case 'F' ->
                    "%d/%d/%d/%d"
                            .formatted(busy(line), idle(line), other(line), line.nodes().size());
            case 'A' -> busy(line) + "/" + idle(line);
            case 'C' -> cores(line);
            case 'c' -> Integer.toString(NodeWords.cores(node));
            case 'm' -> Long.toString(node.spec().memoryMib());
            case 'G' -> NodeWords.gres(node);
            case 'E' -> NodeWords.reason(node);
            case 'u' -> "Unknown";
            case 'H' -> SlurmWords.time(node.stateSince());
            case 'f' -> "(null)";
            case '%' -> "%";
            default -> "?";
        };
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
