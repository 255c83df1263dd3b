package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.Inode;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.ResultPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps a job from changing a result that it reads in place, where the agent cannot mount it
/// read-only: the owner loses the permission to write. A note lets manifests and copies keep the
/// modes that the result's job has set. A file that also has a name elsewhere, as in a cache, keeps
/// its mode: the check before the next read finds a change.
final class WriteProtection {
    private static final String NOTE = "writable";
    private static final int OWNER_WRITE = 0200;

    private WriteProtection() {}

    /// Must come before a merged folder links to the files, which gives them names elsewhere.
    static void apply(NodeResults results, ResultFolder folder) throws IOException {
        PartFolder part = PartFolder.of(results.directories(), folder);
        if (!Files.isDirectory(part.outputs())) {
            return;
        }
        try (var _ = results.locks().lock(part.note(NOTE))) {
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
            List<Path> own =
                    unshared(part, writable, results.directories().workers(), folder.getJobId());
            UserFiles.ofOwner(part.outputs())
                    .access(() -> {
                        own.forEach(WriteProtection::protect);
                        protect(part.outputs());
                        return null;
                    });
        }
    }

    /// {@return the entries whose names are all in the result, or in its workers' directories}
    private static List<Path> unshared(
            PartFolder part, List<ResultEntry> entries, Path workers, long jobId) {
        List<Path> works =
                entries.stream().anyMatch(one -> one.getBeside() != 0)
                        ? workFolders(workers, jobId)
                        : List.of();
        var inodes = new LinkedHashMap<Path, Inode>();
        var names = new HashMap<Long, Set<Path>>();
        for (ResultEntry entry : entries) {
            Path name = ResultPaths.toPath(entry.getPath());
            Path path = part.root(entry).resolve(name);
            if (Inode.of(path).orElse(null) instanceof Inode inode) {
                inodes.put(path, inode);
                Set<Path> own = names.computeIfAbsent(inode.number(), _ -> new HashSet<>());
                own.add(path);
                for (Path work : entry.getBeside() == 0 ? List.<Path>of() : works) {
                    Inode.of(work.resolve(name))
                            .filter(one ->
                                    one.device() == inode.device()
                                            && one.number() == inode.number())
                            .ifPresent(_ -> own.add(work.resolve(name)));
                }
            }
        }
        inodes.values()
                .removeIf(one ->
                        !one.directory()
                                && one.links() > names.getOrDefault(one.number(), Set.of()).size());
        return List.copyOf(inodes.keySet());
    }

    private static List<Path> workFolders(Path workers, long jobId) {
        return Stream.of(Objects.requireNonNullElse(workers.toFile().list(), new String[0]))
                .filter(name -> name.startsWith(jobId + "."))
                .map(name -> new WorkerDirectory(workers.resolve(name)).work())
                .toList();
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
