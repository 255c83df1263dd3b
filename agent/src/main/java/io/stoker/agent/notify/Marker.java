package io.stoker.agent.notify;

import io.stoker.agent.account.UserFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A file by which a framework names its newest checkpoint, so that a script that knows nothing of
/// Stoker is heard too: DeepSpeed writes `latest` (`global_step1200`), Megatron
/// `latest_checkpointed_iteration.txt` (`1200` for `iter_0001200`). Used by one thread at a time.
final class Marker {

    private static final int MOST_BYTES = 4_096;
    private static final Pattern NUMBER = Pattern.compile(".*?(\\d{1,18})\\D*");

    private final Path file;
    private final UserFiles files;
    private FileTime changed;

    /// @param since changes before this time are not this worker's
    Marker(Path file, FileTime since, UserFiles files) {
        this.files = files;
        this.file = file;
        this.changed = since;
    }

    /// The caller has the worker's rights.
    boolean exists() {
        return Files.isRegularFile(file);
    }

    /// {@return the checkpoint that the file names, when it has changed since the last call}

    Optional<Said.Checkpoint> changed() {
        try {
            BasicFileAttributes now =
                    files.access(() ->
                            Files.readAttributes(
                                    file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
            if (!now.isRegularFile()
                    || now.lastModifiedTime().compareTo(changed) <= 0
                    || now.size() > MOST_BYTES) {
                return Optional.empty();
            }
            changed = now.lastModifiedTime();
            return named(files.text(file, MOST_BYTES).strip());
        } catch (IOException absent) {
            return Optional.empty();
        }
    }

    /// {@return when the change that was seen last was made}
    FileTime changedAt() {
        return changed;
    }

    private Optional<Said.Checkpoint> named(String name) {
        Matcher number = NUMBER.matcher(name);
        if (!number.matches()) {
            return Optional.empty();
        }
        long step = Long.parseLong(number.group(1));
        boolean bare = name.equals(number.group(1));
        String path = bare ? "iter_%07d".formatted(step) : name;
        return Optional.of(
                new Said.Checkpoint(step, file.resolveSibling(path).toString(), -1, -1, 0, 1));
    }
}
