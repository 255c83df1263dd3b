package io.stoker.server.api.cluster;

import io.stoker.model.access.SigningKey;
import io.stoker.model.edge.SmallFile;
import io.stoker.model.image.StateImage;
import io.stoker.model.text.Plural;
import io.stoker.protocol.files.UploadStore;
import io.stoker.raft.Backup;
import io.stoker.raft.BackupFiles;
import io.stoker.server.upload.NeededUploads;
import io.stoker.trust.Authority;
import io.stoker.trust.EncryptionKeys;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which files of a controller's data directory a backup takes, and how `backup` and `restore` name
/// them.
public final class BackupParts {

    private static final String AUDIT = "audit";
    private static final String UPLOADS = "uploads";
    private static final String AUTHORITY = "ca";

    private static final String SIGNING_KEY = "signing-key.encrypted";
    private static final Logger LOG = LoggerFactory.getLogger(BackupParts.class);

    private BackupParts() {}

    /// Writes a backup. A part that cannot be read is left out, and the backup says so.
    ///
    /// @param data absent where the controller keeps no files
    /// @param authority whether the keys that admit machines, and the first administrator's token,
    ///   are included
    /// @param known what it is known to lack already
    /// @return a line for each part that it lacks
    public static List<String> write(
            Optional<Path> data,
            StateImage image,
            boolean authority,
            Backup.HistorySource history,
            List<String> known,
            OutputStream out)
            throws IOException {
        List<String> lacks = new ArrayList<>(known);
        Map<String, String> texts = new TreeMap<>();
        List<Path> files = List.of();
        StateImage saved = image;
        if (data.isPresent()) {
            files = files(data.get(), image, authority, lacks);
            saved = authority ? image : hidingKey(data.get(), image, texts, lacks);
        }
        if (!lacks.isEmpty()) {
            texts.put(BackupFiles.LACKS, "%.15000s".formatted(String.join("\n", lacks)));
        }
        Backup.write(saved, new BackupFiles(data.orElse(Path.of("")), files, texts), history, out)
                .ifPresent(lacks::add);
        return lacks;
    }

    private static List<Path> files(
            Path data, StateImage image, boolean authority, List<String> lacks) throws IOException {
        // `audit.log` comes first, before it can be rotated.
        var files = new ArrayList<>(filesIn(data.resolve(AUDIT)).reversed());
        files.addAll(filesIn(data.resolve(CurveFile.NAME)));
        if (authority) {
            files.addAll(filesIn(data.resolve(AUTHORITY)));
            files.addAll(filesIn(data.resolve(AUTHORITY).resolve("members")));
            files.addAll(filesIn(data.resolve("token")));
            try {
                new EncryptionKeys(data).check();
                if (Authority.existed(data.resolve(AUTHORITY))) {
                    Authority.open(data.resolve(AUTHORITY), InstantSource.system()).check();
                }
            } catch (IOException damaged) {
                lacks.add("an intact authority: " + damaged.getMessage());
            }
        }
        int missing = 0;
        var checked = new HashSet<Path>();
        var uploads = new LinkedHashSet<Path>();
        for (UploadStore.Key key : NeededUploads.of(image)) {
            List<Path> upload = store(data).filesOf(key, checked);
            missing += upload.isEmpty() ? 1 : 0;
            uploads.addAll(upload);
        }
        for (UploadStore.Key key : NeededUploads.ofResults(image)) {
            uploads.addAll(store(data).filesOf(key, checked));
        }
        files.addAll(uploads);
        if (missing > 0) {
            lacks.add(
                    Plural.of(missing, "upload")
                            + ": missing or damaged in "
                            + data.resolve(UPLOADS));
        }
        for (Path file : List.copyOf(files)) {
            if (!Files.isReadable(file) && Files.exists(file)) {
                files.remove(file);
                lacks.add(file + ": it cannot be read");
            }
        }
        return files;
    }

    /// With the signing key, a reader of the backup could make tokens of any local user or running
    /// job.
    private static StateImage hidingKey(
            Path data, StateImage image, Map<String, String> texts, List<String> lacks) {
        Optional<SigningKey> key = image.access().signingKey();
        try {
            if (key.isPresent()) {
                texts.put(
                        SIGNING_KEY,
                        new EncryptionKeys(data).encrypt(SIGNING_KEY, key.get().hex()));
            }
        } catch (IOException damaged) {
            lacks.add("the key of running jobs' tokens: " + damaged.getMessage());
        }
        return image.withoutSigningKey();
    }

    /// {@return the signing key of the backup that a directory was restored from, if its folder
    /// `ca` decrypts it}
    public static Optional<SigningKey> restoredSigningKey(Path data) throws IOException {
        Path file = data.resolve(SIGNING_KEY);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Optional<String> key =
                new EncryptionKeys(data).decrypt(SIGNING_KEY, SmallFile.text(file, 1 << 10));
        if (key.isEmpty()) {
            LOG.warn(
                    "restored without the old folder ca: the API tokens of running jobs are invalid, and users must set their secrets again");
        }
        return key.map(SigningKey::new);
    }

    private static UploadStore store(Path data) {
        return new UploadStore(data.resolve(UPLOADS), UploadStore.Limits.DEFAULT, Optional::empty);
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files =
                Files.isDirectory(folder) ? Files.list(folder) : Stream.of(folder)) {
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
        Predicate<UploadStore.Key> included =
                key -> contents.files().containsKey(store(Path.of("")).list(key).toString());
        List<String> missing =
                needed.stream()
                        .filter(included.negate())
                        .map(UploadStore.Key::user)
                        .sorted()
                        .toList();
        String uploads =
                "%d (%s)"
                        .formatted(
                                Stream.concat(
                                                needed.stream(),
                                                NeededUploads.ofResults(image).stream())
                                        .distinct()
                                        .filter(included)
                                        .count(),
                                size(bytes(contents, UPLOADS)));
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
                                : "not included; a cluster with TLS or secrets also needs its folder ca, which `backup --authority` adds"));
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
