package io.stoker.agent.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.os.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCheckTest {
    private final DiskCheck check = new DiskCheck(Path.of("/data"));

    private String after(long freeBytes, long freeInodes) {
        check.sampled(new DiskSpace(freeBytes, 10_000, freeInodes, 1_000));
        return check.problem();
    }

    @Test
    void aFullDiskNeedsTwiceTheReserveToReturn() {
        assertThat(after(100, 500)).isEmpty();
        assertThat(after(99, 500)).isEqualTo("disk full: too little free space in /data");
        assertThat(after(199, 500)).isNotEmpty();
        assertThat(after(200, 500)).isEmpty();
        assertThat(after(5_000, 9)).contains("inodes");
        assertThat(after(5_000, 19)).contains("inodes");
        assertThat(after(5_000, 20)).isEmpty();
    }

    @Test
    void aDiskWithoutTotalsIsNotFull() {
        assertThat(DiskSpace.UNKNOWN.lacks(true)).isEmpty();
    }

    @Test
    void theSizeIsThatOfTheFileSystem(@TempDir Path folder) throws IOException {
        assertThat(DiskSpace.of(folder).totalBytes())
                .isEqualTo(Files.getFileStore(folder).getTotalSpace());
    }
}
