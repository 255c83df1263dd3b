package io.stoker.server.api.cluster;

import io.stoker.model.StateImage;
import io.stoker.protocol.files.UploadStore;
import io.stoker.raft.Backup;
import io.stoker.raft.BackupFiles;
import io.stoker.server.upload.NeededUploads;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Which files of a controller's data directory a backup takes, and how `backup` and `restore` name
/// them.
public final class BackupParts {

    private static final String AUDIT = "audit";
    private static final String UPLOADS = "uploads";
    private static final String AUTHORITY = "ca";

    private BackupParts() {}

    /// @param authority whether the keys that admit machines, and the first administrator's token,
    ///   are included
    public static BackupFiles of(Path data, StateImage image, boolean authority)
            throws IOException {
        // `audit.log` comes first, before it can be rotated.
        var files = new ArrayList<>(filesIn(data.resolve(AUDIT)).reversed());
        if (authority) {
            files.addAll(filesIn(data.resolve(AUTHORITY)));
            files.addAll(filesIn(data.resolve(AUTHORITY).resolve("members")));
            files.addAll(filesIn(data.resolve("token")));
        }
        for (UploadStore.Key key : NeededUploads.of(image)) {
            files.addAll(store(data).filesOf(key));
        }
        return new BackupFiles(data, files);
    }

    private static UploadStore store(Path data) {
        return new UploadStore(data.resolve(UPLOADS), UploadStore.Limits.DEFAULT, Optional::empty);
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder, 1, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(
                            file -> Files.isRegularFile(file) && !file.toString().endsWith(".lock"))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    /// {@return a line for each part, also for those that are absent}
    public static List<String> describe(StateImage image, Backup.Contents contents) {
        Set<UploadStore.Key> needed = NeededUploads.of(image);
        List<String> missing =
                needed.stream()
                        .filter(key ->
                                !contents.files()
                                        .containsKey(store(Path.of("")).list(key).toString()))
                        .map(UploadStore.Key::user)
                        .sorted()
                        .toList();
        String uploads =
                "%d (%s)".formatted(needed.size() - missing.size(), size(bytes(contents, UPLOADS)));
        if (!missing.isEmpty()) {
            uploads +=
                    "; %d MISSING, so jobs of %s would fail after a restore"
                            .formatted(missing.size(), String.join(", ", new TreeSet<>(missing)));
        }
        return List.of(
                "  history    "
                        + (contents.historyBytes() == 0
                                ? "not included"
                                : size(contents.historyBytes())),
                "  uploads    " + uploads,
                "  audit log  "
                        + (contents.files().containsKey(AUDIT + "/audit.log")
                                ? size(bytes(contents, AUDIT))
                                : "not included"),
                "  authority  "
                        + (bytes(contents, AUTHORITY) > 0
                                ? "included, with its private key"
                                : "not included; a cluster with TLS also needs its folder ca, which `backup --authority` adds"));
    }

    private static long bytes(Backup.Contents contents, String folder) {
        return contents.files().entrySet().stream()
                .filter(file -> file.getKey().startsWith(folder + "/"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private static String size(long bytes) {
        return bytes < 10 << 20 ? Math.ceilDiv(bytes, 1 << 10) + " KiB" : (bytes >> 20) + " MiB";
    }
}
