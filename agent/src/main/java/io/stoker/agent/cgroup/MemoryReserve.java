package io.stoker.agent.cgroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/// Keeps workers from taking the memory that the agent and the system need. The node still offers
/// all its memory, so every request that fits the machine can be placed.
public final class MemoryReserve {

    private static final long BASE_BYTES = 512L << 20;

    private MemoryReserve() {}

    /// {@return a line of shell after which the OOM killer prefers the process to the agent}
    /// Workers that asked for no memory go first, because the others are within their limits.
    public static String raiseOomScore(long requestedMib) {
        return "{ read -r _oom < %1$s && [ $_oom -lt %2$d ] && echo %2$d > %1$s; } 2>/dev/null\n"
                .formatted("/proc/self/oom_score_adj", requestedMib > 0 ? 500 : 1_000);
    }

    /// Limits all workers together to less than the machine has, or the agent's container.
    ///
    /// @param file the name of a group's memory limit
    static void cap(Path parent, String file) {
        if (!Files.exists(parent.resolve(file))) {
            return;
        }
        try {
            // Not the node's capacity, which leaves out GPU memory that the kernel may charge.
            String memTotal = Files.readAllLines(Path.of("/proc/meminfo")).getFirst();
            long total = Long.parseLong(memTotal.replaceAll("\\D", "")) << 10;
            for (Path above = parent.getParent();
                    above != null && Files.exists(above.resolve(file));
                    above = above.getParent()) {
                String limit = Files.readString(above.resolve(file)).strip();
                total = limit.equals("max") ? total : Math.min(total, Long.parseLong(limit));
            }
            long reserve = Math.min(BASE_BYTES + total / 100, total / 4);
            Files.writeString(parent.resolve(file), Long.toString(total - reserve));
        } catch (IOException | NumberFormatException refused) {
            LoggerFactory.getLogger(MemoryReserve.class)
                    .warn(
                            "no memory is reserved for the agent, because {} cannot be set: {}",
                            parent.resolve(file),
                            refused.toString());
        }
    }
}
