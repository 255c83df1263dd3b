package io.stoker.model.edge;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Starts a program that is killed, with its descendants, when it runs too long. That also ends
/// every read of its output and every wait for its exit.
public final class ProcessTimeout {
    private ProcessTimeout() {}

    public static Process start(ProcessBuilder builder, Duration timeout) throws IOException {
        Process process = builder.start();
        var _ =
                process.onExit()
                        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(_ -> kill(process));
        return process;
    }

    /// The parent dies first, so that it cannot go on with its next step and report success.
    private static Process kill(Process process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.toHandle().destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        return process;
    }
}
