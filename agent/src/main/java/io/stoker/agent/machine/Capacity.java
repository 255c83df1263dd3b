package io.stoker.agent.machine;

import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The cores and the main memory that a machine can give to workers.
public final class Capacity {
    private static final Path OWN_ROOT = Path.of("/");
    private static final Pattern RANGE = Pattern.compile("(\\d{1,4})(?:-(\\d{1,4}))?");

    private Capacity() {}

    /// Without `hostRoot`, the agent's own limits count.
    public static int cores(Path root) {
        int cores = 0;
        Matcher range =
                RANGE.matcher(KernelFiles.text(root.resolve("sys/devices/system/cpu/online")));
        while (!root.equals(OWN_ROOT) && range.find()) {
            cores +=
                    range.group(2) == null
                            ? 1
                            : Integer.parseInt(range.group(2))
                                    - Integer.parseInt(range.group(1))
                                    + 1;
        }
        return cores > 0 ? cores : Runtime.getRuntime().availableProcessors();
    }

    /// On Grace, `MemTotal` includes the memory of GPUs, as NUMA nodes without cores.
    public static long memoryMib(Path root) {
        long nearCores = 0;
        long withoutCores = 0;
        for (Path node : KernelFiles.list(root.resolve("sys/devices/system/node"), "node[0-9]*")) {
            long total = kib(node.resolve("meminfo"), "MemTotal").orElse(0);
            if (KernelFiles.text(node.resolve("cpulist")).isEmpty()) {
                withoutCores += total;
            } else {
                nearCores += total;
            }
        }
        OptionalLong all = kib(root.resolve("proc/meminfo"), "MemTotal");
        if (nearCores > 0 && (withoutCores > 0 || all.isEmpty())) {
            return nearCores >> 10;
        }
        return all.orElseGet(() -> kib(OWN_ROOT.resolve("proc/meminfo"), "MemTotal").orElse(0))
                >> 10;
    }

    private static OptionalLong kib(Path file, String field) {
        Matcher line =
                Pattern.compile(field + ":\\s*(\\d{1,15}) kB").matcher(KernelFiles.text(file));
        return line.find() ? OptionalLong.of(Long.parseLong(line.group(1))) : OptionalLong.empty();
    }
}
