package io.stoker.simulator.edge.experiment;

import static io.stoker.model.pool.PoolSettings.TABLE;

import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Realm;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSettings;
import io.stoker.model.pool.PoolSpec;
import io.stoker.simulator.pool.SimulatedPool;
import io.stoker.spec.document.Tree;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads `pools`: for each name the settings of a pool, its nodes' shape, and how they boot.
final class PoolReader {
    private static final List<String> KEYS =
            SettingKeys.of(TABLE, List.of("resources", "boot", "bootFailures"));
    private static final long DEFAULT_BOOT_MILLIS = 180_000;

    private PoolReader() {}

    static List<SimulatedPool> read(Section experiment) {
        Optional<Tree> tree = experiment.tree("pools");
        if (tree.isEmpty()) {
            return List.of();
        }
        if (!(tree.get() instanceof Tree.Entries all)
                || all.values().isEmpty()
                || all.values().size() > Pool.MAX_POOLS) {
            throw new ExperimentException(
                    tree.get().mark(),
                    "pools: expected 1 to %d pools, such as {cloud: {max: 8, gpus: 8, boot: 3m}}"
                            .formatted(Pool.MAX_POOLS));
        }
        return all.values().stream().map(PoolReader::pool).toList();
    }

    /// {@return the nodes of all pools, followed by the cluster's, of which the last may be
    /// `lateNodes`}
    static List<NodeSpec> withNodes(
            Section experiment, List<SimulatedPool> pools, List<NodeSpec> fixed) {
        List<NodeSpec> all = Stream.concat(nodes(pools), fixed.stream()).toList();
        if (!pools.isEmpty() && all.stream().map(NodeSpec::name).distinct().count() < all.size()) {
            throw new ExperimentException(
                    experiment.at("pools"),
                    "pools: two nodes would have the same name; rename the pool");
        }
        return all;
    }

    /// Each pool is one rack.
    private static Stream<NodeSpec> nodes(List<SimulatedPool> pools) {
        return pools.stream()
                .flatMap(simulated -> {
                    PoolSpec pool = simulated.spec();
                    PoolSpec.Shape shape = pool.shape().orElseThrow();
                    return pool.nodeNames().stream()
                            .map(name ->
                                    NodeSpec.simulated(name, shape.gpus(), shape.gpuType())
                                            .withCapacity(shape.cpuMilli(), shape.memoryMib())
                                            .in(pool.name(), pool.name())
                                            .inRow(pool.name())
                                            .toBuilder()
                                            .named(simulated.named())
                                            .build());
                });
    }

    private static SimulatedPool pool(Tree.Entry entry) {
        if (!(entry.value() instanceof Tree.Entries map)) {
            throw new ExperimentException(
                    entry.keyMark(),
                    "pools.%s: expected keys such as {max: 8}".formatted(entry.key()));
        }
        Section fields = Section.of(map, KEYS);
        int max =
                (int)
                        fields.whole("max", 1, PoolSpec.MAX_NODES)
                                .orElseThrow(() ->
                                        new ExperimentException(
                                                fields.mark(),
                                                "pools.%s: key \"max\" is missing"
                                                        .formatted(entry.key())));
        PoolSpec.Times times = PoolSpec.Times.DEFAULT;
        long boot = fields.duration("boot").orElse(DEFAULT_BOOT_MILLIS);
        long timeout =
                fields.duration("bootTimeout")
                        .orElse(Math.max(times.bootTimeoutMillis(), 2 * boot));
        if (timeout <= boot) {
            throw fields.wrong("bootTimeout", "more than boot");
        }
        try {
            var spec =
                    new PoolSpec(
                            entry.key(),
                            Realm.SIMULATED,
                            (int) fields.whole("min", 0, max).orElse(0),
                            max,
                            List.of(),
                            "simulated",
                            "simulated",
                            Optional.of(shape(fields)),
                            times,
                            false);
            var known = new TreeMap<>(Map.of("bootTimeout", Long.toString(timeout)));
            PoolSettings.SHAPE.forEach(key -> known.put(key, TABLE.get(spec, TABLE.row(key))));
            return new SimulatedPool(
                    TABLE.with(spec, SettingKeys.read(TABLE, fields, known)),
                    boot,
                    fields.number("bootFailures", 0, 1).orElse(0),
                    ClusterReader.resources(fields));
        } catch (IllegalArgumentException refused) {
            throw new ExperimentException(
                    entry.keyMark(), "pools.%s: %s".formatted(entry.key(), refused.getMessage()));
        }
    }

    private static PoolSpec.Shape shape(Section fields) {
        int gpus = (int) fields.whole("gpus", 1, GpuRequest.MAX_PER_NODE).orElse(8);
        String type = fields.text("type").filter(text -> !text.isBlank()).orElse("H100");
        NodeSpec usual = NodeSpec.simulated("usual", gpus, type);
        return new PoolSpec.Shape(
                gpus,
                type,
                (int) (1_000 * fields.whole("cpus", 1, 10_000).orElse(usual.cpuMilli() / 1_000)),
                (long)
                        Math.ceil(
                                1_024
                                        * fields.gigabytes("memory", false)
                                                .orElse(usual.memoryMib() / 1_024.0)));
    }
}
