package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {

    @TempDir private Path folder;

    @Test
    void replacesTheFileAndATemporaryOneThatACrashLeft() throws IOException {
        Path file = Files.writeString(folder.resolve("note"), "old");
        Files.writeString(folder.resolve("note.tmp"), "half of a longer text");

        AtomicFile.of(file).writeDurably("new");

        assertThat(file).hasContent("new");
        assertThat(folder.toFile().list()).containsExactly("note");
    }

    @Test
    void aFailedWriteKeepsTheOldContentAndLeavesNothingBehind() throws IOException {
        Path file = Files.writeString(folder.resolve("note"), "old");
        AtomicFile.Content<IOException> failing =
                temporary -> {
                    Files.writeString(temporary, "half");
                    throw new IOException("disk full");
                };

        assertThatThrownBy(() -> AtomicFile.of(file).write(failing)).hasMessage("disk full");

        assertThat(file).hasContent("old");
        assertThat(folder.toFile().list()).containsExactly("note");
    }

    @Test
    void aSecretIsPrivateWhileItIsWrittenAndAfterwards() throws IOException {
        Path file = Files.writeString(folder.resolve("key"), "old");

        AtomicFile.secret(file).write(temporary -> Files.writeString(temporary, mode(temporary)));

        assertThat(file).hasContent("rw-------");
        assertThat(mode(file)).isEqualTo("rw-------");
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
