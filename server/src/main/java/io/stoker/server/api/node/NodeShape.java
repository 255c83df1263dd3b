package io.stoker.server.api.node;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.cluster.Cluster;
import io.stoker.api.node.Gpu;
import io.stoker.api.node.Node;
import io.stoker.model.ArrayTask;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.feature.NodeHardware;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeState;
import io.stoker.model.reason.NotReady;
import io.stoker.model.text.Plural;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.http.Json;
import io.stoker.server.progress.JobEnd;
import io.stoker.server.view.Views;
import io.stoker.server.view.Views.GpuReading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Nodes and GPUs as JSON. One instance serves one reply.
public final class NodeShape {

    private final Views views;
    private final Places places;
    private final long now;
    private final String version;
    private final OpenMaintenance maintenance;
    private final ReservedGpus reserved;
    private final Map<String, String> owners;
    private final Map<Long, Long> lastStepsAt = new HashMap<>();

    NodeShape(Views views, Places places, long now) {
        this.views = views;
        this.places = places;
        this.now = now;
        this.version = ChangeScope.version(views);
        this.maintenance = new OpenMaintenance(views.reservations());
        this.reserved = new ReservedGpus(views);
        this.owners = views.nodeOwners();
    }

    /// Where a GPU stands. The order of the constants is the code in the heatmap.
    public enum GpuState {
        IDLE,
        ALLOCATED,
        DRAINING,
        FAULTED,
        SUSPECT,
        DOWN,
        NOT_READY
    }

    public static GpuState gpuState(NodeImage node, int gpu) {
        if (node.state() == NodeState.LOST) {
            return GpuState.DOWN;
        }
        if ((node.faultyGpus() >>> gpu & 1) != 0) {
            return GpuState.FAULTED;
        }
        if (node.state() == NodeState.SUSPECT) {
            return GpuState.SUSPECT;
        }
        if (heldMilli(node, gpu) > 0) {
            return GpuState.ALLOCATED;
        }
        if ((NodeHardware.notReady(node.spec()) >>> gpu & 1) != 0) {
            return GpuState.NOT_READY;
        }
        return node.drained() ? GpuState.DRAINING : GpuState.IDLE;
    }

    /// {@return why the node is not up, or else what its hardware cannot do now}
    public static String stateReason(NodeImage node) {
        if (node.state() != NodeState.UP) {
            return node.stateReason();
        }
        var reasons = new StringJoiner("; ");
        NodeHardware.causes(node.spec())
                .forEach((cause, gpus) -> {
                    int count = Long.bitCount(gpus & ~node.faultyGpus());
                    if (count > 0) {
                        reasons.add(Plural.of(count, "GPU") + " not ready: " + cause.message());
                    }
                });
        if (node.spec().labels().get(NodeHardware.PORTS_DOWN) instanceof String ports) {
            reasons.add("RDMA ports down: " + ports);
        }
        return reasons.toString();
    }

    public static int heldMilli(NodeImage node, int gpu) {
        return gpu < node.heldMilli().size() ? node.heldMilli().get(gpu) : 0;
    }

    /// {@return one word for people}
    public static String display(NodeImage node) {
        return switch (node.state()) {
            case LOST -> SuspendedNode.is(node) ? "suspended" : "lost";
            case SUSPECT -> "suspect";
            case UP -> {
                boolean busy =
                        node.heldCpuMilli() > 0
                                || node.heldMemoryMib() > 0
                                || node.heldMilli().stream().anyMatch(milli -> milli > 0);
                yield node.drained() ? busy ? "draining" : "drained" : "up";
            }
        };
    }

    Node node(NodeImage image) {
        NodeSpec spec = image.spec();
        List<Node.Device> gpus = new ArrayList<>();
        for (GpuSpec gpu : spec.gpus()) {
            gpus.add(
                    new Node.Device(
                            gpus.size(), gpu.uuid(), gpu.type(), gpu.memoryMib(), gpu.virtual()));
        }
        return new Node(
                V1,
                "Node",
                new Node.Metadata(image.id(), spec.name(), spec.labels(), version),
                new Node.Spec(
                        Json.lower(spec.realm()),
                        spec.address(),
                        spec.block(),
                        spec.rack(),
                        spec.row(),
                        spec.cpuMilli(),
                        spec.memoryMib(),
                        spec.leaseMillis() / 1000.0,
                        spec.islandIndices(),
                        gpus,
                        owners.get(spec.name())),
                status(image));
    }

    private Node.Status status(NodeImage image) {
        NodeSpec spec = image.spec();
        long heardAt = views.lastHeardAt(image.id());
        Readings readings = new Readings();
        readings.add(views.telemetry(image.id()));
        Cluster.Telemetry measured = readings.total();
        Map<String, String> tasks = places.tasksOn(image.id());
        return new Node.Status(
                SuspendedNode.is(image) ? "SUSPENDED" : image.state().name(),
                display(image),
                Json.time(image.stateSince()),
                maintenance.addTo(stateReason(image), image),
                image.drained(),
                image.drainReason(),
                Json.time(heardAt),
                heardAt == 0 ? null : Math.max(0, now - heardAt) / 1000.0,
                gpuCounts(image),
                new Node.Cpu(spec.cpuMilli(), image.heldCpuMilli()),
                new Node.Storage(spec.memoryMib(), image.heldMemoryMib()),
                new Node.Bandwidth(spec.networkMbps(), image.heldNetworkMbps()),
                new Node.Storage(spec.scratchMib(), image.heldScratchMib()),
                measured.utilizationRatio(),
                measured.maxTemperatureCelsius(),
                measured.powerWatts(),
                places.jobsOn(image.id()),
                tasks.isEmpty() ? null : tasks,
                resources(image),
                views.disk(image.id())
                        .map(disk -> new Node.Disk(disk.totalBytes() >> 20, disk.freeBytes() >> 20))
                        .orElse(null),
                image.drained() ? image.drainSource().kind().name() : null);
    }

    private Map<String, Node.Count> resources(NodeImage image) {
        Map<String, Node.Count> all = new TreeMap<>();
        for (var offered : image.spec().named().counts().entrySet()) {
            long held =
                    places.on(image.id()).stream()
                            .mapToLong(place ->
                                    place.worker().allocation().named().count(offered.getKey()))
                            .sum();
            all.put(offered.getKey(), new Node.Count(offered.getValue(), held));
        }
        return all;
    }

    private static Node.GpuCounts gpuCounts(NodeImage image) {
        List<GpuSpec> gpus = image.spec().gpus();
        int[] counts = new int[GpuState.values().length];
        int virtual = 0;
        long held = 0;
        for (int i = 0; i < gpus.size(); i++) {
            counts[gpuState(image, i).ordinal()]++;
            virtual += gpus.get(i).virtual() ? 1 : 0;
            held += heldMilli(image, i);
        }
        return new Node.GpuCounts(
                gpus.size(),
                counts[GpuState.IDLE.ordinal()],
                counts[GpuState.ALLOCATED.ordinal()],
                counts[GpuState.FAULTED.ordinal()],
                held,
                virtual);
    }

    /// {@return the GPUs of a node}
    List<Gpu> gpus(NodeImage image) {
        Map<Integer, GpuReading> readings = new HashMap<>();
        views.telemetry(image.id()).forEach(reading -> readings.put(reading.index(), reading));
        List<Gpu> list = new ArrayList<>();
        for (int i = 0; i < image.spec().gpus().size(); i++) {
            list.add(gpu(image, i, Optional.ofNullable(readings.get(i))));
        }
        return list;
    }

    private Gpu gpu(NodeImage image, int index, Optional<GpuReading> reading) {
        GpuSpec gpu = image.spec().gpus().get(index);
        List<Gpu.Holder> jobs = new ArrayList<>();
        for (Places.Place place : places.on(image.id())) {
            Allocation held = place.worker().allocation();
            if ((held.gpuMask() >>> index & 1) != 0) {
                jobs.add(holder(place.job(), held));
            }
        }
        return new Gpu(
                V1,
                "Gpu",
                image.spec().name(),
                image.id(),
                index,
                gpu.uuid(),
                gpu.type(),
                gpu.memoryMib(),
                Json.lower(image.spec().realm()),
                gpu.virtual(),
                Json.lower(gpuState(image, index)),
                heldMilli(image, index),
                gpu.sharing().word(),
                gpu.slices().stream()
                        .map(slice -> new Gpu.Slice(slice.uuid(), slice.profile(), slice.start()))
                        .toList(),
                jobs,
                reading.filter(GpuReading::available).map(NodeShape::telemetry).orElse(null),
                gpu.variant().isEmpty() ? null : gpu.variant(),
                NodeHardware.cause(image.spec(), index).map(NotReady::code).orElse(null),
                owners.get(image.spec().name()),
                reserved.of(image, index));
    }

    private Gpu.Holder holder(JobImage job, Allocation held) {
        return new Gpu.Holder(
                job.id(),
                job.spec().name(),
                job.attempts().getLast().roster().rankOf(held.rank()),
                held.milliEach(),
                job.spec().task().map(ArrayTask::text).orElse(null),
                job.spec().user(),
                Json.time(
                        lastStepsAt.computeIfAbsent(
                                job.id(), _ -> JobEnd.lastStepAt(job, views, now))),
                Json.time(JobEnd.limitAt(job)));
    }

    private static Gpu.Telemetry telemetry(GpuReading values) {
        return new Gpu.Telemetry(
                values.simulated(),
                known(values.utilizationRatio()),
                values.memoryUsedBytes() < 0 ? null : values.memoryUsedBytes(),
                known(values.temperatureCelsius()),
                known(values.powerWatts()),
                known(values.energyMillijoules() / 1000.0),
                values.xid(),
                values.eccUncorrected() < 0 ? null : values.eccUncorrected());
    }

    private static @Nullable Double known(double value) {
        return value >= 0 ? value : null;
    }

    /// Sums telemetry of many GPUs.
    public static final class Readings {
        private int count;
        private int simulated;
        private int busyCount;
        private double utilization;
        private double watts = -1;
        private double hottest = -1;

        public void add(List<GpuReading> readings) {
            for (GpuReading reading : readings) {
                if (reading.available()) {
                    count++;
                    simulated += reading.simulated() ? 1 : 0;
                    if (reading.utilizationRatio() >= 0) {
                        busyCount++;
                        utilization += reading.utilizationRatio();
                    }
                    if (reading.powerWatts() >= 0) {
                        watts = Math.max(0, watts) + reading.powerWatts();
                    }
                    if (reading.temperatureCelsius() > hottest) {
                        hottest = reading.temperatureCelsius();
                    }
                }
            }
        }

        public Cluster.Telemetry total() {
            return new Cluster.Telemetry(
                    count, simulated, known(utilization / busyCount), known(hottest), known(watts));
        }
    }
}
