package io.stoker.agent.workdir;

import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// The program `stoker-notify` on every worker's `PATH`.
///
/// ```
/// stoker-notify checkpoint --step N --path P   adds that line to the file that STOKER_NOTIFY names
/// stoker-notify joined                         likewise
/// stoker-notify membership                     prints the gang as it is now (GangFile)
/// stoker-notify wait-membership [LINE]         the same, once the gang is another than LINE
/// ```
///
/// Without a line, `wait-membership` means the gang that it printed last in this worker, and at
/// first the one that the worker was started with: called again and again it misses no change.
/// Waiting costs a `sleep` of half a second at a time.
public final class Notifier {
    private static final String TEXT =
            """
            #!/bin/sh
            # Tells the node's agent something about this worker: stoker-notify checkpoint --step N --path P
            # Tells this worker about its gang: stoker-notify membership, stoker-notify wait-membership
            if [ -z "$STOKER_NOTIFY" ]; then
              echo "stoker-notify: expected STOKER_NOTIFY to name a file; run it inside a worker" >&2
              exit 2
            fi
            case $1 in
              membership) exec cat "$STOKER_GANG_FILE" ;;
              wait-membership)
                known=$2
                # A worker whose gang cannot change has no such file.
                [ $# -gt 1 ] || read -r known 2>/dev/null < "$STOKER_GANG_FILE.known" || read -r known < "$STOKER_GANG_FILE"
                read -r gang < "$STOKER_GANG_FILE" || exit 1
                while [ "$gang" = "$known" ]; do
                  sleep 0.5
                  read -r gang < "$STOKER_GANG_FILE" || exit 1
                done
                if [ $# -le 1 ]; then
                  known=$STOKER_GANG_FILE.known
                  { printf '%s\\n' "$gang" > "$known.$$" && mv "$known.$$" "$known"; } 2>/dev/null ||
                    printf '%s\\n' "$gang" > "$known"
                fi
                printf '%s\\n' "$gang"
                exit ;;
            esac
            printf '%s\\n' "$*" >> "$STOKER_NOTIFY"
            """;

    private Notifier() {}

    public static void install(Path directory) throws IOException {
        install(directory, "stoker-notify", TEXT);
        install(directory, MapProgram.NAME, MapProgram.TEXT);
    }

    /// Writes a script unless it is there already, so that an agent can start on a full disk.
    public static void install(Path directory, String name, String text) throws IOException {
        Path script = directory.resolve(name);
        if (Files.isExecutable(script) && Files.readString(script).equals(text)) {
            return;
        }
        AtomicFile.of(script)
                .write(next -> {
                    Files.writeString(next, text);
                    Files.setPosixFilePermissions(
                            next, PosixFilePermissions.fromString("rwxr-xr-x"));
                });
    }
}
