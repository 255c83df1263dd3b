package io.stoker.agent.cgroup;

import io.stoker.agent.machine.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Raises the limits of a running worker, in both versions. What has no limit gets none. The groups
/// of containers lie inside, and have no limits of their own.
public final class Growth {
    /// Version 1 refuses a memory limit above that of memory and swap together.
    private static final List<String> MEMORY =
            List.of("memory.memsw.limit_in_bytes", "memory.limit_in_bytes", "memory.max");

    private static final List<String> CPU = List.of("cpu.cfs_quota_us", "cpu.max");

    private Growth() {}

    /// {@return whether the limit was lower}
    public static boolean memory(Cell cell, long mib) throws IOException {
        return raise(cell, MEMORY, mib << 20);
    }

    /// {@return whether the limit was lower}
    public static boolean cpu(Cell cell, int milli) throws IOException {
        return raise(cell, CPU, Limits.quotaMicros(milli));
    }

    private static boolean raise(Cell cell, List<String> names, long value) throws IOException {
        boolean raised = false;
        for (Path group : cell.directories()) {
            for (String name : names) {
                String[] words = KernelFiles.text(group.resolve(name)).split(" ", -1);
                // No limit is `max`, -1 or a number of 19 digits.
                if (words[0].matches("\\d{1,18}") && Long.parseLong(words[0]) < value) {
                    words[0] = Long.toString(value);
                    Files.writeString(group.resolve(name), String.join(" ", words));
                    raised = true;
                }
            }
        }
        return raised;
    }
}
