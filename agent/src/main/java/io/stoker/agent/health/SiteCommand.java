package io.stoker.agent.health;

import io.stoker.agent.os.Signals;
import io.stoker.model.edge.HiddenShell;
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
import java.util.function.Consumer;

/// A shell command of the site's, with a time limit. It runs as the agent's user.
///
/// @param name what it is, such as `prolog`
record SiteCommand(String name, String command, long timeoutMillis) {
    private static final int MAX_OUTPUT_CHARS = 400;
    private static final int MAX_KEPT_CHARS = 256 << 10;

    /// Kills the command's own process group when the agent dies, which closes the input.
    private static final String SUPERVISOR =
            "exec 3<&0; (read -r _ <&3; kill -KILL 0) >/dev/null 2>&1 & exec /bin/sh -c \"$1\" </dev/null 3<&-";

    /// @param how names the command and its exit code
    /// @param output the end of what it printed
    record Failure(String how, String output) {
        String withOutput() {
            return output.isEmpty() ? how : how + ": " + output;
        }

        /// A command may print what is a job's or the site's, and every user reads a node's reason.
        String reason() {
            return withOutputIn("the agent's log");
        }

        String withOutputIn(String place) {
            return output.isEmpty() ? how : how + "; its output is in " + place;
        }
    }

    /// {@return why it failed; empty when it succeeded}
    Optional<Failure> run(Map<String, String> variables) throws InterruptedException {
        var builder = new ProcessBuilder("setsid", "/bin/sh", "-c", HiddenShell.RUN);
        return run(builder.redirectInput(new File("/dev/null")), variables, Optional.empty());
    }

    /// Like [#run], but leaves no process behind, and passes on the end of the output.
    Optional<Failure> runSupervised(Map<String, String> variables, Consumer<String> output)
            throws InterruptedException {
        var builder =
                new ProcessBuilder("setsid", "/bin/sh", "-c", SUPERVISOR, "sh", HiddenShell.RUN);
        return run(builder, variables, Optional.of(output));
    }

    private Optional<Failure> run(
            ProcessBuilder builder,
            Map<String, String> variables,
            Optional<Consumer<String>> listener)
            throws InterruptedException {
        builder.redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(OwnEnvironment.get());
        builder.environment().putAll(variables);
        builder.environment().put(HiddenShell.VARIABLE, command);
        Process process;
        try {
            process = builder.start();
        } catch (IOException failed) {
            return Optional.of(
                    new Failure(name + " could not be started: " + failed.getMessage(), ""));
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
        boolean passed = ended && process.exitValue() == 0;
        if (listener.isPresent()) {
            new Signals().toGroup(process.pid(), Signals.KILL);
        }
        if (!passed || listener.isPresent()) {
            // A child in the background may hold the pipe open.
            reader.join(Duration.ofSeconds(1));
        }
        String kept = tail.toString();
        listener.ifPresent(one -> one.accept(kept));
        if (passed) {
            return Optional.empty();
        }
        String output =
                kept.substring(Math.max(0, kept.length() - MAX_OUTPUT_CHARS))
                        .replaceAll("[\\s\\p{Cc}]+", " ")
                        .strip();
        String how =
                ended
                        ? "failed with exit code " + process.exitValue()
                        : "was killed after its time limit of " + timeoutMillis + " ms";
        return Optional.of(new Failure(name + " " + how, output));
    }

    private static void keepTail(InputStream output, StringBuffer tail) {
        byte[] bytes = new byte[8_192];
        try (output) {
            for (int count = output.read(bytes); count >= 0; count = output.read(bytes)) {
                synchronized (tail) {
                    tail.append(new String(bytes, 0, count, StandardCharsets.UTF_8));
                    tail.delete(0, Math.max(0, tail.length() - MAX_KEPT_CHARS));
                }
            }
        } catch (IOException closed) {
            tail.append(" (output lost)");
        }
    }
}
