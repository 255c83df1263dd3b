package io.stoker.testing.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/// The compiled stand-in for NVIDIA's library, and the file that says what it answers.
public class NvmlStandIn {
    /// Tests run in the folder of their module.
    private static final String SOURCE = "../agent/src/test/resources/nvml-stand-in.c";

    private final Path directory;

    public NvmlStandIn(Path directory) throws IOException, InterruptedException {
        Assumptions.assumeTrue(
                Files.exists(Path.of("/usr/bin/gcc")), "there is no gcc to compile the stand-in");
        this.directory = Files.createDirectories(directory);
        Path state = Files.createFile(directory.resolve("answers"));
        Process gcc =
                new ProcessBuilder(
                                "gcc",
                                "-shared",
                                "-fPIC",
                                "-DSTATE=\"" + state + "\"",
                                "-o",
                                library(),
                                SOURCE)
                        .inheritIO()
                        .start();
        Assertions.assertEquals(0, gcc.waitFor());
    }

    public final String library() {
        return directory.resolve("libnvidia-ml.so.1").toString();
    }

    /// Adds lines of the form `KEY GPU CODE VALUE`, all at once.
    public NvmlStandIn say(String... lines) {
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

    /// {@return a shell command like `nvidia-smi --gpu-reset`, which fails while any process has
    /// the library open}
    public String resetCommand() {
        return "cd '%s' && flock -n answers.open -c 'echo recovery -1 0 0 >>answers' || { echo In use by another client; exit 255; }"
                .formatted(directory);
    }

    /// {@return whether the driver allowed the reset}
    public boolean reset() throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", resetCommand()).start().waitFor() == 0;
    }
}
