package io.stoker.agent.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.workdir.WorkerDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ShimExitTest {

    @Test
    @Timeout(30)
    void theExitCodeIsKeptWhenItsFileCannotBeWritten(@TempDir Path workers) throws Exception {
        WorkerDirectory directory = WorkerDirectory.of(workers, new WorkerKey(1, 1, 0));
        Path exit =
                Files.createSymbolicLink(
                        Files.createDirectories(directory.path()).resolve("exit"),
                        Path.of("/dev/full"));

        new ProcessBuilder(
                        Shim.command(
                                directory.path(),
                                0,
                                0,
                                List.of(),
                                List.of("/bin/sh", "-c", "exit 7")))
                .start()
                .waitFor();

        Files.delete(exit);
        assertThat(directory.exitCode()).contains(7);
    }
}
