package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.testing.Slow;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Slow
class ShellEndIT {
    @TempDir private Path folder;

    @Test
    void aShellSaysWhyItsJobWasStoppedButNotThatItExited() throws Exception {
        try (LiveProcess up =
                LiveProcess.start("up", folder, "--data-dir", "data", "--gpus", "1")) {
            Shell.Running shell =
                    up.shell().start("run", "--pty", "--", "sh", "-c", "echo ready; sleep 150");
            TestWaits.await()
                    .until(() -> shell.out().toString(StandardCharsets.UTF_8).contains("ready"));
            up.shell().run("cancel", "1", "--reason", "maintenance");

            assertThat(shell.end().get().err()).contains("job 1 ended CANCELLED", "maintenance");
            Shell.Ran own = up.shell().run("run", "--pty", "--", "sh", "-c", "exit 143");
            assertThat(own.code()).isEqualTo(143);
            assertThat(own.err()).doesNotContain("ended");
        }
    }
}
