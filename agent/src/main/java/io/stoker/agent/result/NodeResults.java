package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.Inode;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.FileStream;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultPaths;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// Lists, seals, checks and reads the results on this node. Blocks; safe for any thread.
public final class NodeResults implements ResultSource {

    /// File times advance with the kernel's tick, which is at most this long.
    private static final long TICK_MILLIS = 10;

    private final Directories directories;
    private final PathLocks locks = new PathLocks();

    public NodeResults(Directories directories) {
        this.directories = directories;
    }

    Directories directories() {
        return directories;
    }

    PathLocks locks() {
        return locks;
    }

    @Override
    public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
            throws IOException {
        if (folder.getKind() == ResultFolder.Kind.WORK) {
            return listWork(folder);
        }
        PartFolder part = existing(folder);
        Path manifest = part.manifest(folder.getAttempt());
        if (listing != ResultRequest.Listing.SEALED) {
            Optional<ResultManifest> sealed = PartFolder.read(manifest);
            return sealed.isPresent() ? sealed.get() : scan(part, folder, listing);
        }
        try (var _ = locks.lock(manifest)) {
            Optional<ResultManifest> sealed = PartFolder.read(manifest);
            if (sealed.isPresent()) {
                return sealed.get();
            }
            FileTime began = FileTime.from(Instant.now());
            ResultManifest made = scan(part, folder, listing);
            if (made.getEntriesCount() > 0) {
                PartFolder.write(manifest, made);
                Files.setLastModifiedTime(manifest, began);
            }
            return made;
        }
    }

    PartFolder existing(ResultFolder folder) throws IOException {
        PartFolder part = PartFolder.of(directories, folder);
        if (Files.notExists(part.outputs()) && Files.notExists(part.beside())) {
            throw new ResultException(
                    ResultException.Kind.GONE,
                    directories
                            .deletions()
                            .explain(part.outputs())
                            .orElse("its folder is gone from the node's disk"));
        }
        return part;
    }

    private WorkerDirectory worker(ResultFolder folder) {
        return WorkerDirectory.of(
                directories.workers(),
                new WorkerKey(folder.getJobId(), folder.getEpoch(), folder.getMember()));
    }

    private ResultManifest listWork(ResultFolder folder) throws IOException {
        ResultManifest.Builder manifest = ResultManifest.newBuilder();
        if (folder.getUnlessCollected() && new BesideCode(worker(folder)).isCollected()) {
            return manifest.build();
        }
        BesideCode.written(worker(folder), folder.getRank())
                .forEach(entry -> manifest.addEntries(entry.setAttempt(folder.getAttempt())));
        return manifest.build();
    }

    /// {@return what a folder holds now; each entry has the attempt that last changed it}
    ResultManifest scan(PartFolder part, ResultFolder folder, ResultRequest.Listing listing)
            throws IOException {
        boolean earlier = listing == ResultRequest.Listing.EARLIER;
        ResultManifest start =
                PartFolder.read(part.note("start"))
                        .orElse(
                                ResultManifest.newBuilder()
                                        .setAttempt(folder.getAttempt() - (earlier ? 1 : 0))
                                        .build());
        FolderScan found = scan(part);
        WriteProtection.restoreModes(part, found.entries());
        List<ResultEntry> entries = dated(found.entries(), start);
        entries.removeIf(entry -> earlier && entry.getAttempt() >= folder.getAttempt());
        return ResultManifest.newBuilder()
                .setIdentity(
                        "%s %d %d %d"
                                .formatted(
                                        folder.getJobFolder(),
                                        folder.getSubmittedAt(),
                                        folder.getRun(),
                                        folder.getAttempt()))
                .addAllEntries(
                        listing == ResultRequest.Listing.LIVE ? entries : hashed(part, entries))
                .addAllSkipped(found.skipped())
                .build();
    }

    static FolderScan scan(PartFolder part) throws IOException {
        var scan = new FolderScan();
        if (Files.isDirectory(part.outputs())) {
            scan.add(part.outputs(), UserFiles.ofOwner(part.outputs()), 0);
        }
        for (int rank : BesideCode.ranks(part)) {
            Path folder = part.beside(rank);
            scan.add(folder, UserFiles.ofOwner(folder), rank + 1);
        }
        return scan;
    }

    private static List<ResultEntry> dated(List<ResultEntry.Builder> found, ResultManifest start) {
        var before = new LinkedHashMap<String, ResultEntry>();
        start.getEntriesList().forEach(entry -> before.put(Manifests.storedPath(entry), entry));
        var entries = new ArrayList<ResultEntry>();
        for (ResultEntry.Builder one : found) {
            ResultEntry entry = one.setAttempt(start.getAttempt()).build();
            entries.add(
                    before.remove(Manifests.storedPath(entry)) instanceof ResultEntry old
                                    && Manifests.areAlike(old, entry)
                            ? one.setAttempt(old.getAttempt()).build()
                            : entry);
        }
        for (ResultEntry old : before.values()) {
            entries.add(
                    old.getKind() == ResultEntry.Kind.REMOVED
                            ? old
                            : ResultEntry.newBuilder()
                                    .setPath(old.getPath())
                                    .setBeside(old.getBeside())
                                    .setKind(ResultEntry.Kind.REMOVED)
                                    .setAttempt(start.getAttempt())
                                    .build());
        }
        return entries;
    }

    private static List<ResultEntry> hashed(PartFolder part, List<ResultEntry> entries)
            throws IOException {
        var all = new ArrayList<ResultEntry>(entries.size());
        var byInode = new HashMap<Integer, ResultEntry>();
        try (var reader = new FolderReader(part::root)) {
            for (ResultEntry entry : entries) {
                if (entry.getKind() != ResultEntry.Kind.FILE) {
                    all.add(entry);
                } else if (byInode.get(entry.getInode()) instanceof ResultEntry same) {
                    all.add(
                            same.toBuilder()
                                    .setPath(entry.getPath())
                                    .setBeside(entry.getBeside())
                                    .setAttempt(entry.getAttempt())
                                    .build());
                } else {
                    all.add(reader.hashed(entry));
                    if (entry.getInode() != 0) {
                        byInode.put(entry.getInode(), all.getLast());
                    }
                }
            }
        }
        return all;
    }

    @Override
    public InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException {
        if (folder.getKind() == ResultFolder.Kind.WORK) {
            Path work = worker(folder).work();
            return new FolderReader(_ -> work).stream(files);
        }
        return new FolderReader(existing(folder)::root).stream(files);
    }

    /// Compares a folder with its manifest. Only the files that the kernel has seen change since
    /// the last check are read.
    ///
    /// @param manifest the file, whose time is that of the last check
    /// @return whether the folder also holds nothing else
    static boolean verify(PartFolder part, Path manifest, ResultManifest sealed)
            throws IOException {
        FileTime began = FileTime.from(Instant.now());
        long checkedAt = Files.getLastModifiedTime(manifest).toMillis();
        var found = new HashMap<String, ResultEntry>();
        scan(part).entries().stream()
                .map(ResultEntry.Builder::build)
                .forEach(entry -> found.put(Manifests.storedPath(entry), entry));
        try (var reader = new FolderReader(part::root)) {
            for (ResultEntry entry : sealed.getEntriesList()) {
                if (entry.getKind() == ResultEntry.Kind.REMOVED) {
                    continue;
                }
                if (!(found.remove(Manifests.storedPath(entry)) instanceof ResultEntry now)) {
                    throw FileStream.damaged(entry);
                }
                boolean reads =
                        now.getKind() == ResultEntry.Kind.FILE
                                && (now.getModifiedNanos() != entry.getModifiedNanos()
                                        || changedSince(part, entry, checkedAt));
                if (!Manifests.areAlike(entry, reads ? reader.hashed(now) : now)) {
                    throw FileStream.damaged(entry);
                }
            }
        }
        Files.setLastModifiedTime(manifest, began);
        return found.isEmpty();
    }

    /// Spares the next check the files that were written, and checked, until just now.
    static void noteChecked(Path manifest) throws IOException {
        Files.setLastModifiedTime(
                manifest, FileTime.from(Instant.now().plusMillis(TICK_MILLIS + 1)));
    }

    private static boolean changedSince(PartFolder part, ResultEntry entry, long at) {
        return Inode.of(part.root(entry).resolve(ResultPaths.toPath(entry.getPath())))
                .filter(inode -> inode.changedAt() < at - TICK_MILLIS)
                .isEmpty();
    }
}
