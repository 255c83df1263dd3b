package io.stoker.agent.workdir;

import io.stoker.agent.launch.ShellFragment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
            """;

    Path file() {
        return directory.path().resolve("starting");
    }

    /// Sets the marker, and returns what clears it. That must run last before the program.
    public ShellFragment set() throws IOException {
        Files.writeString(file(), "\n");
        return ShellFragment.preparing("start", TEXT, file());
    }

    /// {@return whether the program has not run}
    public boolean isSet() {
        return file().toFile().length() > 0;
    }
}
