package io.stoker.gateway.usage;

import io.stoker.api.service.GatewayUsage;
import io.stoker.server.http.Json;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The counts that no leader has confirmed, for the gateway that starts after this one was killed.
/// The first line is the batch on its way, and each further line a row that waits for a batch.
/// Nothing is synced. A lock on a second file shows that the writer lives.
final class UsageFile {
    private static final Logger LOG = LoggerFactory.getLogger(UsageFile.class);
    private static final String LOCK = ".lock";

    record Content(GatewayUsage batch, List<GatewayUsage.Row> rows) {}

    private final Path file;
    private @Nullable FileChannel lock;
    private @Nullable FileOutputStream end;
    private boolean failing;

    UsageFile(Path folder, String gateway) {
        this.file = folder.resolve(gateway);
    }

    /// {@return the files of gateways that have ended, now locked by this one}
    static List<UsageFile> abandoned(Path folder) throws IOException {
        List<UsageFile> found = new ArrayList<>();
        if (Files.isDirectory(folder)) {
            try (Stream<Path> all = Files.list(folder)) {
                for (Path path : all.toList()) {
                    String name = path.getFileName().toString();
                    var one = new UsageFile(folder, name);
                    if (!name.contains(".") && one.lock()) {
                        found.add(one);
                    }
                }
            }
        }
        return found;
    }

    String gateway() {
        return file.getFileName().toString();
    }

    private boolean lock() throws IOException {
        FileChannel opened =
                FileChannel.open(lockFile(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            lock = opened.tryLock() == null ? null : opened;
        } catch (OverlappingFileLockException ofThisProcess) {
            lock = null;
        }
        if (lock == null) {
            opened.close();
        }
        return lock != null;
    }

    private Path lockFile() {
        return file.resolveSibling(gateway() + LOCK);
    }

    /// A line that a full disk or a power cut has damaged is left out.
    Content read() throws IOException {
        List<String> lines =
                new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
        Optional<GatewayUsage> batch =
                lines.stream()
                        .limit(1)
                        .flatMap(line -> parse(line, GatewayUsage.class))
                        .findFirst();
        // Without its number, the leader could not tell what it has counted already.
        return batch.map(first ->
                        new Content(
                                first,
                                lines.stream()
                                        .skip(1)
                                        .flatMap(line -> parse(line, GatewayUsage.Row.class))
                                        .toList()))
                .orElse(new Content(new GatewayUsage(0, List.of()), List.of()));
    }

    private <T> Stream<T> parse(String line, Class<T> type) {
        try {
            return Stream.of(Json.read(line, type));
        } catch (IOException | RuntimeException damaged) {
            LOG.warn("{} has a damaged line, whose token counts are lost", file);
            return Stream.empty();
        }
    }

    /// {@return false if the row is not in the file, which must then be replaced}
    boolean append(GatewayUsage.Row row) {
        try {
            if (end != null) {
                end.write(line(row));
            }
        } catch (IOException failed) {
            fail(failed);
        }
        return end != null || failing;
    }

    void replace(Content content) {
        var text = new ByteArrayOutputStream();
        text.writeBytes(line(content.batch));
        content.rows.forEach(row -> text.writeBytes(line(row)));
        try {
            closeEnd();
            if (lock == null) {
                Files.createDirectories(file.resolveSibling(""));
                lock();
            }
            Path next = Files.write(file.resolveSibling(gateway() + ".next"), text.toByteArray());
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            end = new FileOutputStream(file.toFile(), true);
            failing = false;
        } catch (IOException failed) {
            fail(failed);
        }
    }

    private static byte[] line(Object value) {
        byte[] json = Json.bytes(value);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    private void fail(IOException cause) {
        if (!failing) {
            LOG.warn(
                    "token counts are only in memory until {} can be written: {}",
                    file,
                    cause.toString());
        }
        failing = true;
    }

    /// @param confirmed whether the leader has everything, so that the file can go
    void close(boolean confirmed) {
        try {
            closeEnd();
            if (confirmed && lock != null) {
                Files.deleteIfExists(file);
                Files.deleteIfExists(lockFile());
            }
            if (lock != null) {
                lock.close();
                lock = null;
            }
        } catch (IOException failed) {
            fail(failed);
        }
    }

    private void closeEnd() throws IOException {
        if (end != null) {
            end.close();
            end = null;
        }
    }
}
