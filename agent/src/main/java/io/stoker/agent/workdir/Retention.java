package io.stoker.agent.workdir;

import io.stoker.agent.cleanup.Cleanup;
import io.stoker.agent.cleanup.Cleanup.Target;
import io.stoker.agent.cleanup.Deletions;
import io.stoker.agent.logs.LogSpace;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.EffectiveAccess;
import io.stoker.model.edge.EarlyDeletions.Subject;
import io.stoker.model.edge.Eviction.Kind;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Deletes the files of workers that ended: of each after the time that its job asks for, or its
/// node's; and some earlier, when all of them take more of the disk than they may.
///
/// @param workers where the workers' directories are
/// @param space how much may be kept, and for how long
public record Retention(Path workers, LogSpace space) {
    private static final String ALL = "the worker's log and working directory";

    /// Deletes what is not kept any longer.
    ///
    /// @param now epoch milliseconds
    /// @param inUse names of directories to leave alone, at the time of the call
    /// @return how many results were deleted early
    public int prune(long now, Predicate<String> inUse, DiskSpace disk) throws IOException {
        return round(now, inUse).enforce("nodeLogs", space.allBytes(disk.totalBytes()), disk);
    }

    /// {@return the files of ended workers whose time is not over, after deleting the others}
    public Cleanup round(long now, Predicate<String> inUse) throws IOException {
        var cleanup = new Cleanup(workers.resolveSibling(""), Subject.ENVIRONMENTS);
        List<Path> chosen = chosenFolders(workers, inUse);
        try (var entries = Files.newDirectoryStream(workers)) {
            for (Path entry : entries) {
                if (Files.isSymbolicLink(entry)) {
                    // The former name of a warm spare goes after its directory.
                    if (Files.notExists(entry)) {
                        Files.deleteIfExists(entry);
                    }
                } else if (!inUse.test(entry.getFileName().toString())
                        && chosen.stream().noneMatch(one -> one.startsWith(entry))) {
                    expireOrAdd(new WorkerDirectory(entry), now, cleanup);
                }
            }
        }
        return cleanup;
    }

    /// {@return where running workers work and save} That may be in an ended worker's directory.
    static List<Path> chosenFolders(Path workers, Predicate<String> inUse) {
        return entries(workers).stream()
                .filter(one -> inUse.test(one.getFileName().toString()))
                .flatMap(one -> new WorkerDirectory(one).spec().stream())
                .flatMap(spec -> Stream.of(spec.workingDirectory(), spec.checkpoints()))
                .filter(path -> path.startsWith(workers + "/") && path.indexOf(0) < 0)
                .map(path -> Path.of(path).normalize())
                .toList();
    }

    private void expireOrAdd(WorkerDirectory worker, long now, Cleanup cleanup) {
        var deletions = new Deletions(workers);
        long endedAt = worker.path().toFile().lastModified();
        if (worker.exitCode().isEmpty()) {
            // It died with its machine, perhaps weeks after its directory last changed.
            endedAt = Math.max(endedAt, Cleanup.changedAt(List.of(worker.path()), now));
        }
        long asked = worker.spec().map(WorkerDirectory.Spec::keepMillis).orElse(0L);
        long keepMillis = asked > 0 ? asked : space.keepMillis();
        if (Cleanup.expired(endedAt, keepMillis, now)) {
            String why = Deletions.after(keepMillis, asked > 0 ? "keepLogs" : "nodeLogKeep");
            deletions.delete(worker.path(), ALL, why);
        } else {
            add(worker, endedAt, cleanup);
        }
    }

    /// Its parts go one by one, so that a large environment or result does not cost the log.
    private void add(WorkerDirectory worker, long endedAt, Cleanup cleanup) {
        String user = worker.user().orElseGet(() -> Cleanup.owner(worker.work()));
        List<Path> parts = new ArrayList<>();
        for (Path scratch : List.of(worker.temporary(), worker.container())) {
            if (!entries(scratch).isEmpty()) {
                parts.add(scratch);
                Target target = part(worker, endedAt, scratch, List.of(), "temporary files");
                cleanup.add(target, user, Kind.CACHE, endedAt);
            }
        }
        List<Path> inWork = entries(worker.work());
        List<Path> environments = environments(worker.work());
        for (Path one : environments) {
            Target target = part(worker, endedAt, one, List.of(), "this Python environment");
            cleanup.add(target, user, Kind.CACHE, endedAt);
        }
        parts.addAll(environments);
        if (inWork.size() > environments.size()) {
            parts.add(worker.work());
            Target target =
                    part(
                            worker,
                            endedAt,
                            worker.work(),
                            environments,
                            "the worker's working directory");
            cleanup.add(target, user, Kind.RESULT, endedAt);
        }
        cleanup.add(part(worker, endedAt, worker.path(), parts, ALL), user, Kind.RESULT, endedAt);
    }

    private Target part(
            WorkerDirectory worker, long endedAt, Path folder, List<Path> except, String what) {
        return new Target(
                List.of(folder),
                except,
                why -> {
                    boolean gone = new Deletions(workers).delete(folder, what, why);
                    worker.path().toFile().setLastModified(endedAt);
                    return gone;
                });
    }

    static List<Path> environments(Path work) {
        return entries(work).stream()
                .filter(one -> !Files.isSymbolicLink(one) && isEnvironment(one))
                .toList();
    }

    static List<Path> entries(Path folder) {
        List<Path> all = new ArrayList<>();
        if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            try (var entries = Files.newDirectoryStream(folder)) {
                entries.forEach(all::add);
            } catch (IOException | DirectoryIteratorException unreadable) {
                // What cannot be read is not deleted early by itself.
            }
        }
        return all;
    }

    /// {@return whether a folder is a virtual environment of Python, or one of conda}
    public static boolean isEnvironment(Path folder) {
        return EffectiveAccess.exists(folder.resolve("pyvenv.cfg"))
                || EffectiveAccess.exists(folder.resolve("conda-meta"));
    }
}
