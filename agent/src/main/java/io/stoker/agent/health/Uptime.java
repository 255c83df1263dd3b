package io.stoker.agent.health;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A clock that starts with the machine, as a boot resets all GPUs.
public final class Uptime {
    /// Where the system does not tell, the boot counts as long ago, so that it clears no fault.
    private static final long UNKNOWN_MILLIS = 3_650 * 86_400_000L;

    private final long startNanos = System.nanoTime();
    private final long startMillis = read();

    public long millis() {
        return startMillis + (System.nanoTime() - startNanos) / 1_000_000;
    }

    private static long read() {
        try {
            return Math.round(
                    1_000
                            * Double.parseDouble(
                                    Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0]));
        } catch (IOException | NumberFormatException unknown) {
            return UNKNOWN_MILLIS;
        }
    }
}
