package io.stoker.agent.workdir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Tells whether a worker's process has got through its wrappers, such as a container's engine, to
/// the job's program. The file `starting` is emptied just before that, which needs no free disk.
public record StartMarker(WorkerDirectory directory) {
    /// Opening the program asks its file server, also when the attributes are cached. The trap runs
    /// only if `exec` fails, as it does for a missing interpreter.
    private static final String TEXT =
            """
            _marker=$1; shift
            case $1 in /*) true 2>/dev/null <"$1" ;; esac
            true >"$_marker" || exit 126
            trap 'echo >"$_marker"' EXIT
            exec "$@"
            """;

    Path file() {
        return directory.path().resolve("starting");
    }

    /// Sets the marker, and returns the command that clears it and becomes `argv`.
    public List<String> set(List<String> argv) throws IOException {
        Files.writeString(file(), "\n");
        return Stream.concat(
                        Stream.of("/bin/sh", "-c", TEXT, "stoker-start", file().toString()),
                        argv.stream())
                .toList();
    }

    /// {@return whether the program has not run}
    public boolean isSet() {
        return file().toFile().length() > 0;
    }
}
