package io.stoker.agent.gpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;

/// The compiled `nvml-stand-in.c`, and the file that says what it answers.
public final class StandIn {
    private final Path directory;

    public StandIn(Path directory) throws IOException, InterruptedException {
        assumeTrue(
                Files.exists(Path.of("/usr/bin/gcc")), "there is no gcc to compile the stand-in");
        this.directory = directory;
        Path source = directory.resolve("stand-in.c");
        try (InputStream text =
                Objects.requireNonNull(StandIn.class.getResourceAsStream("/nvml-stand-in.c"))) {
            Files.copy(text, source);
        }
        Path state = Files.createFile(directory.resolve("answers"));
        Process gcc =
                new ProcessBuilder(
                                "gcc",
                                "-shared",
                                "-fPIC",
                                "-DSTATE=\"" + state + "\"",
                                "-o",
                                library(),
                                source.toString())
                        .inheritIO()
                        .start();
        assertThat(gcc.waitFor()).isZero();
    }

    public String library() {
        return directory.resolve("libnvidia-ml.so.1").toString();
    }

    /// Adds lines of the form `KEY GPU CODE VALUE`, all at once.
    public StandIn say(String... lines) {
        try {
            Path state = directory.resolve("answers");
            Path next =
                    Files.writeString(
                            directory.resolve("next"),
                            Files.readString(state) + String.join("\n", lines) + "\n");
            Files.move(next, state, StandardCopyOption.ATOMIC_MOVE);
            return this;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// {@return the GPUs as a starting agent with eight virtual slots finds them}
    public Gpus open() {
        return Gpus.open(library(), 8, "node-1", directory.resolve("gpus"));
    }
}
