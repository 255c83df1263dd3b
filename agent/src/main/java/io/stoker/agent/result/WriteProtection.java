package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.ResultPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Keeps a job from changing a result that it reads in place, where the agent cannot mount it
/// read-only: the owner loses the permission to write. A note lets manifests and copies keep the
/// modes that the result's job has set.
final class WriteProtection {
    private static final String NOTE = "writable";
    private static final int OWNER_WRITE = 0200;

    private WriteProtection() {}

    static void apply(PartFolder part, PathLocks locks) throws IOException {
        try (var _ = locks.lock(part.note(NOTE))) {
            List<ResultEntry> writable =
                    NodeResults.scan(part).entries().stream()
                            .filter(one ->
                                    one.getKind() != ResultEntry.Kind.LINK
                                            && (one.getMode() & OWNER_WRITE) != 0)
                            .map(ResultEntry.Builder::build)
                            .toList();
            if (Files.notExists(part.note(NOTE))) {
                PartFolder.write(
                        part.note(NOTE),
                        ResultManifest.newBuilder().addAllEntries(writable).build());
            }
            if (Files.isDirectory(part.outputs())) {
                UserFiles.ofOwner(part.outputs())
                        .access(() -> {
                            writable.forEach(one ->
                                    protect(
                                            part.root(one)
                                                    .resolve(ResultPaths.toPath(one.getPath()))));
                            protect(part.outputs());
                            return null;
                        });
            }
        }
    }

    /// It stays as it is where the file system has no modes, or the file is another user's.
    private static void protect(Path path) {
        boolean _ = path.toFile().setWritable(false, true);
    }

    /// Gives scanned entries the modes from before the protection. The note is written first and
    /// read last, so a scan may run beside [#apply].
    static void restoreModes(PartFolder part, List<ResultEntry.Builder> scanned)
            throws IOException {
        Optional<ResultManifest> note = PartFolder.read(part.note(NOTE));
        if (note.isPresent()) {
            Set<String> paths =
                    note.get().getEntriesList().stream()
                            .map(Manifests::storedPath)
                            .collect(Collectors.toSet());
            scanned.stream()
                    .filter(one -> paths.contains(Manifests.storedPath(one.build())))
                    .forEach(one -> one.setMode(one.getMode() | OWNER_WRITE));
        }
    }

    static Path note(PartFolder part) {
        return part.note(NOTE);
    }
}
