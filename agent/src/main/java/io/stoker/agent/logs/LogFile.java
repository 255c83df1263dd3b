package io.stoker.agent.logs;

import io.stoker.agent.core.WorkerKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// The files that hold what one worker printed.
///
/// @param directory the worker's directory
public record LogFile(Path directory) {

    /// {@return the files of a worker below `workers`, whether they are there or not}
    public static LogFile of(Path workers, WorkerKey key) {
        return new LogFile(workers.resolve(key.directoryName()));
    }

    /// {@return stdout and stderr, as the worker wrote them}
    public Path text() {
        return directory.resolve("stdout.log");
    }

    /// {@return when it grew, as [WriteTimes] keeps it}
    Path times() {
        return directory.resolve("stdout.times");
    }

    /// {@return whether its file system can punch holes} Elsewhere a log shrinks at its limit.
    public boolean keepsOffsets() throws IOException {
        Files.write(text(), new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return new HolePunch().worksFor(text());
    }

    /// {@return which part was dropped, as [Gap] keeps it}
    Path gap() {
        return directory.resolve("stdout.gap");
    }
}
