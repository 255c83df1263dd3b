package io.stoker.agent.result;

import io.stoker.agent.cleanup.Cleanup;
import io.stoker.agent.cleanup.DiskUse;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.Trees;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.OutputSpace;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.FileModes;
import io.stoker.model.edge.SmallFile;
import io.stoker.protocol.result.ResultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/// The copies of results that jobs here read, in `inputs`. A copy gets its name once it is whole,
/// and stays for a day after its last use unless its room is needed. Safe for any thread.
public final class InputCopies {
    private static final Duration KEEP_TIME = Duration.ofDays(1);
    private static final String PARTIAL = "partial-";

    /// In a worker's directory: the folders that it reads.
    private static final String NOTE = "inputs";

    private final Directories directories;
    private final Path root;
    private final long limitBytes;
    private final Set<WorkerKey> running;

    /// The copies that are being written, and the room that each will take.
    private final Map<Path, Long> writing = new HashMap<>();

    /// @param running a live view of the agent's workers
    public InputCopies(Directories directories, OutputSpace space, Set<WorkerKey> running) {
        this.directories = directories;
        this.root = directories.workers().resolveSibling("inputs");
        this.limitBytes = space.mostBytes();
        this.running = running;
    }

    Path root() throws IOException {
        return PartFolder.passable(root);
    }

    /// {@return the input of a job without files}
    Path empty() throws IOException {
        Path folder = root().resolve("empty");
        FileModes.set(Files.createDirectories(folder), 0555);
        return folder;
    }

    /// Notes that a worker reads a folder, which then stays as long as it runs.
    synchronized void use(WorkerDirectory worker, Path folder) throws IOException {
        Files.writeString(
                worker.path().resolve(NOTE),
                folder + "\0",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        if (folder.startsWith(root)) {
            boolean _ =
                    folder.resolveSibling("").toFile().setLastModified(System.currentTimeMillis());
        }
    }

    /// {@return the folders that a worker reads}
    public static List<Path> usedBy(WorkerDirectory worker) {
        try {
            return Stream.of(
                            SmallFile.regularText(
                                            worker.path().resolve(NOTE),
                                            WorkerDirectory.MOST_FILE_BYTES)
                                    .split("\0"))
                    .distinct()
                    .map(Path::of)
                    .toList();
        } catch (IOException none) {
            return List.of();
        }
    }

    /// {@return a new folder beside `place`, for a copy that takes this much room}
    Path begin(Path place, long bytes) throws IOException {
        Path partial = place.resolveSibling(PARTIAL + UUID.randomUUID());
        List<Path> removed = new ArrayList<>();
        try {
            synchronized (this) {
                if (bytes > 0) {
                    makeRoom(bytes, removed);
                }
                writing.put(partial, bytes);
            }
        } finally {
            removed.forEach(InputCopies::delete);
        }
        PartFolder.passable(place.resolveSibling(""));
        return PartFolder.passable(partial);
    }

    void end(Path partial) {
        delete(partial);
        synchronized (this) {
            writing.remove(partial);
        }
    }

    private void makeRoom(long bytes, List<Path> removed) throws IOException {
        long wanted = bytes + writing.values().stream().mapToLong(Long::longValue).sum();
        long overLimit =
                limitBytes == 0
                        ? 0
                        : wanted - limitBytes + finished().mapToLong(DiskUse::bytes).sum();
        long lacking = Math.max(overLimit, DiskSpace.of(root()).shortOf(bytes));
        long freed = 0;
        for (Path copy : lacking > 0 ? unused() : List.<Path>of()) {
            if (freed < lacking) {
                freed += DiskUse.bytes(copy);
                removed.add(remove(copy));
            }
        }
        DiskSpace disk = DiskSpace.of(root);
        if (freed < overLimit
                || disk.totalBytes() > 0
                        && disk.freeBytes() + freed < bytes + disk.nearlyFullBytes()) {
            throw new ResultException(
                    ResultException.Kind.NO_ROOM,
                    freed < overLimit
                            ? "this node's copies of inputs would take more than the %s that nodeOutputLimit allows"
                                    .formatted(Cleanup.size(limitBytes))
                            : "this node's disk has no room for its %s"
                                    .formatted(Cleanup.size(bytes)));
        }
    }

    private Stream<Path> finished() {
        return Stream.of(Objects.requireNonNullElse(root.toFile().list(), new String[0]))
                .filter(name -> !name.equals("empty"))
                .map(root::resolve)
                .filter(copy -> !writing.containsKey(copy));
    }

    /// {@return the copies that no worker reads, the one that was used longest ago first}
    private List<Path> unused() {
        Set<Path> used = new HashSet<>();
        for (WorkerKey key : running) {
            usedBy(WorkerDirectory.of(directories.workers(), key))
                    .forEach(one -> used.add(one.resolveSibling("")));
        }
        return finished()
                .filter(copy -> !used.contains(copy))
                // Release 0.5.0 named a copy by a number, and noted no readers.
                .filter(copy -> running.isEmpty() || !copy.getFileName().toString().matches("\\d+"))
                .sorted(Comparator.comparingLong(copy -> copy.toFile().lastModified()))
                .toList();
    }

    /// First, so that no job finds a part of a copy.
    private Path remove(Path copy) throws IOException {
        return Files.move(copy, root.resolve(Cleanup.REMOVED + UUID.randomUUID()));
    }

    /// Deletes the unused copies that are old, and all of them when less than a fifth of the disk
    /// is free.
    ///
    /// @return how many
    public int prune(long now) throws IOException {
        List<Path> removed = new ArrayList<>();
        synchronized (this) {
            DiskSpace disk = DiskSpace.of(directories.workers());
            for (Path copy : unused()) {
                if (disk.freeBytes() < disk.totalBytes() / 5
                        || !Character.isDigit(copy.getFileName().toString().charAt(0))
                        || Cleanup.expired(
                                copy.toFile().lastModified(), KEEP_TIME.toMillis(), now)) {
                    removed.add(remove(copy));
                }
            }
        }
        removed.forEach(InputCopies::delete);
        return removed.size();
    }

    static void delete(Path path) {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            Trees.deleteIfPossible(path);
        }
    }
}
