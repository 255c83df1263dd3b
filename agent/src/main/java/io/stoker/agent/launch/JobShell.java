package io.stoker.agent.launch;

import io.stoker.model.Workload;
import io.stoker.model.feature.JobFeature;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Runs the shell text of a job through `shell.sh`. That script looks for bash itself, since only
/// the worker sees its image.
public final class JobShell {
    public static final String SCRIPT = load();

    /// What follows the options of `map` where its `run` is a text.
    private static final List<String> MAPPED_TEXT = List.of("--", "/bin/sh", "-c");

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
        int at = Collections.indexOfSubList(exec.argv(), MAPPED_TEXT);
        if (at < 0 || !exec.argv().getFirst().equals(JobFeature.MAP_PROGRAM)) {
            return exec.argv();
        }
        List<String> argv = new ArrayList<>(exec.argv());
        argv.addAll(at + MAPPED_TEXT.size(), List.of(SCRIPT, "sh", "-c"));
        return argv;
    }
}
