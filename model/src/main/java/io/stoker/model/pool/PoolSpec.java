package io.stoker.model.pool;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Realm;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.text.HostList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// What an administrator sets for a [Pool].
///
/// @param names the names of its nodes; empty for `NAME-1` to `NAME-max`
/// @param resume the command that starts nodes
/// @param suspend the command that stops nodes
/// @param shape what a node offers, as far as that is known before one has joined
/// @param disksSurvive whether a suspended node keeps its files, so that no result has to move
@RecordBuilder
public record PoolSpec(
        String name,
        Realm realm,
        int min,
        int max,
        List<String> names,
        String resume,
        String suspend,
        Optional<Shape> shape,
        Times times,
        boolean disksSurvive) {
    public static final int MAX_NODES = 1_000;
    public static final int MAX_COMMAND_LENGTH = 8_192;

    public PoolSpec {
        if (!name.matches("[a-z0-9][a-z0-9-]{0,39}")) {
            throw new IllegalArgumentException(
                    "name: expected 1 to 40 lower-case letters, digits and hyphens, found " + name);
        }
        requireRange("max", max, 0, MAX_NODES);
        if (min < 0 || min > max) {
            throw new IllegalArgumentException(
                    "min: expected 0 to max (%d), found %d".formatted(max, min));
        }
        names = List.copyOf(names);
        requireNames(names, max);
        requireCommand("resume", resume);
        requireCommand("suspend", suspend);
    }

    /// One node of the pool. Zero and the empty text mean unknown, except for `gpus`.
    @RecordBuilder
    public record Shape(int gpus, String gpuType, int cpuMilli, long memoryMib) {
        private static final int AMPLE_CPU_MILLI = 1_024_000;
        private static final long AMPLE_MIB = 1L << 24;

        public Shape {
            requireRange("gpus", gpus, 0, GpuRequest.MAX_PER_NODE);
            requireRange("cpus", cpuMilli, 0, 100L * AMPLE_CPU_MILLI);
            requireRange("memory", memoryMib, 0, 100 * AMPLE_MIB);
            if (!gpuType.matches("([\\w.-][\\w. -]{0,63})?")) {
                throw new IllegalArgumentException(
                        "gpuType: expected a name such as H100, found " + gpuType);
            }
        }

        /// {@return a node that has enough of everything that is unknown}
        ///
        /// @param wantedType the type to assume where none was given
        public NodeSpec node(Realm realm, String wantedType) {
            var gpu = new GpuSpec("", gpuType.isEmpty() ? wantedType : gpuType, AMPLE_MIB, true);
            return NodeSpec.simulated("sleeping", 0, gpu.type())
                    .in("sleeping", "sleeping")
                    .inRow("sleeping")
                    .toBuilder()
                    .realm(realm)
                    .gpus(Collections.nCopies(gpus, gpu))
                    .cpuMilli(cpuMilli == 0 ? AMPLE_CPU_MILLI : cpuMilli)
                    .memoryMib(memoryMib == 0 ? AMPLE_MIB : memoryMib)
                    .networkMbps(AMPLE_CPU_MILLI)
                    .scratchMib(AMPLE_MIB)
                    .build();
        }
    }

    /// @param idleMillis how long a node is empty before it is suspended
    /// @param cooldownMillis how long after the pool grew no node is suspended
    /// @param bootTimeoutMillis how long a node may take to join, or to go silent
    /// @param commandTimeoutMillis how long a command may run
    @RecordBuilder
    public record Times(
            long idleMillis,
            long cooldownMillis,
            long bootTimeoutMillis,
            long commandTimeoutMillis) {
        public static final long MAX_MILLIS = 30 * 86_400_000L;
        public static final Times DEFAULT = new Times(300_000, 300_000, 600_000, 120_000);

        public Times {
            requireTime("idle", idleMillis, 1_000);
            requireTime("cooldown", cooldownMillis, 0);
            requireTime("bootTimeout", bootTimeoutMillis, 1_000);
            requireTime("commandTimeout", commandTimeoutMillis, 1_000);
        }

        private static void requireTime(String field, long millis, long min) {
            if (millis < min || millis > MAX_MILLIS) {
                throw new IllegalArgumentException(
                        "%s: expected %ds to 30d, found %dms"
                                .formatted(field, min / 1_000, millis));
            }
        }
    }

    /// {@return the names of the nodes that the pool may resume}
    public List<String> nodeNames() {
        return names.isEmpty()
                ? IntStream.rangeClosed(1, max).mapToObj(number -> name + "-" + number).toList()
                : names.subList(0, max);
    }

    /// {@return whether a node belongs to the pool, even if it is beyond the maximum}
    public boolean includes(String node) {
        return names.isEmpty() ? node.matches(name + "-\\d+") : names.contains(node);
    }

    /// {@return whether results stay on this node while it is suspended}
    public boolean keepsResultsOn(String node) {
        return disksSurvive && includes(node);
    }

    private static void requireNames(List<String> names, int max) {
        if (!names.isEmpty()
                && (names.size() < max
                        || names.size() > MAX_NODES
                        || new TreeSet<>(names).size() < names.size())) {
            throw new IllegalArgumentException(
                    "nodes: expected max (%d) to %d different names, found %s"
                            .formatted(max, MAX_NODES, HostList.of(names)));
        }
        for (String node : names) {
            if (!node.matches("[A-Za-z0-9][\\w.-]{0,62}")) {
                throw new IllegalArgumentException(
                        "nodes: expected host names of at most 63 characters, found " + node);
            }
        }
    }

    private static void requireCommand(String field, String command) {
        if (command.isBlank() || command.length() > MAX_COMMAND_LENGTH || command.indexOf(0) >= 0) {
            throw new IllegalArgumentException(
                    "%s: expected a command of 1 to %d characters without NUL, such as /etc/stoker/%1$s.sh"
                            .formatted(field, MAX_COMMAND_LENGTH));
        }
    }

    private static void requireRange(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "%s: expected %d to %d, found %d".formatted(field, min, max, value));
        }
    }
}
