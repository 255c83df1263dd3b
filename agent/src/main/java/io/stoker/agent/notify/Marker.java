package io.stoker.agent.notify;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
    private FileTime changed;

    /// @param since changes before this time are not this worker's
    Marker(Path file, FileTime since) {
        this.file = file;
        this.changed = since;
    }

    /// {@return the checkpoint that the file names, when it has changed since the last call}
    ///
    /// Links are not followed: the agent may read more than the worker, and tells it what it read.
    Optional<Said.Checkpoint> changed() {
        try {
            BasicFileAttributes now =
                    Files.readAttributes(
                            file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (!now.isRegularFile()
                    || now.lastModifiedTime().compareTo(changed) <= 0
                    || now.size() > MOST_BYTES) {
                return Optional.empty();
            }
            changed = now.lastModifiedTime();
            try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
                byte[] text = in.readNBytes(MOST_BYTES);
                return named(new String(text, StandardCharsets.UTF_8).strip());
            }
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
