package io.stoker.bench.rig;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// Runs a program of the system, such as `ip` or `mount`, to its end.
final class SystemCommand {

    private SystemCommand() {}

    /// @throws IOException with what it said, when it is missing or fails
    static void run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + ": " + said.strip());
        }
    }
}
