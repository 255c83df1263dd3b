package io.stoker.server.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedLogFilesTest {
    @TempDir private Path folder;
    private long now = Duration.ofDays(20_000).toMillis();

    private SavedLogFiles open() {
        return new SavedLogFiles(folder.resolve("logs"), 100_000, () -> now);
    }

    private void add(SavedLogFiles files, int job, Duration age) throws IOException {
        files.add(
                job + "-1-0-1-1",
                now - age.toMillis(),
                part -> Files.write(part, new byte[25_000]));
    }

    @Test
    void aLogIsDeletedFourteenDaysAfterItsWorkersEnd() throws IOException {
        SavedLogFiles files = open();
        add(files, 1, Duration.ofDays(13));
        add(files, 2, Duration.ofDays(11));

        now += Duration.ofDays(2).toMillis();
        files.expire();

        assertThat(files.names()).containsExactly("2-1-0-1-1");
    }

    @Test
    void theLogOfTheOldestWorkerMakesRoomAlsoAfterARestart() throws IOException {
        SavedLogFiles files = open();
        add(files, 1, Duration.ofHours(1));
        add(files, 2, Duration.ofHours(5));
        add(files, 3, Duration.ofHours(2));

        add(open(), 4, Duration.ofHours(3));

        assertThat(files.names()).containsExactlyInAnyOrder("1-1-0-1-1", "3-1-0-1-1", "4-1-0-1-1");
    }

    @Test
    void aCopyThatFailsLeavesNothing() {
        SavedLogFiles files = open();

        assertThatIOException()
                .isThrownBy(
                        () -> files.add("1-1-0-1-1", now, part -> Files.size(part.resolve("x"))));

        assertThat(folder.resolve("logs")).isEmptyDirectory();
        assertThat(files.isEmpty()).isTrue();
    }

    @Test
    void aNameCannotLeaveTheDirectory() {
        assertThatIllegalArgumentException().isThrownBy(() -> open().file("../token"));
    }
}
