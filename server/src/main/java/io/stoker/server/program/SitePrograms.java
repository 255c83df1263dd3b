package io.stoker.server.program;

import io.stoker.model.edge.HiddenShell;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Starts and kills shell text in a process group of its own.
public final class SitePrograms {
    /// The controller's other variables may hold tokens.
    private static final Set<String> INHERITED =
            Set.of("PATH", "HOME", "USER", "LOGNAME", "LANG", "TZ", "TMPDIR", "JAVA_HOME");

    /// A process may hang in a file system, or have left the group.
    private static final Duration EXIT_TIME = Duration.ofSeconds(2);

    private static final long POLL_MILLIS = 5;

    private SitePrograms() {}

    /// @param environment the controller's
    /// @param arguments `$0`, `$1` and so on
    public static ProcessBuilder shell(
            Map<String, String> environment, String text, String... arguments) {
        var builder = new ProcessBuilder("setsid", "/bin/sh", "-c", HiddenShell.RUN);
        builder.command().addAll(List.of(arguments));
        builder.environment().clear();
        environment.forEach((name, value) -> {
            if (INHERITED.contains(name)) {
                builder.environment().put(name, value);
            }
        });
        builder.environment().put(HiddenShell.VARIABLE, text);
        return builder;
    }

    /// Kills a process from [#shell] and the other members of its group, and waits for their end: a
    /// signal takes effect only when its process next runs.
    public static void kill(Process process) throws IOException, InterruptedException {
        List<ProcessHandle> members = process.descendants().toList();
        try {
            new ProcessBuilder("/bin/sh", "-c", "kill -s KILL -- -" + process.pid())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } finally {
            process.toHandle().destroyForcibly();
        }
        long endsAt = System.nanoTime() + EXIT_TIME.toNanos();
        // A zombie has no command, and its new parent may never collect it.
        while (members.stream().anyMatch(one -> one.info().command().isPresent())
                && System.nanoTime() - endsAt < 0) {
            Thread.sleep(POLL_MILLIS);
        }
    }
}
