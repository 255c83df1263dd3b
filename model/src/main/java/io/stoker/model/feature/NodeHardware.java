package io.stoker.model.feature;

import io.stoker.model.node.NodeSpec;
import io.stoker.model.reason.NotReady;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/// The labels in which an agent describes its machine. They are part of the registration, so no job
/// is placed before they are known, and a change stops no worker.
public final class NodeHardware {
    /// The GPUs on which CUDA cannot start, by cause: `fabric:0+1/foreign-process:5`.
    public static final String NOT_READY = "stoker/not-ready";

    /// The GPUs of each NUMA node: `0+1/2+3`. Absent where all are on one.
    public static final String GPU_NUMA = "stoker/gpu-numa";

    /// The version of the GPUs' driver, such as `580.65.06`.
    public static final String DRIVER = "driver";

    /// Its first number, which decides the newest CUDA that runs.
    public static final String DRIVER_MAJOR = "driver-major";

    /// The NVLink domain that the node shares with others: cluster UUID, a dot, and clique.
    public static final String NVLINK_DOMAIN = "stoker/nvlink-domain";

    /// The number of RDMA ports that are down, slow or missing. Absent for none.
    public static final String PORTS_DOWN = "stoker/ports-down";

    /// Present where a GPU allows only one process, so that it cannot be shared.
    public static final String EXCLUSIVE = "stoker/exclusive-process";

    /// The GPUs that processes outside Stoker use, and that jobs therefore get last: `0+3`.
    public static final String OUTSIDERS = "stoker/used-outside";

    private NodeHardware() {}

    public static long outsiders(NodeSpec node) {
        return node.labels().get(OUTSIDERS) instanceof String gpus ? mask(node, gpus) : 0;
    }

    /// {@return the mask of the GPUs that take no new work} Unknown causes count too.
    public static long notReady(NodeSpec node) {
        long all = 0;
        for (String part : parts(node, NOT_READY)) {
            all |= mask(node, part);
        }
        return all;
    }

    /// {@return the masks of those GPUs, by cause}
    public static SortedMap<NotReady, Long> causes(NodeSpec node) {
        var causes = new TreeMap<NotReady, Long>();
        for (String part : parts(node, NOT_READY)) {
            causes.merge(NotReady.of(part.split(":", 2)[0]), mask(node, part), (a, b) -> a | b);
        }
        return causes;
    }

    /// {@return why a GPU takes no new work; empty if it is ready}
    public static Optional<NotReady> cause(NodeSpec node, int gpu) {
        return causes(node).entrySet().stream()
                .filter(one -> (one.getValue() >>> gpu & 1) != 0)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /// {@return the node with these GPUs marked too} A GPU keeps its first cause.
    public static NodeSpec withNotReady(NodeSpec node, NotReady cause, long gpus) {
        long added = gpus & ~notReady(node);
        if (added == 0) {
            return node;
        }
        SortedMap<NotReady, Long> causes = causes(node);
        causes.merge(cause, added, (a, b) -> a | b);
        var text = new StringJoiner("/");
        causes.forEach((why, mask) -> text.add(why.code() + ":" + indexes(mask)));
        var labels = new TreeMap<>(node.labels());
        labels.put(NOT_READY, text.toString());
        return node.toBuilder().labels(labels).build();
    }

    /// {@return one mask of GPUs for each NUMA node; none where that makes no difference}
    public static List<Long> numaMasks(NodeSpec node) {
        return parts(node, GPU_NUMA).stream().map(part -> mask(node, part)).toList();
    }

    /// {@return the value of [#GPU_NUMA] for these masks}
    public static String numaLabel(List<Long> masks) {
        return String.join("/", masks.stream().map(NodeHardware::indexes).toList());
    }

    private static List<String> parts(NodeSpec node, String label) {
        String value = node.labels().get(label);
        return value == null ? List.of() : List.of(value.split("/", -1));
    }

    /// A label comes from a node, so whatever names none of its GPUs is left out.
    private static long mask(NodeSpec node, String part) {
        long mask = 0;
        for (String index : part.substring(part.indexOf(':') + 1).split("\\+", -1)) {
            if (index.matches("[0-9]{1,2}") && Integer.parseInt(index) < node.gpus().size()) {
                mask |= 1L << Integer.parseInt(index);
            }
        }
        return mask;
    }

    public static String indexes(long mask) {
        var text = new StringJoiner("+");
        for (long left = mask; left != 0; left &= left - 1) {
            text.add(Integer.toString(Long.numberOfTrailingZeros(left)));
        }
        return text.toString();
    }
}
