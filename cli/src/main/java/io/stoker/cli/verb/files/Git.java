package io.stoker.cli.verb.files;

import io.stoker.model.edge.ProcessTimeout;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The caller's `git`, with the caller's variables.
record Git(Map<String, String> environment) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_LIST_BYTES = 64 << 20;

    /// {@return what `git` prints; empty if it fails or is not installed}
    Optional<String> run(Path folder, String... words) {
        List<String> argv = new ArrayList<>(List.of(program(), "-C", folder.toString()));
        argv.addAll(List.of("--no-optional-locks", "-c", "core.fsmonitor="));
        argv.addAll(List.of(words));
        var command = new ProcessBuilder(argv).redirectError(ProcessBuilder.Redirect.DISCARD);
        command.environment().clear();
        command.environment().putAll(environment);
        // Inside a hook these name one repository for all folders.
        command.environment()
                .keySet()
                .removeAll(List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"));
        try {
            Process git = ProcessTimeout.start(command, TIMEOUT);
            byte[] list;
            try (InputStream out = git.getInputStream()) {
                list = out.readNBytes(MAX_LIST_BYTES);
            }
            return git.onExit().join().exitValue() == 0 && list.length < MAX_LIST_BYTES
                    ? Optional.of(new String(list, StandardCharsets.UTF_8))
                    : Optional.empty();
        } catch (IOException noGit) {
            return Optional.empty();
        }
    }

    /// Java would search the `PATH` of its own process.
    private String program() {
        return Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator))
                .map(folder -> new File(folder, "git"))
                .filter(file -> file.isAbsolute() && file.isFile() && file.canExecute())
                .map(File::toString)
                .findFirst()
                .orElse("git");
    }
}
