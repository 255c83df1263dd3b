package io.stoker.agent.workdir;

import io.stoker.agent.cleanup.Cleanup;
import io.stoker.agent.cleanup.Deletions;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.Trees;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.edge.EarlyDeletions.Subject;
import io.stoker.model.edge.Eviction.Kind;
import io.stoker.model.edge.SmallFile;
import io.stoker.protocol.proto.EndedJob;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Deletes the folders in which jobs left outputs and checkpoints: when their time is over, if they
/// have one, and early when they exceed their limit or, without a limit, when the disk lacks room.
/// What a job asked to keep for a time of its own is never deleted before that.
///
/// A job's outputs are the entries `ID` and `ID.*`, which go together.
///
/// Only the controller knows whether a job has ended and whether another one that has not still
/// reads its outputs, so nothing is deleted that it has not named.
///
/// @param space how much may be kept, and for how long
/// @param caches what goes first when the agent's disk lacks room
public record EndedFolders(Directories directories, OutputSpace space, Caches caches) {
    private static final Pattern OF_JOB =
            Pattern.compile("(?:\\.keep-|\\.user-)?(\\d{1,18})(?:\\..+)?");

    /// Begins the name of a note that says how long a job's folders are kept.
    private static final String KEEP = ".keep-";

    /// Begins the name of a note that names a job's user. Its time of change is the job's end, or
    /// when the job was last known to be needed.
    private static final String USER = ".user-";

    /// Measures the node's caches.
    @FunctionalInterface
    public interface Caches {
        List<Cleanup> rounds(long now) throws IOException;
    }

    public EndedFolders(Directories directories, OutputSpace space) {
        this(directories, space, _ -> List.of());
    }

    /// Remembers what pruning needs of a job, for when the controller has forgotten it.
    public static void note(Directories directories, long jobId, JobSpec job) throws IOException {
        renew(directories.checkpoints().resolve(USER + jobId), job.user());
        if (job.results().keepMillis() > 0) {
            renew(
                    directories.checkpoints().resolve(KEEP + jobId),
                    Long.toString(job.results().keepMillis()));
        }
    }

    /// {@return the notes that hold a job's `keepOutputs`}
    public static List<Path> keepNotes(Directories directories, long jobId, JobSpec job) {
        return Stream.concat(Stream.of(jobId), job.task().map(ArrayTask::arrayId).stream())
                .filter(_ -> job.results().keepMillis() > 0)
                .map(id -> directories.checkpoints().resolve(KEEP + id))
                .toList();
    }

    /// Each task renews its array's notes, and ext4 flushes a file that is written anew.
    private static void renew(Path note, String text) throws IOException {
        if (Files.isRegularFile(note) && SmallFile.regularText(note, 4_096).equals(text)) {
            Files.setLastModifiedTime(note, FileTime.from(Instant.now()));
        } else {
            Files.writeString(note, text);
        }
    }

    private Path note(String kind, long jobId) {
        return directories.checkpoints().resolve(kind + jobId);
    }

    private Optional<String> read(String kind, long jobId) {
        try {
            return Optional.of(SmallFile.regularText(note(kind, jobId), 4_096))
                    .filter(text -> !text.isEmpty());
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private long askedMillis(EndedJob job) {
        return directories.keepMillis(
                job.getKeepMillis() > 0
                        ? job.getKeepMillis()
                        : read(KEEP, job.getJobId())
                                .filter(text -> text.matches("\\d{1,18}"))
                                .map(Long::parseLong)
                                .orElse(0L));
    }

    /// {@return the jobs that have folders here, or only a note}
    public Set<Long> jobs() throws IOException {
        return new TreeSet<>(byJob(parents()).keySet());
    }

    /// {@return the entries of these folders, without the notes}
    private static Map<Long, List<Path>> byJob(List<Path> parents) throws IOException {
        Map<Long, List<Path>> jobs = new HashMap<>();
        for (Path parent : parents) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(parent)) {
                for (Path entry : entries) {
                    Matcher name = OF_JOB.matcher(entry.getFileName().toString());
                    if (name.matches()) {
                        jobs.computeIfAbsent(Long.valueOf(name.group(1)), _ -> new ArrayList<>())
                                .addAll(name.start(1) == 0 ? List.of(entry) : List.of());
                    }
                }
            }
        }
        return jobs;
    }

    private List<Path> parents() {
        return space.folder().isEmpty()
                ? List.of(directories.checkpoints(), directories.outputs())
                : List.of(directories.checkpoints());
    }

    /// Deletes what is not kept any longer.
    ///
    /// @param ended jobs that nobody needs any more
    /// @param now epoch milliseconds
    /// @param busy whether a job has a worker here, at the time of the call
    /// @return how many results were deleted early
    public int prune(
            Collection<EndedJob> ended,
            long now,
            LongPredicate busy,
            Function<Path, DiskSpace> disks)
            throws IOException {
        Map<Long, List<Path>> entries = byJob(parents());
        Set<Long> needed = new TreeSet<>(entries.keySet());
        Map<EndedJob, List<Path>> kept = new LinkedHashMap<>();
        for (EndedJob job : ended) {
            if (!busy.test(job.getJobId())) {
                needed.remove(job.getJobId());
                List<Path> own = entries.getOrDefault(job.getJobId(), List.of());
                EndedJob dated = job.toBuilder().setEndedAtMillis(endedAt(job, own, now)).build();
                if (!expire(dated, own, now)) {
                    kept.put(dated, own);
                }
            }
        }
        needed.forEach(job -> note(USER, job).toFile().setLastModified(now));
        // Either folder may be a mount of its own, with another size.
        Map<FileStore, List<Path>> byDisk = new HashMap<>();
        for (Path parent : parents()) {
            byDisk.computeIfAbsent(Files.getFileStore(parent), _ -> new ArrayList<>()).add(parent);
        }
        int early = 0;
        for (Map.Entry<FileStore, List<Path>> store : byDisk.entrySet()) {
            List<Path> parents = store.getValue();
            DiskSpace disk = disks.apply(parents.getFirst());
            boolean isAgents = store.getKey().equals(Files.getFileStore(directories.workers()));
            if (space.mostBytes() > 0) {
                early +=
                        round(kept, parents, isAgents, busy)
                                .enforce("nodeOutputLimit", space.mostBytes(), disk);
            } else if (disk.shortOfAFifth() > 0) {
                early +=
                        round(kept, parents, isAgents, busy)
                                .makeRoom(disk, isAgents ? caches.rounds(now) : List.of());
            }
        }
        return early;
    }

    private long endedAt(EndedJob job, List<Path> entries, long now) {
        File note = note(USER, job.getJobId()).toFile();
        long endedAt = job.getEndedAtMillis();
        if (endedAt > 0) {
            note.setLastModified(endedAt);
        } else {
            // A folder's own time may be that of the job's start.
            endedAt = note.exists() ? note.lastModified() : Cleanup.changedAt(entries, now);
        }
        for (Path parent : parents()) {
            Path folder = parent.resolve(Long.toString(job.getJobId()));
            endedAt = Math.max(endedAt, folder.toFile().lastModified());
        }
        return endedAt;
    }

    /// {@return whether the job's time is over}
    private boolean expire(EndedJob job, List<Path> entries, long now) throws IOException {
        long asked = askedMillis(job);
        long keepMillis = asked > 0 ? asked : space.unusedMillis();
        // Most jobs leave only empty folders, which would pile up.
        boolean onlyIfEmpty = asked == 0 && space.keepMillis() == OutputSpace.FOR_EVER;
        if (!Cleanup.expired(job.getEndedAtMillis(), keepMillis, now)
                || onlyIfEmpty && !entries.stream().allMatch(one -> isEmpty(one, 1))) {
            return false;
        }
        String setting =
                asked == 0
                        ? "nodeOutputKeep"
                        : asked == directories.maxKeepMillis()
                                ? "nodeOutputKeepMax"
                                : "keepOutputs";
        if (onlyIfEmpty
                ? entries.stream().allMatch(Trees::deleteIfPossible)
                : delete(entries, Deletions.after(keepMillis, setting))) {
            Files.deleteIfExists(note(KEEP, job.getJobId()));
            Files.deleteIfExists(note(USER, job.getJobId()));
        }
        return true;
    }

    /// @param depth how many levels of empty folders it may have, as an array has for its tasks
    private static boolean isEmpty(Path entry, int depth) {
        if (!Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (Stream<Path> inside = Files.list(entry)) {
            return inside.allMatch(one -> depth > 0 && isEmpty(one, depth - 1));
        } catch (IOException | UncheckedIOException unreadable) {
            return false;
        }
    }

    /// @param withWork whether the workers' directories are on the same disk
    private Cleanup round(
            Map<EndedJob, List<Path>> kept,
            List<Path> parents,
            boolean withWork,
            LongPredicate busy) {
        var cleanup = new Cleanup(directories.workers().resolveSibling(""), Subject.RESULTS);
        Map<Path, List<Path>> work = withWork ? workFolders(busy) : Map.of();
        kept.forEach((job, entries) -> {
            for (Path parent : parents) {
                List<Path> own = entries.stream().filter(one -> one.startsWith(parent)).toList();
                Path folder = parent.resolve(Long.toString(job.getJobId()));
                // An empty folder is all that most jobs have of one of the two.
                if (!own.stream().allMatch(one -> isEmpty(one, 1))) {
                    cleanup.add(
                            target(job, own, work.getOrDefault(folder, List.of()), busy),
                            read(USER, job.getJobId()).orElseGet(() -> Cleanup.owner(folder)),
                            askedMillis(job) > 0 ? Kind.PINNED : Kind.RESULT,
                            job.getEndedAtMillis());
                }
            }
        });
        return cleanup;
    }

    private Cleanup.Target target(
            EndedJob job, List<Path> entries, List<Path> work, LongPredicate busy) {
        List<Path> all = Stream.concat(entries.stream(), work.stream()).toList();
        return new Cleanup.Target(
                all,
                work.stream().flatMap(one -> Retention.environments(one).stream()).toList(),
                why -> !busy.test(job.getJobId()) && delete(all, why));
    }

    /// {@return the working directories of ended workers, by their job's or array's outputs} What a
    /// worker wrote there has a hard link in the outputs, and is freed only with both.
    private Map<Path, List<Path>> workFolders(LongPredicate busy) {
        Predicate<String> inUse =
                name -> {
                    Matcher job = OF_JOB.matcher(name);
                    return !job.matches() || busy.test(Long.parseLong(job.group(1)));
                };
        Path outputs = directories.outputs().toAbsolutePath();
        List<Path> chosen = Retention.chosenFolders(directories.workers(), inUse);
        Map<Path, List<Path>> work = new HashMap<>();
        for (Path path : Retention.entries(directories.workers())) {
            if (inUse.test(path.getFileName().toString())
                    || Files.isSymbolicLink(path)
                    || chosen.stream().anyMatch(one -> one.startsWith(path))) {
                continue;
            }
            var worker = new WorkerDirectory(path);
            new ResultSync(worker)
                    .folders().stream()
                            .filter(one -> one.startsWith(outputs))
                            .map(one -> outputs.relativize(one).getName(0))
                            .map(directories.outputs()::resolve)
                            .forEach(one ->
                                    work.computeIfAbsent(one, _ -> new ArrayList<>())
                                            .add(worker.work()));
        }
        return work;
    }

    private boolean delete(List<Path> entries, String why) {
        boolean gone = true;
        for (Path entry : entries) {
            String what =
                    entry.startsWith(directories.checkpoints()) ? "checkpoint folder" : "outputs";
            // The time of a worker's directory is that of its end.
            File parent = entry.resolveSibling("").toFile();
            long changedAt = parent.lastModified();
            gone &= directories.deletions().delete(entry, "the job's " + what, why);
            parent.setLastModified(changedAt);
        }
        return gone;
    }
}
