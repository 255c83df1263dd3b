package io.stoker.dist.resident;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResidentTest {
    @Test
    void anIdleProcessEndsAndLeavesNoFileOfItsOwnOrOfAKilledOne(@TempDir Path folder)
            throws IOException {
        Files.setLastModifiedTime(
                Files.createFile(folder.resolve("killed.address")), FileTime.fromMillis(1_000));
        Path living = Files.createFile(folder.resolve("living.address"));

        try (var resident = new Resident(folder, "identity", List::of)) {
            assertThat(folder.toFile().list()).hasSize(2);
            resident.serve(Duration.ofMillis(1));

            assertThat(folder.toFile().listFiles()).containsExactly(living.toFile());
        }
    }
}
