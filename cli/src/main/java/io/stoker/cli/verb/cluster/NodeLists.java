package io.stoker.cli.verb.cluster;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.node.Gpu;
import io.stoker.api.node.Node;
import io.stoker.cli.core.Ink;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.ListVerb;
import io.stoker.model.feature.NodeHardware;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `stoker nodes` and `stoker gpus`.
public final class NodeLists {
    private NodeLists() {}

    public static Verb nodes() {
        return new ListVerb<>(
                "nodes",
                "List nodes: their state, GPUs and jobs.",
                List.of(
                        "stoker nodes",
                        "stoker nodes -o wide",
                        "stoker nodes -o name",
                        "stoker nodes --cluster all"),
                (client, filters, max) -> client.nodes().list(filters.with("sort", "name"), max),
                NodeLists::nodeColumns,
                ListVerb.Filter.NODE_STATE,
                ListVerb.Filter.REALM,
                ListVerb.Filter.CLUSTERS);
    }

    public static Verb gpus() {
        return new GpusVerb();
    }

    static Listing<Node> nodeColumns(Ink ink) {
        return new Listing<>(
                "node",
                node -> node.metadata().name(),
                List.of(
                        left("NODE", (Node node) -> node.metadata().name()).from("metadata.name"),
                        left("REALM", (Node node) -> node.spec().realm())
                                .from("spec.realm")
                                .onlyWideUnless(node -> !"real".equals(node.spec().realm())),
                        left("STATE", (Node node) -> node.status().display())
                                .from("status.display")
                                .painted(ink::state),
                        left("GPUS(A/I/F/T)", (Node node) -> counts(node.status().gpus()))
                                .from("status.gpus")
                                .onlyCsv(),
                        count("GPUS", Node.GpuCounts::total),
                        count("USED", Node.GpuCounts::allocated),
                        count("IDLE", Node.GpuCounts::idle),
                        count("FAULTY", Node.GpuCounts::faulted)
                                .onlyWideUnless(node -> node.status().gpus().faulted() > 0),
                        left("TYPE", NodeLists::types).from("spec.gpus.type", "spec.gpus.virtual"),
                        left("RACK", (Node node) -> node.spec().rack()).from("spec.rack"),
                        right("UTIL", (Node node) -> percent(node.status().utilizationRatio()))
                                .from("status.utilizationRatio"),
                        right(
                                        "TEMP",
                                        (Node node) ->
                                                rounded(node.status().maxTemperatureCelsius(), "C"))
                                .from("status.maxTemperatureCelsius"),
                        right("POWER", (Node node) -> rounded(node.status().powerWatts(), "W"))
                                .from("status.powerWatts"),
                        right("JOBS", (Node node) -> node.status().jobs().size())
                                .from("status.jobs"),
                        right("AGE", (Node node) -> Cells.age(node.status().stateSince()))
                                .from("status.stateSince"),
                        right("CPUS", (Node node) -> Cells.milli(node.spec().cpuMilli()))
                                .from("spec.cpuMilli")
                                .onlyWide(),
                        right("MEMORY", (Node node) -> size(node.spec().memoryMib()))
                                .from("spec.memoryMib")
                                .onlyWide(),
                        right("HEARD", NodeLists::heard).from("status.lastHeardSeconds").onlyWide(),
                        left("ADDRESS", (Node node) -> node.spec().address())
                                .from("spec.address")
                                .onlyWide(),
                        left("LABELS", NodeLists::labels)
                                .from("metadata.labels")
                                .onlyWide()
                                .lastInCsv(),
                        right("DISK-FREE", NodeLists::diskFree)
                                .from("status.disk.freeMib")
                                .onlyWide()
                                .lastInCsv(),
                        driverColumn(),
                        reasonColumn()));
    }

    private static Listing.Column<Node> driverColumn() {
        return left("DRIVER", NodeLists::driver)
                .from("metadata.labels")
                .onlyWideUnless(node -> !driver(node).isEmpty())
                .lastInCsv();
    }

    private static Listing.Column<Node> reasonColumn() {
        return left("REASON", NodeLists::reason)
                .from("status.drained", "status.state", "status.stateReason", "status.drainReason");
    }

    private static String reason(Node node) {
        Node.Status status = node.status();
        return !status.drained() && "UP".equals(status.state())
                ? status.stateReason()
                : status.drainReason();
    }

    private static String driver(Node node) {
        return node.metadata().labels().getOrDefault(NodeHardware.DRIVER, "");
    }

    private static String diskFree(Node node) {
        Node.Disk disk = node.status().disk();
        return disk == null ? "" : size(disk.freeMib());
    }

    private static String labels(Node node) {
        return new TreeMap<>(node.metadata().labels())
                .entrySet().stream()
                        .filter(one -> !one.getKey().equals("limits"))
                        .map(one ->
                                one.getKey()
                                        + (one.getValue().isEmpty() ? "" : "=" + one.getValue()))
                        .collect(Collectors.joining(","));
    }

    static Listing<Gpu> gpuColumns(Ink ink) {
        return new Listing<>(
                "gpu",
                gpu -> gpu.node() + "/" + gpu.index(),
                List.of(
                        left("NODE", Gpu::node),
                        right("GPU", Gpu::index),
                        left("TYPE", gpu -> type(gpu.type(), gpu.virtual())),
                        left("STATE", Gpu::state).painted(ink::state),
                        measured("UTIL", now -> percent(now.utilizationRatio())),
                        right("MEM", NodeLists::memory),
                        measured("TEMP", now -> rounded(now.temperatureCelsius(), "C")),
                        measured("POWER", now -> rounded(now.powerWatts(), "W")),
                        measured("XID", now -> now.xid() == 0 ? "" : Long.toString(now.xid())),
                        right("HELD", (Gpu gpu) -> gpu.heldMilli() / 10 + "%").onlyWide(),
                        left("UUID", Gpu::uuid).onlyWide(),
                        left("VARIANT", (Gpu gpu) -> Objects.requireNonNullElse(gpu.variant(), ""))
                                .onlyWide()
                                .lastInCsv(),
                        left("JOB", NodeLists::jobs)));
    }

    private static Listing.Column<Gpu> measured(
            String title, Function<Gpu.Telemetry, String> cell) {
        return right(title, gpu -> gpu.telemetry() == null ? "" : cell.apply(gpu.telemetry()));
    }

    private static Listing.Column<Node> count(String title, Function<Node.GpuCounts, Object> cell) {
        return right(title, (Node node) -> cell.apply(node.status().gpus()))
                .from("status.gpus")
                .onlyTable();
    }

    private static String counts(Node.GpuCounts gpus) {
        return "%s/%s/%s/%s".formatted(gpus.allocated(), gpus.idle(), gpus.faulted(), gpus.total());
    }

    private static String types(Node node) {
        return node.spec().gpus().stream()
                .map(gpu -> type(gpu.type(), gpu.virtual()))
                .distinct()
                .collect(Collectors.joining(","));
    }

    private static String type(String type, boolean virtual) {
        return virtual && !type.equals("virtual") ? type + " virtual" : type;
    }

    private static String heard(Node node) {
        Double seconds = node.status().lastHeardSeconds();
        return seconds == null ? "" : String.format(Locale.ROOT, "%.1fs", seconds);
    }

    private static String memory(Gpu gpu) {
        String used =
                gpu.telemetry() == null || gpu.telemetry().memoryUsedBytes() == null
                        ? ""
                        : size(gpu.telemetry().memoryUsedBytes() >> 20) + "/";
        return used + size(gpu.memoryMib());
    }

    private static String jobs(Gpu gpu) {
        return gpu.jobs().stream()
                .map(job -> Objects.requireNonNullElse(job.task(), job.id()) + " " + job.name())
                .collect(Collectors.joining(","));
    }

    private static String size(long mib) {
        return mib >= 1_024 ? mib / 1_024 + "GiB" : mib + "MiB";
    }

    private static String percent(@Nullable Double ratio) {
        return ratio == null ? "" : rounded(ratio * 100, "%");
    }

    private static String rounded(@Nullable Double number, String unit) {
        return number == null ? "" : Math.round(number) + unit;
    }
}
