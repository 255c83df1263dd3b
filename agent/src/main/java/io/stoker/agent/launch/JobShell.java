package io.stoker.agent.launch;

import io.stoker.model.Workload;
import io.stoker.model.feature.ShellTexts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Runs the shell text of a job through `shell.sh`. That script looks for bash itself, since only
/// the worker sees its image.
public final class JobShell {
    public static final String SCRIPT = load();

    private JobShell() {}

    /// Comments are left out, because the script is part of each pod's command.
    private static String load() {
        try (InputStream script =
                Objects.requireNonNull(JobShell.class.getResourceAsStream("shell.sh"))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceAll("(?m)^# .*\\n", "");
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    public static List<String> command(Workload.Script script) {
        return Stream.concat(
                        Stream.of("/bin/sh", "-c", SCRIPT, "sh", "-c", script.text(), "sh"),
                        script.arguments().stream())
                .toList();
    }

    /// {@return the same program, but for `map` with a text}
    public static List<String> command(Workload.Exec exec) {
        List<String> argv = new ArrayList<>(exec.argv());
        ShellTexts.mappedText(exec).ifPresent(at -> argv.addAll(at, List.of(SCRIPT, "sh", "-c")));
        return argv;
    }
}
