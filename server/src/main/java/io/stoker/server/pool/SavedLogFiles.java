package io.stoker.server.pool;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.FileModes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The directory of saved logs, with its limits of age and size. A file's time is its worker's end.
/// Safe for any thread.
public final class SavedLogFiles {
    static final Duration KEEP = Duration.ofDays(14);

    private static final long MAX_TOTAL_BYTES = 4L << 30;
    private static final int DISK_BLOCK_BYTES = 4096;
    private static final Pattern NAME = Pattern.compile("\\d{1,19}(-\\d{1,19}){4}");

    private final Path directory;
    private final long maxBytes;
    private final LongSupplier clock;
    private volatile long usedBytes;
    private volatile long trimmedAt;
    private volatile long additions;

    private record Stored(File file, long at, long bytes) {}

    public SavedLogFiles(Path directory) {
        this(directory, MAX_TOTAL_BYTES, System::currentTimeMillis);
    }

    SavedLogFiles(Path directory, long maxBytes, LongSupplier clock) {
        this.directory = directory;
        this.maxBytes = maxBytes;
        this.clock = clock;
        trim();
    }

    public boolean isEmpty() {
        return usedBytes == 0;
    }

    /// {@return how many logs were added since this process started}
    public long additions() {
        return additions;
    }

    public List<String> names() {
        return list().map(File::getName).filter(NAME.asMatchPredicate()).toList();
    }

    /// @throws IllegalArgumentException when no log can have this name
    public Path file(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("expected the name of a saved log, found " + name);
        }
        return directory.resolve(name);
    }

    /// @param endedAt when its worker ended, epoch milliseconds
    public <E extends Exception> void add(String name, long endedAt, AtomicFile.Content<E> content)
            throws IOException, E {
        Path file = file(name);
        Files.createDirectories(directory, FileModes.attributes(directory, 0700));
        AtomicFile.secret(file)
                .<E>write(part -> {
                    content.writeTo(part);
                    Files.setLastModifiedTime(part, FileTime.fromMillis(endedAt));
                });
        added(file.toFile().length());
    }

    private synchronized void added(long bytes) {
        additions++;
        usedBytes += bytes + DISK_BLOCK_BYTES;
        if (usedBytes > limit()) {
            trim();
        }
    }

    /// The journal needs the same disk.
    private long limit() {
        return Math.min(maxBytes, (usedBytes + directory.toFile().getUsableSpace()) / 10);
    }

    /// Deletes the logs that have become too old. It looks once an hour.
    void expire() {
        if (!isEmpty() && clock.getAsLong() - trimmedAt > Duration.ofHours(1).toMillis()) {
            trim();
        }
    }

    private Stream<File> list() {
        return Stream.ofNullable(directory.toFile().listFiles()).flatMap(Stream::of);
    }

    private synchronized void trim() {
        trimmedAt = clock.getAsLong();
        List<Stored> oldestFirst =
                list().map(one ->
                                new Stored(
                                        one, one.lastModified(), one.length() + DISK_BLOCK_BYTES))
                        .sorted(Comparator.comparingLong(Stored::at))
                        .toList();
        usedBytes = oldestFirst.stream().mapToLong(Stored::bytes).sum();
        // Below the limit, so that not every addition lists the directory.
        long wanted = usedBytes > limit() ? limit() / 10 * 9 : usedBytes;
        for (Stored one : oldestFirst) {
            if ((usedBytes > wanted || trimmedAt - one.at() > KEEP.toMillis())
                    && one.file().delete()) {
                usedBytes -= one.bytes();
            }
        }
    }
}
