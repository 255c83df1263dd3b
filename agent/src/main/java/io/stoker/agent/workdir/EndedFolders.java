package io.stoker.agent.workdir;

import io.stoker.agent.cleanup.Cleanup;
import io.stoker.agent.cleanup.Deletions;
import io.stoker.agent.os.DiskSpace;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.edge.EarlyDeletions.Subject;
import io.stoker.model.edge.Eviction.Kind;
import io.stoker.model.edge.SmallFile;
import io.stoker.protocol.proto.EndedJob;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// Deletes the folders in which jobs left outputs and checkpoints: of each job some time after its
/// end, and some earlier when all of them take more of the disk than they may. What a job asked to
/// keep for a time of its own is never deleted before that.
///
/// Only the controller knows whether a job has ended and whether another one that has not still
/// reads its outputs, so nothing is deleted that it has not named.
///
/// @param space how much may be kept, and for how long
public record EndedFolders(Directories directories, OutputSpace space) {

    /// Begins the name of a note that says how long a job's folders are kept.
    private static final String KEEP = ".keep-";

    /// Begins the name of a note that names a job's user. Its time of change is the job's end, or
    /// when the job was last known to be needed.
    private static final String USER = ".user-";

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
        Set<Long> jobs = new TreeSet<>();
        for (Path parent : parents()) {
            try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent)) {
                for (Path folder : folders) {
                    String name =
                            folder.getFileName().toString().replace(KEEP, "").replace(USER, "");
                    if (name.matches("\\d{1,18}")) {
                        jobs.add(Long.parseLong(name));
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
        Set<Long> needed = jobs();
        List<EndedJob> kept = new ArrayList<>();
        for (EndedJob job : ended) {
            if (!busy.test(job.getJobId())) {
                needed.remove(job.getJobId());
                EndedJob dated = job.toBuilder().setEndedAtMillis(endedAt(job, now)).build();
                if (!expire(dated, now)) {
                    kept.add(dated);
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
        for (List<Path> parents : byDisk.values()) {
            var cleanup = new Cleanup(directories.workers().resolveSibling(""), Subject.RESULTS);
            kept.forEach(job -> add(job, folders(parents, job), busy, cleanup));
            DiskSpace disk = disks.apply(parents.getFirst());
            early += cleanup.enforce("nodeOutputLimit", space.mostBytes(disk.totalBytes()), disk);
        }
        return early;
    }

    private long endedAt(EndedJob job, long now) {
        List<Path> folders = folders(parents(), job);
        File note = note(USER, job.getJobId()).toFile();
        long endedAt = job.getEndedAtMillis();
        if (endedAt > 0) {
            note.setLastModified(endedAt);
        } else {
            // A folder's own time may be that of the job's start.
            endedAt = note.exists() ? note.lastModified() : Cleanup.changedAt(folders, now);
        }
        for (Path folder : folders) {
            endedAt = Math.max(endedAt, folder.toFile().lastModified());
        }
        return endedAt;
    }

    /// {@return whether the job's time is over}
    private boolean expire(EndedJob job, long now) throws IOException {
        long asked = askedMillis(job);
        long keepMillis = asked > 0 ? asked : space.keepMillis();
        if (!Cleanup.expired(job.getEndedAtMillis(), keepMillis, now)) {
            return false;
        }
        String setting =
                asked == 0
                        ? "nodeOutputKeep"
                        : asked == directories.maxKeepMillis()
                                ? "nodeOutputKeepMax"
                                : "keepOutputs";
        if (delete(folders(parents(), job), Deletions.after(keepMillis, setting))) {
            Files.deleteIfExists(note(KEEP, job.getJobId()));
            Files.deleteIfExists(note(USER, job.getJobId()));
        }
        return true;
    }

    private void add(EndedJob job, List<Path> folders, LongPredicate busy, Cleanup cleanup) {
        Kind kind = askedMillis(job) > 0 ? Kind.PINNED : Kind.RESULT;
        for (Path folder : folders) {
            // An empty folder is all that most jobs have of one of the two.
            if (!Retention.entries(folder).isEmpty()) {
                cleanup.add(
                        new Cleanup.Target(
                                List.of(folder),
                                why -> !busy.test(job.getJobId()) && delete(List.of(folder), why)),
                        read(USER, job.getJobId()).orElseGet(() -> Cleanup.owner(folder)),
                        kind,
                        job.getEndedAtMillis());
            }
        }
    }

    private static List<Path> folders(List<Path> parents, EndedJob job) {
        return parents.stream()
                .map(parent -> parent.resolve(Long.toString(job.getJobId())))
                .filter(Files::isDirectory)
                .toList();
    }

    private boolean delete(List<Path> folders, String why) {
        boolean gone = true;
        for (Path folder : folders) {
            String what =
                    folder.startsWith(directories.outputs()) ? "outputs" : "checkpoint folder";
            gone &= directories.deletions().delete(folder, "the job's " + what, why);
        }
        return gone;
    }
}
