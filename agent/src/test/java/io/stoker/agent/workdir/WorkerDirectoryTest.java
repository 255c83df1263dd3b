package io.stoker.agent.workdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WorkerDirectoryTest {

    @TempDir Path folder;

    @Test
    void keepsAPathWithACarriageReturn() throws IOException {
        var spec = new WorkerDirectory.Spec("boot", 1, "", "/a\rb", 0, 0, "", 0, "", "");
        new WorkerDirectory(folder).create(spec);

        assertThat(new WorkerDirectory(folder).spec()).contains(spec);
    }

    @Test
    void spoiltFilesSayNothing() throws Exception {
        WorkerDirectory worker = new WorkerDirectory(folder);
        Files.writeString(folder.resolve("spec"), "a\nb\nc\n");
        Files.writeString(folder.resolve("exit"), "soon\n");
        assertThat(new ProcessBuilder("mkfifo", worker.stopFile().toString()).start().waitFor())
                .isZero();

        assertThat(worker.spec()).isEmpty();
        assertThat(worker.exitCode()).isEmpty();
        assertThat(worker.stopped()).isEmpty();
        worker.stopped(Cause.TIMEOUT);
        assertThat(worker.stopped()).contains(Cause.TIMEOUT);
    }
}
