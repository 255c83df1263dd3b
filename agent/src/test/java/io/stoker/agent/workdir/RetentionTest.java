package io.stoker.agent.workdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.logs.LogSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which workers' files are still there.
class RetentionTest {
    private static final long DAY = 24 * 3_600_000L;
    private static final long NOW = 100 * DAY;

    @TempDir Path workers;

    private void worker(String name, long endedDaysAgo, long keepMillis) throws IOException {
        WorkerDirectory worker = new WorkerDirectory(workers.resolve(name));
        worker.create(new WorkerDirectory.Spec("boot", 0, "", "", 0, 0, "", keepMillis, ""));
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

        int deleted = retention.prune(NOW, "old-but-running"::equals, 1L << 40);

        assertThat(deleted).isEqualTo(2);
        assertThat(left()).containsExactly("new", "old-but-running", "old-but-wanted");
    }

    @Test
    void deletesTheOldestWhenAllTakeTooMuch() throws IOException {
        worker("a", 3, 0);
        worker("b", 2, 0);
        worker("c", 1, 0);
        Retention retention = new Retention(workers, new LogSpace(1 << 20, 14 * DAY, 2_250_000));

        retention.prune(NOW, _ -> false, 1L << 40);

        assertThat(left()).containsExactly("b", "c");
    }

    @Test
    void environmentsGoBeforeResults() throws IOException {
        Path environment = Files.createDirectories(workers.resolve("1.1.0/work/.venv"));
        Files.write(environment.resolve("pyvenv.cfg"), new byte[3_000_000]);
        Path model = Files.writeString(environment.resolveSibling("model"), "kept");

        new Retention(workers, new LogSpace(1 << 20, 14 * DAY, 2_250_000)).prune(0, _ -> false);

        assertThat(environment).doesNotExist();
        assertThat(model).exists();
    }
}
