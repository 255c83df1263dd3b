package io.stoker.agent.workdir;

import io.stoker.agent.logs.LogFile;
import io.stoker.agent.logs.LogSpace;
import io.stoker.agent.os.Trees;
import io.stoker.model.edge.ClockSteps;
import io.stoker.model.edge.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// Deletes the files of workers that ended: of each after the time that its job asks for, or its
/// node's; and the oldest earlier, when all of them take more of the disk than they may.
///
/// @param workers where the workers' directories are
/// @param space how much may be kept, and for how long
public record Retention(Path workers, LogSpace space) {

    private record Ended(Path directory, long endedAt, long bytes) {}

    /// Deletes what is not kept any longer.
    ///
    /// @param now epoch milliseconds
    /// @param inUse names of directories to leave alone
    /// @return how many workers' files were deleted
    public int prune(long now, Predicate<String> inUse) throws IOException {
        return prune(now, inUse, Files.getFileStore(workers).getTotalSpace());
    }

    int prune(long now, Predicate<String> inUse, long diskBytes) throws IOException {
        List<Ended> kept = new ArrayList<>();
        int deleted = 0;
        try (var entries = Files.newDirectoryStream(workers)) {
            for (Path entry : entries) {
                if (Files.isSymbolicLink(entry)) {
                    // The former name of a warm spare goes after its directory.
                    if (Files.notExists(entry)) {
                        Files.deleteIfExists(entry);
                    }
                    continue;
                }
                if (inUse.test(entry.getFileName().toString())) {
                    continue;
                }
                long endedAt;
                try {
                    endedAt = Files.getLastModifiedTime(entry).toMillis();
                } catch (NoSuchFileException deletedMeanwhile) {
                    continue;
                }
                if (now - endedAt > ClockSteps.SYSTEM.extend(keepMillis(entry))) {
                    deleted += Trees.deleteIfPossible(entry) ? 1 : 0;
                } else {
                    kept.add(new Ended(entry, endedAt, bytes(entry)));
                }
            }
        }
        long bytes = kept.stream().mapToLong(Ended::bytes).sum();
        kept.sort(Comparator.comparingLong(Ended::endedAt));
        // A `setup` may install gigabytes in each worker, which must not cost other jobs their
        // logs.
        for (int i = 0; i < kept.size() && bytes > space.allBytes(diskBytes); i++) {
            Ended before = kept.get(i);
            if (deleteEnvironments(new WorkerDirectory(before.directory()))) {
                kept.set(
                        i,
                        new Ended(before.directory(), before.endedAt(), bytes(before.directory())));
                bytes -= before.bytes() - kept.get(i).bytes();
            }
        }
        for (Ended oldest : kept) {
            if (bytes <= space.allBytes(diskBytes)) {
                break;
            }
            if (Trees.deleteIfPossible(oldest.directory())) {
                bytes -= oldest.bytes();
                deleted++;
            }
        }
        return deleted;
    }

    /// {@return whether a folder is a virtual environment of Python, or one of conda}
    public static boolean isEnvironment(Path folder) {
        return Files.exists(folder.resolve("pyvenv.cfg"))
                || Files.exists(folder.resolve("conda-meta"));
    }

    private static boolean deleteEnvironments(WorkerDirectory worker) {
        Path ofSetup = worker.temporary().resolve(".setup");
        boolean deleted = Files.exists(ofSetup) && Trees.deleteIfPossible(ofSetup);
        try (var entries =
                Files.newDirectoryStream(
                        worker.work(), one -> !Files.isSymbolicLink(one) && isEnvironment(one))) {
            for (Path environment : entries) {
                deleted |= Trees.deleteIfPossible(environment);
            }
        } catch (IOException noFolder) {
            // `delete-outputs` has removed it.
        }
        return deleted;
    }

    private long keepMillis(Path directory) {
        return new WorkerDirectory(directory)
                .spec()
                .map(WorkerDirectory.Spec::keepMillis)
                .filter(millis -> millis > 0)
                .orElse(space.keepMillis());
    }

    private static long bytes(Path directory) throws IOException {
        LogFile log = new LogFile(directory);
        return log.bytes() + FileTree.bytes(directory) - log.text().toFile().length();
    }
}
