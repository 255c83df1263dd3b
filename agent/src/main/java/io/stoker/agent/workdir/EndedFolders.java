package io.stoker.agent.workdir;

import io.stoker.agent.os.Trees;
import io.stoker.model.edge.ClockSteps;
import io.stoker.protocol.proto.EndedJob;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Deletes the folders in which jobs left outputs and checkpoints: of each job some time after its
/// end, and the oldest earlier when all of them take more of the disk than they may. What a job
/// asked to keep for a time of its own is never deleted before that.
///
/// Only the controller knows whether a job has ended and whether another one that has not still
/// reads its outputs, so nothing is deleted that it has not named.
///
/// @param space how much may be kept, and for how long
public record EndedFolders(Directories directories, OutputSpace space) {

    /// What the name of a note begins with that says how long a job's folders are kept.
    private static final String NOTE = ".keep-";

    private record Ended(List<Path> folders, long endedAt, boolean promised) {

        long bytes() throws IOException {
            long bytes = 0;
            for (Path folder : folders) {
                bytes += Trees.bytes(folder);
            }
            return bytes;
        }

        boolean delete() {
            return folders.stream().allMatch(Trees::deleteIfPossible);
        }
    }

    /// Remembers how long a job wants its folders to be kept, for when the controller has forgotten
    /// the job.
    public static void keep(Directories directories, long jobId, long keepMillis)
            throws IOException {
        if (keepMillis > 0) {
            Files.writeString(note(directories, jobId), Long.toString(keepMillis));
        }
    }

    private static Path note(Directories directories, long jobId) {
        return directories.checkpoints().resolve(NOTE + jobId);
    }

    private long keepMillis(EndedJob job) {
        try {
            return job.getKeepMillis() > 0
                    ? job.getKeepMillis()
                    : Long.parseLong(Files.readString(note(directories, job.getJobId())));
        } catch (IOException | NumberFormatException itSaidNothing) {
            return 0;
        }
    }

    /// {@return the jobs that have folders here, or only a note}
    public Set<Long> jobs() throws IOException {
        Set<Long> jobs = new TreeSet<>();
        for (Path parent : parents()) {
            try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent)) {
                for (Path folder : folders) {
                    String name = folder.getFileName().toString().replace(NOTE, "");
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
    /// @return how many jobs' folders were deleted
    public int prune(Collection<EndedJob> ended, long now) throws IOException {
        return prune(ended, now, Files.getFileStore(directories.checkpoints()).getTotalSpace());
    }

    int prune(Collection<EndedJob> ended, long now, long diskBytes) throws IOException {
        int deleted = 0;
        List<Ended> kept = new ArrayList<>();
        for (EndedJob job : ended) {
            List<Path> folders =
                    parents().stream()
                            .map(parent -> parent.resolve(Long.toString(job.getJobId())))
                            .filter(Files::isDirectory)
                            .toList();
            long endedAt = job.getEndedAtMillis();
            for (Path folder : folders) {
                endedAt = Math.max(endedAt, Files.getLastModifiedTime(folder).toMillis());
            }
            long asked = directories.keepMillis(keepMillis(job));
            Ended one = new Ended(folders, endedAt, asked > 0);
            if (now - endedAt > ClockSteps.SYSTEM.extend(asked > 0 ? asked : space.keepMillis())) {
                if (one.delete()) {
                    deleted += folders.isEmpty() ? 0 : 1;
                    Files.deleteIfExists(note(directories, job.getJobId()));
                }
            } else {
                kept.add(one);
            }
        }
        return deleted + makeRoom(kept, space.mostBytes(diskBytes));
    }

    private static int makeRoom(List<Ended> kept, long mostBytes) throws IOException {
        int deleted = 0;
        long bytes = 0;
        for (Ended one : kept) {
            bytes += one.bytes();
        }
        kept.sort(Comparator.comparingLong(Ended::endedAt));
        for (Ended oldest : kept) {
            if (bytes <= mostBytes) {
                break;
            }
            long its = oldest.promised() ? 0 : oldest.bytes();
            if (its > 0 && oldest.delete()) {
                bytes -= its;
                deleted++;
            }
        }
        return deleted;
    }
}
