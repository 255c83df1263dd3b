package io.stoker.model.pool;

import static io.stoker.model.setting.SettingUnit.CORES;
import static io.stoker.model.setting.SettingUnit.COUNT;
import static io.stoker.model.setting.SettingUnit.DURATION;
import static io.stoker.model.setting.SettingUnit.HOSTS;
import static io.stoker.model.setting.SettingUnit.MEMORY;
import static io.stoker.model.setting.SettingUnit.TEXT;

import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Realm;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.setting.SettingTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The settings of a node pool.

public final class PoolSettings {
    /// The keys that describe a node.
    public static final List<String> SHAPE = List.of("gpus", "gpuType", "cpus", "memory");

    /// What a new pool must name.
    public static final List<String> REQUIRED = List.of("max", "resume", "suspend");

    public static final String GPUS_NEEDED =
            "a node's shape needs its number of GPUs; give 0 for none";

    public static final String DISKS_SURVIVE = "disksSurvive";

    public static final SettingTable<PoolSpec> TABLE = table();

    private record Draft(
            PoolSpecBuilder pool, PoolSpecShapeBuilder shape, PoolSpecTimesBuilder times) {
        static Draft of(PoolSpec from) {
            return new Draft(
                    PoolSpecBuilder.builder(from),
                    PoolSpecShapeBuilder.builder(PoolSettings.shape(from)),
                    PoolSpecTimesBuilder.builder(from.times()));
        }

        PoolSpec build() {
            return pool.shape(pool.shape().map(_ -> shape.build())).times(times.build()).build();
        }
    }

    private PoolSettings() {}

    /// {@return what a new pool starts from} Its maximum and commands must be replaced.
    public static PoolSpec initial(String name) {
        return new PoolSpec(
                name,
                Realm.REAL,
                0,
                0,
                List.of(),
                "true",
                "true",
                Optional.empty(),
                PoolSpec.Times.DEFAULT,
                false);
    }

    /// {@return the pool with these values} It has a shape from its first number of GPUs on.
    public static PoolSpec merge(PoolSpec known, Map<String, String> values) {
        PoolSpec shaped = PoolSpecBuilder.builder(known).shape(Optional.of(shape(known))).build();
        return TABLE.with(values.containsKey("gpus") ? shaped : known, values);
    }

    /// {@return whether [#merge] has left out a part of a shape, for want of `gpus`}
    public static boolean lacksGpus(PoolSpec merged, Map<String, String> values) {
        return merged.shape().isEmpty() && SHAPE.stream().anyMatch(values::containsKey);
    }

    /// {@return what a change needs} An older release refuses a key that it does not know.
    public static ClusterFeature feature(Map<String, String> values) {
        return values.containsKey(DISKS_SURVIVE)
                ? ClusterFeature.SEALED_RESULTS
                : ClusterFeature.BASE;
    }

    private static PoolSpec.Shape shape(PoolSpec pool) {
        return pool.shape().orElse(new PoolSpec.Shape(0, "", 0, 0));
    }

    private static SettingTable<PoolSpec> table() {
        var rows = new SettingTable.Rows<PoolSpec, Draft>(Draft::of, Draft::build);
        nodes(rows);
        times(rows);
        return new SettingTable<>(initial("new"), rows);
    }

    private static void nodes(SettingTable.Rows<PoolSpec, Draft> rows) {
        rows.integer("min", COUNT, PoolSpec::min, (d, v) -> d.pool().min(v))
                .max(PoolSpec.MAX_NODES)
                .flag("--min N")
                .help("Nodes that are always up; default 0.");
        rows.integer("max", COUNT, PoolSpec::max, (d, v) -> d.pool().max(v))
                .max(PoolSpec.MAX_NODES)
                .flag("--max N")
                .help("Maximum number of nodes.");
        rows.text("resume", TEXT, PoolSpec::resume, (d, v) -> d.pool().resume(v))
                .flag("--resume CMD")
                .help("Starts nodes. Gets a host list as $1 and the names in $STOKER_NODES.")
                .experimentKey("");
        rows.text("suspend", TEXT, PoolSpec::suspend, (d, v) -> d.pool().suspend(v))
                .flag("--suspend CMD")
                .help("Command that stops nodes. Gets the same arguments as --resume.")
                .experimentKey("");
        rows.list("nodes", HOSTS, PoolSpec::names, (d, v) -> d.pool().names(v))
                .textInApi(true)
                .flag("--nodes HOSTLIST")
                .help("Names of the nodes; default POOL-[1-max].")
                .experimentKey("");
        rows.integer("gpus", COUNT, p -> shape(p).gpus(), (d, v) -> d.shape().gpus(v))
                .max(GpuRequest.MAX_PER_NODE)
                .flag("--gpus N")
                .help("GPUs of a node. Without it, one node is resumed to find out.");
        rows.text("gpuType", TEXT, p -> shape(p).gpuType(), (d, v) -> d.shape().gpuType(v))
                .flag("--gpu-type TYPE")
                .help("GPU type.")
                .experimentKey("type");
        rows.integer("cpus", CORES, p -> shape(p).cpuMilli(), (d, v) -> d.shape().cpuMilli(v))
                .textInApi(true)
                .flag("--cpus N")
                .help("Cores of a node.");
        rows.number("memory", MEMORY, p -> shape(p).memoryMib(), (d, v) -> d.shape().memoryMib(v))
                .textInApi(true)
                .flag("--memory SIZE")
                .help("Memory of a node.");
        rows.bool(DISKS_SURVIVE, PoolSpec::disksSurvive, (d, v) -> d.pool().disksSurvive(v))
                .feature(ClusterFeature.SEALED_RESULTS)
                .flag("--disks-survive true|false")
                .help("Whether suspended nodes keep their results, and resume when one is needed.");
    }

    private static void times(SettingTable.Rows<PoolSpec, Draft> rows) {
        rows.number(
                        "idle",
                        DURATION,
                        p -> p.times().idleMillis(),
                        (d, v) -> d.times().idleMillis(v))
                .max(PoolSpec.Times.MAX_MILLIS)
                .textInApi(true)
                .flag("--idle TIME")
                .help("Suspend a node after it has been idle this long; default 5m.");
        rows.number(
                        "cooldown",
                        DURATION,
                        p -> p.times().cooldownMillis(),
                        (d, v) -> d.times().cooldownMillis(v))
                .max(PoolSpec.Times.MAX_MILLIS)
                .textInApi(true)
                .flag("--cooldown TIME")
                .help("Minimum time between growing the pool and suspending a node; default 5m.");
        rows.number(
                        "bootTimeout",
                        DURATION,
                        p -> p.times().bootTimeoutMillis(),
                        (d, v) -> d.times().bootTimeoutMillis(v))
                .max(PoolSpec.Times.MAX_MILLIS)
                .textInApi(true)
                .flag("--boot-timeout TIME")
                .help("Time for a node to join or to stop; default 10m.");
        rows.number(
                        "commandTimeout",
                        DURATION,
                        p -> p.times().commandTimeoutMillis(),
                        (d, v) -> d.times().commandTimeoutMillis(v))
                .max(PoolSpec.Times.MAX_MILLIS)
                .textInApi(true)
                .flag("--command-timeout TIME")
                .help("Kill a command after this time; default 2m.")
                .experimentKey("");
    }
}
