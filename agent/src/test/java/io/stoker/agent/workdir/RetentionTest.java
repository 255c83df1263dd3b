package io.stoker.agent.workdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.cleanup.Deletions;
import io.stoker.agent.logs.LogLineReads;
import io.stoker.agent.logs.LogSpace;
import io.stoker.agent.os.DiskSpace;
import io.stoker.model.edge.EarlyDeletions;
import io.stoker.model.identity.Timeline.Fork;
import io.stoker.protocol.proto.ReadLines;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which workers' files are still there.
class RetentionTest {
    private static final long DAY = 24 * 3_600_000L;
    private static final long NOW = 100 * DAY;

    private static final DiskSpace DISK = new DiskSpace(1L << 39, 1L << 40, 0, 0);

    private Path workers;

    @BeforeEach
    void create(@TempDir Path data) throws IOException {
        workers = Files.createDirectory(data.resolve("workers"));
    }

    private Path result(String worker, String user, int bytes) throws IOException {
        worker(worker, 0, 0);
        var directory = new WorkerDirectory(workers.resolve(worker));
        directory.user(user);
        Files.writeString(directory.log(), "loss 0.1");
        return Files.write(directory.work().resolve("model"), new byte[bytes]);
    }

    private int prune(long limitBytes) throws IOException {
        return new Retention(workers, new LogSpace(1 << 20, 14 * DAY, limitBytes))
                .prune(System.currentTimeMillis(), _ -> false, DISK);
    }

    private void worker(String name, long endedDaysAgo, long keepMillis) throws IOException {
        WorkerDirectory worker = new WorkerDirectory(workers.resolve(name));
        worker.create(new WorkerDirectory.Spec("boot", 0, "", "", 0, 0, "", keepMillis, "", ""));
        Files.write(worker.log(), new byte[1_000_000]);
        Files.setLastModifiedTime(worker.path(), FileTime.fromMillis(NOW - endedDaysAgo * DAY));
    }

    private Iterable<String> left() throws IOException {
        try (var entries = Files.list(workers)) {
            return entries.map(one -> one.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void keepsFilesAsLongAsTheirJobOrTheNodeSays() throws IOException {
        worker("new", 1, 0);
        worker("old", 15, 0);
        worker("old-but-wanted", 15, 30 * DAY);
        worker("new-but-unwanted", 2, DAY);
        worker("old-but-running", 15, 0);
        Retention retention = new Retention(workers, LogSpace.DEFAULT);

        int early = retention.prune(NOW, "old-but-running"::equals, DISK);

        assertThat(early).isZero();
        assertThat(left()).containsExactly("new", "old-but-running", "old-but-wanted");
    }

    @Test
    void keepsAnEndedWorkersDirectoryWhileAnotherWorkerWorksThere() throws IOException {
        worker("old", 15, 0);
        String work = workers.resolve("old/work").toString();
        new WorkerDirectory(workers.resolve("next"))
                .create(new WorkerDirectory.Spec("boot", 0, "", work, 0, 0, "", 0, "", ""));

        new Retention(workers, LogSpace.DEFAULT).prune(NOW, "next"::equals, DISK);

        assertThat(left()).containsExactly("next", "old");
    }

    @Test
    void deletesTheOldestWhenAllTakeTooMuch() throws IOException {
        worker("a", 3, 0);
        worker("b", 2, 0);
        worker("c", 1, 0);
        Retention retention = new Retention(workers, new LogSpace(1 << 20, 14 * DAY, 2_250_000));

        retention.prune(NOW, _ -> false, DISK);

        assertThat(left()).containsExactly("b", "c");
    }

    @Test
    void holesAndFurtherLinksTakeNoRoom() throws IOException {
        Path model = result("1.1.0", "ada", 1_000_000);
        Path other = result("2.2.0", "bob", 0);
        try (var sparse = new RandomAccessFile(other.toFile(), "rw")) {
            sparse.setLength(1L << 36);
        }
        for (int i = 0; i < 3; i++) {
            Files.createLink(other.resolveSibling("link" + i), model);
        }
        Path dataSet = Files.write(workers.resolveSibling("data"), new byte[3_000_000]);
        Files.createLink(other.resolveSibling("data"), dataSet);

        assertThat(prune(1_500_000)).isZero();
        assertThat(prune(500_000)).as("both hold the model").isEqualTo(2);
    }

    @Test
    void countsAFileWhoseNameIsNoText() throws Exception {
        Path work = result("1.1.0", "ada", 0).getParent();
        new ProcessBuilder("sh", "-c", "head -c 2000000 /dev/zero >\"$(printf 'a+%%\\377')\"")
                .directory(work.toFile())
                .start()
                .waitFor();

        assertThat(prune(1_000_000)).isOne();
    }

    @Test
    void theLargestUserLosesAResultButNotItsLogAndLearnsWhy() throws IOException {
        Path small = result("1.1.0", "ada", 1_000_000);
        Path large = result("2.2.0", "bob", 1_500_000);

        assertThat(prune(2 << 20)).isOne();

        assertThat(small).exists();
        assertThat(workers.resolve("2.2.0/stdout.log")).hasContent("loss 0.1");
        assertThat(new Deletions(workers).explain(large).orElseThrow())
                .matches(
                        "the node deleted the worker's working directory at 20.*Z, early, .* nodeLogs allows 2 MiB");
    }

    @Test
    void aNearlyFullDiskCostsEnvironmentsWithinTheLimitButNoResult() throws IOException {
        Path model = result("1.1.0", "ada", 1_000_000);
        Path venv = Files.createDirectory(model.resolveSibling("venv"));
        Files.write(venv.resolve("pyvenv.cfg"), new byte[1_000_000]);
        var retention = new Retention(workers, LogSpace.DEFAULT);
        long now = System.currentTimeMillis();

        retention.prune(now, _ -> false, DISK);
        assertThat(venv).exists();
        retention.prune(now, _ -> false, new DiskSpace(1 << 20, 1L << 40, 0, 0));

        assertThat(venv).doesNotExist();
        assertThat(model).exists();
        assertThat(new EarlyDeletions(workers.getParent()).times())
                .containsOnlyKeys("environments");
    }

    @Test
    void eachEarlyDeletionOfAResultRenewsItsTime() throws IOException {
        result("1.1.0", "ada", 1_000_000);
        prune(500_000);
        workers.resolveSibling("deleted-early/results").toFile().setLastModified(NOW);
        result("2.2.0", "ada", 1_000_000);

        prune(500_000);

        assertThat(new EarlyDeletions(workers.getParent()).times().get("results"))
                .isGreaterThan(NOW);
    }

    @Test
    void aDeletedLogIsExplainedUntilItsNumberIsGivenOutAgain() throws IOException {
        worker("7.3.0", 15, 0);
        new Retention(workers, LogSpace.DEFAULT).prune(NOW, _ -> false, DISK);
        var reads = new LogLineReads(workers, _ -> true);
        ReadLines question = ReadLines.newBuilder().setJobId(7).setEpoch(3).build();

        new Deletions(workers).forget(new Fork(8, 4));
        assertThat(reads.read(question).getKnown()).isFalse();
        assertThat(reads.read(question).getDeleted())
                .endsWith("because nodeLogKeep keeps such files for 14d");

        new Deletions(workers).forget(new Fork(7, 3));
        assertThat(reads.read(question).getDeleted()).isEmpty();
    }

    @Test
    void aWorkerThatDiedWithItsMachineEndedAtItsLastWrite() throws IOException {
        worker("1.1.0", 20, 0);
        workers.resolve("1.1.0/stdout.log").toFile().setLastModified(NOW - DAY);

        new Retention(workers, LogSpace.DEFAULT).prune(NOW, _ -> false, DISK);

        assertThat(left()).containsExactly("1.1.0");
    }

    @Test
    void environmentsGoBeforeResults() throws IOException {
        Path environment = Files.createDirectories(workers.resolve("1.1.0/work/.venv"));
        Files.write(environment.resolve("pyvenv.cfg"), new byte[3_000_000]);
        Path model = Files.writeString(environment.resolveSibling("model"), "kept");

        new Retention(workers, new LogSpace(1 << 20, 14 * DAY, 2_250_000))
                .prune(0, _ -> false, DISK);

        assertThat(environment).doesNotExist();
        assertThat(model).exists();
    }
}
