package io.stoker.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkerCleanupTest {
    @Test
    void killsOnlyTheWorkersOfTheDirectory(@TempDir Path folder) throws Exception {
        Process own = worker(folder.resolve("a"));
        Process other = worker(folder.resolve("ab"));

        WorkerCleanup.killWorkers(folder.resolve("a"));

        assertThat(own.waitFor()).isEqualTo(137);
        assertThat(other.isAlive()).isTrue();
    }

    private static Process worker(Path data) throws IOException {
        var builder = new ProcessBuilder("sh", "-c", "echo; read line");
        builder.environment().put("STOKER_NOTIFY", data + "/workers/1.1.0/notify");
        Process process = builder.start();
        assertThat(process.inputReader().readLine()).isEmpty();
        return process;
    }
}
