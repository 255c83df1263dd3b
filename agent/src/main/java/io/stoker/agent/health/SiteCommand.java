package io.stoker.agent.health;

import io.stoker.agent.os.Signals;
import io.stoker.spec.text.OwnEnvironment;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A shell command of the site's, with a time limit. It runs as the agent's user.
///
/// @param name what it is, such as `prolog`
record SiteCommand(String name, String command, long timeoutMillis) {
    private static final int MAX_OUTPUT_CHARS = 400;

    /// {@return why it failed, with the end of its output; empty when it succeeded}
    Optional<String> run(Map<String, String> variables) throws InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("setsid", "/bin/sh", "-c", command)
                        .redirectInput(new File("/dev/null"))
                        .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(OwnEnvironment.get());
        builder.environment().putAll(variables);
        Process process;
        try {
            process = builder.start();
        } catch (IOException failed) {
            return Optional.of(name + " could not be started: " + failed.getMessage());
        }
        StringBuffer tail = new StringBuffer();
        Thread reader =
                Thread.ofPlatform()
                        .daemon()
                        .name("stoker-site-command")
                        .start(() -> keepTail(process.getInputStream(), tail));
        boolean ended = false;
        try {
            ended = process.waitFor(timeoutMillis, TimeUnit.MILLISECONDS);
        } finally {
            if (!ended) {
                List<ProcessHandle> descendants = process.descendants().toList();
                new Signals().toGroup(process.pid(), Signals.KILL);
                process.toHandle().destroyForcibly();
                descendants.forEach(ProcessHandle::destroyForcibly);
            }
        }
        if (ended && process.exitValue() == 0) {
            return Optional.empty();
        }
        // A child in the background may hold the pipe open.
        reader.join(Duration.ofSeconds(1));
        String output = tail.toString().replaceAll("[\\s\\p{Cc}]+", " ").strip();
        String how =
                ended
                        ? "failed with exit code " + process.exitValue()
                        : "was killed after its time limit of " + timeoutMillis + " ms";
        return Optional.of(name + " " + how + (output.isEmpty() ? "" : ": " + output));
    }

    private static void keepTail(InputStream output, StringBuffer tail) {
        byte[] bytes = new byte[8_192];
        try (output) {
            for (int count = output.read(bytes); count >= 0; count = output.read(bytes)) {
                synchronized (tail) {
                    tail.append(new String(bytes, 0, count, StandardCharsets.UTF_8));
                    tail.delete(0, Math.max(0, tail.length() - MAX_OUTPUT_CHARS));
                }
            }
        } catch (IOException closed) {
            tail.append(" (output lost)");
        }
    }
}
