package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SmallFileTest {
    @TempDir private Path folder;

    @Test
    void readsUpToTheLimitAndNoByteMore() throws IOException {
        Path file = Files.writeString(folder.resolve("a"), "é".repeat(512));
        assertThat(SmallFile.text(file, 1_024)).isEqualTo("é".repeat(512));
        assertThatThrownBy(() -> SmallFile.text(file, 1_023))
                .isInstanceOf(SmallFile.TooLargeException.class)
                .hasMessageStartingWith(file + ": expected a file of at most 1023 bytes");
    }

    @Test
    void refusesAFileWithoutAnEnd() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        assertThatThrownBy(() -> SmallFile.regularText(pipe, 1 << 20))
                .hasMessageContaining("expected a regular file");
        Process writer =
                new ProcessBuilder("sh", "-c", "exec yes > pipe")
                        .directory(folder.toFile())
                        .start();
        try {
            assertThatThrownBy(() -> SmallFile.bytes(pipe, 1 << 20))
                    .hasMessageContaining("at most 1 MiB");
        } finally {
            writer.destroyForcibly();
        }
    }
}
