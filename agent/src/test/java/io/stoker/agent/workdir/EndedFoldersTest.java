package io.stoker.agent.workdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.cleanup.Cleanup;
import io.stoker.agent.os.DiskSpace;
import io.stoker.agent.os.Trees;
import io.stoker.model.JobSpec;
import io.stoker.model.edge.EarlyDeletions.Subject;
import io.stoker.model.edge.Eviction.Kind;
import io.stoker.protocol.proto.EndedJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which jobs' outputs and checkpoints are still there.
class EndedFoldersTest {
    private static final long DAY = 24 * 3_600_000L;
    private static final long NOW = 100 * DAY;

    private static final DiskSpace DISK = new DiskSpace(1L << 39, 1L << 40, 0, 0);

    private static final OutputSpace MONTH = new OutputSpace("", 30 * DAY, 0);

    @TempDir Path directory;
    private Directories directories;

    @BeforeEach
    void makeFolders() throws IOException {
        directories = Directories.below(directory, "");
    }

    private EndedJob ended(long job, long daysAgo, long keepMillis) throws IOException {
        for (Path parent : List.of(directories.outputs(), directories.checkpoints())) {
            Path folder = Files.createDirectories(parent.resolve(Long.toString(job)));
            Files.write(folder.resolve("file"), new byte[500_000]);
            // Written long before the end.
            Files.setLastModifiedTime(folder, FileTime.fromMillis(NOW - 60 * DAY));
        }
        return EndedJob.newBuilder()
                .setJobId(job)
                .setEndedAtMillis(daysAgo == 0 ? 0 : NOW - daysAgo * DAY)
                .setKeepMillis(keepMillis)
                .build();
    }

    @Test
    void keepsFoldersAsLongAsTheirJobOrTheNodeSaysAfterItsEnd() throws IOException {
        List<EndedJob> ended =
                List.of(
                        ended(1, 29, 0),
                        ended(2, 31, 0),
                        ended(3, 31, 90 * DAY),
                        ended(4, 2, DAY),
                        ended(5, 0, 0));
        ended(6, 99, 0);

        EndedFolders folders = new EndedFolders(directories, MONTH);
        folders.prune(ended, NOW, _ -> false, _ -> DISK);

        assertThat(folders.jobs()).as("6 was not named").containsExactly(1L, 3L, 6L);
        assertThat(directories.checkpoints().resolve("2")).doesNotExist();
    }

    /// Of a hundred million bytes.
    private static DiskSpace free(long bytes) {
        return new DiskSpace(bytes, 100_000_000, 0, 0);
    }

    private EndedJob result(long job, String user, long daysAgo) throws IOException {
        EndedJob ended = ended(job, daysAgo, 0);
        Trees.delete(directories.checkpoints(job, ""));
        Files.writeString(directories.checkpoints().resolve(".user-" + job), user);
        return ended;
    }

    @Test
    void byDefaultOnlyEmptyFoldersHaveAnAgeLimit() throws IOException {
        List<EndedJob> ended = List.of(result(1, "ada", 50), result(2, "ada", 50));
        Files.delete(directories.outputs(2).resolve("file"));
        Files.createDirectory(directories.outputs(2).resolve("0"));
        Files.setLastModifiedTime(directories.outputs(2), FileTime.fromMillis(0));
        var folders = new EndedFolders(directories, OutputSpace.DEFAULT);

        // The result takes half of this disk.
        folders.prune(ended, NOW, _ -> false, _ -> new DiskSpace(200_000, 1_000_000, 0, 0));

        assertThat(folders.jobs()).containsExactly(1L);
        assertThat(directories.outputs(1).resolve("file")).exists();
        assertThat(directories.deletions().explain(directories.outputs(2))).isEmpty();
    }

    @Test
    void freesAFifthOfTheDiskWithCachesAndThenTheLargestUsersOldest() throws IOException {
        List<EndedJob> ended =
                List.of(result(1, "bob", 9), result(2, "ada", 7), result(3, "ada", 8));
        Path cache = Files.write(directory.resolve("cache"), new byte[500_000]);
        EndedFolders.Caches caches =
                _ -> {
                    var round = new Cleanup(directory, Subject.SETUP);
                    var target = new Cleanup.Target(List.of(cache), _ -> cache.toFile().delete());
                    round.add(target, "bob", Kind.CACHE, NOW);
                    return List.of(round);
                };
        var folders = new EndedFolders(directories, OutputSpace.DEFAULT, caches);

        assertThat(folders.prune(ended, NOW, _ -> false, _ -> free(19_600_000))).isZero();
        assertThat(cache).doesNotExist();
        Files.write(cache, new byte[500_000]);
        assertThat(folders.prune(ended, NOW, _ -> false, _ -> free(19_200_000))).isOne();

        assertThat(cache).doesNotExist();
        assertThat(directories.deletions().explain(directories.outputs(3)).orElseThrow())
                .contains("less than a fifth of the disk was free");
    }

    @Test
    void resultsThatCannotMakeRoomStayUntilTheDiskIsNearlyFull() throws IOException {
        List<EndedJob> ended = List.of(result(1, "ada", 9), ended(2, 9, 30 * DAY));
        var folders = new EndedFolders(directories, OutputSpace.DEFAULT);
        var limited = new EndedFolders(directories, new OutputSpace("", 30 * DAY, 9_000_000));

        assertThat(folders.prune(ended, NOW, _ -> false, _ -> free(10_000_000))).isZero();
        assertThat(folders.prune(ended, NOW, _ -> false, _ -> free(3_000_000))).isZero();
        assertThat(limited.prune(ended, NOW, _ -> false, _ -> free(0))).isZero();
        assertThat(folders.prune(ended, NOW, _ -> false, _ -> free(1_000_000))).isOne();

        assertThat(directories.outputs(2)).exists();
    }

    @Test
    void anArraysResultGoesWithAllItsEntriesAndItsTasksWork() throws IOException {
        List<EndedJob> ended = List.of(result(12, "ada", 9), result(120, "ada", 8));
        Files.createFile(directories.outputs().resolve("12.meta"));
        Path earlier = Files.createDirectory(directories.outputs().resolve("12.run2"));
        var task = new WorkerDirectory(directories.workers().resolve("13.4.0"));
        Files.createLink(
                Files.createDirectories(task.work()).resolve("model"),
                directories.outputs(12).resolve("file"));
        Files.createFile(task.log());
        new ResultSync(task)
                .note(List.of(), List.of(directories.outputs(12).resolve("0")), List.of());

        new EndedFolders(directories, OutputSpace.DEFAULT)
                .prune(ended, NOW, _ -> false, _ -> free(19_600_000));

        assertThat(directories.outputs().toFile().list()).containsExactly("120");
        assertThat(task.work()).doesNotExist();
        assertThat(task.log()).exists();
        assertThat(directories.deletions().explain(earlier)).isPresent();
    }

    @Test
    void makesRoomOfTheOldestThatNobodyAskedToKeep() throws IOException {
        List<EndedJob> ended = List.of(ended(1, 9, 30 * DAY), ended(2, 8, 0), ended(3, 7, 0));
        OutputSpace space = new OutputSpace("", 30 * DAY, 2_100_000);

        EndedFolders folders = new EndedFolders(directories, space);
        folders.prune(ended, NOW, _ -> false, _ -> DISK);

        assertThat(folders.jobs()).containsExactly(1L, 3L);
    }

    @Test
    void deletesNothingForALimitOutOfReachUntilTheDiskLacksRoom() throws IOException {
        List<EndedJob> ended = List.of(ended(1, 9, 30 * DAY), ended(2, 8, 0));
        var folders = new EndedFolders(directories, new OutputSpace("", 30 * DAY, 900_000));

        assertThat(folders.prune(ended, NOW, _ -> false, _ -> DISK)).isZero();
        assertThat(folders.prune(ended, NOW, _ -> false, _ -> new DiskSpace(0, 1L << 40, 0, 0)))
                .isEqualTo(2);

        assertThat(folders.jobs()).containsExactly(1L);
        assertThat(
                        directories
                                .deletions()
                                .explain(directories.outputs(2).resolve("0"))
                                .orElseThrow())
                .contains("the job's outputs", "nodeOutputLimit");
    }

    @Test
    void aLongJobThatTheControllerHasForgottenEndedWhenItWasLastNeeded() throws IOException {
        List<EndedJob> forgotten = List.of(ended(1, 0, 0));
        EndedFolders.note(directories, 1, JobSpec.named("long"));
        var folders = new EndedFolders(directories, MONTH);
        folders.prune(List.of(), NOW, _ -> false, _ -> DISK);

        folders.prune(forgotten, NOW + 29 * DAY, _ -> false, _ -> DISK);
        assertThat(directories.outputs(1)).exists();

        folders.prune(forgotten, NOW + 31 * DAY, _ -> false, _ -> DISK);
        assertThat(folders.jobs()).isEmpty();
    }

    @Test
    void remembersWhatAJobAskedForWhenTheControllerHasForgottenIt() throws IOException {
        Files.writeString(directories.checkpoints().resolve(".keep-1"), "" + 90 * DAY);
        EndedFolders folders = new EndedFolders(directories, MONTH);

        folders.prune(List.of(ended(1, 0, 0)), NOW, _ -> false, _ -> DISK);
        assertThat(folders.jobs()).containsExactly(1L);

        folders.prune(List.of(ended(1, 0, 0)), NOW + 31 * DAY, _ -> false, _ -> DISK);
        assertThat(folders.jobs()).isEmpty();
        assertThat(directories.checkpoints()).isEmptyDirectory();
    }

    @Test
    void forgetsWhatAJobAskedForWhenNothingOfItIsLeft() throws IOException {
        Files.writeString(directories.checkpoints().resolve(".keep-1"), "" + DAY);
        EndedFolders folders = new EndedFolders(directories, MONTH);
        assertThat(folders.jobs()).containsExactly(1L);

        EndedJob job = EndedJob.newBuilder().setJobId(1).setEndedAtMillis(NOW - 2 * DAY).build();
        assertThat(folders.prune(List.of(job), NOW, _ -> false, _ -> DISK)).isZero();
        assertThat(folders.jobs()).isEmpty();
    }

    @Test
    void leavesASharedFolderOfOutputsToWhoNamedIt() throws IOException {
        Directories shared = Directories.below(directory, directory.resolve("outputs").toString());
        EndedJob old = ended(1, 99, 0);
        OutputSpace space = new OutputSpace(shared.outputs().toString(), DAY, 0);

        new EndedFolders(shared, space).prune(List.of(old), NOW, _ -> false, _ -> DISK);

        assertThat(shared.outputs().resolve("1/file")).exists();
        assertThat(shared.checkpoints().resolve("1")).doesNotExist();
    }
}
