package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node whose small disk something else fills.
@Timeout(360)
@Slow
class FullDiskIT {
    @TempDir private Path folder;
    private Shell shell;

    @Test
    void aFullNodeRestartsTakesNoWorkAndReturnsByItself() throws Exception {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(sh("mount -t tmpfs -o size=32m tmpfs disk") == 0, "skipped: may not mount");
        Settings common =
                SettingsLoader.builtIn(TwoNodes.session(folder))
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.INSECURE_LOOPBACK, "true", "test");
        Settings node = common.with(Setting.DATA_DIR, disk.toString(), "test");
        var plan = new ClusterPlan(common, folder.resolve("c"), false, Optional.empty());
        try (ClusterProcess cluster = ClusterProcess.start(plan)) {
            shell = new Shell(folder).set("STOKER_SERVER", cluster.url());
            Files.writeString(folder.resolve("job.yaml"), "{retries: 0, run: echo ran}");
            try (var _ = AgentProcess.start(node, Optional.empty())) {
                assertThat(run("submit job.yaml --wait").code()).isZero();
                sh("cat /dev/zero >disk/fill");
                // Placed before the node has reported its disk, so that its start fails.
                assertThat(run("submit job.yaml").code()).isZero();
                TestWaits.await()
                        .atMost(Duration.ofMinutes(3))
                        .untilAsserted(
                                () -> assertThat(run("nodes -o json").out()).contains("disk full"));
            }

            try (var _ = AgentProcess.start(node, Optional.empty())) {
                assertThat(run("job 2 -o json").out()).doesNotContain("\"FAILED\"", "COMPLETED");
                Files.delete(disk.resolve("fill"));

                Shell.Ran waited = run("logs 2 -f");
                assertThat(waited.out()).as(waited.toString()).endsWith("ran\n");
                assertThat(run("nodes -o json").out()).doesNotContain("disk full");
            }
        } finally {
            sh("umount -l disk");
        }
    }

    private Shell.Ran run(String line) {
        return shell.run(line.split(" "));
    }

    private int sh(String line) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", line).directory(folder.toFile()).start().waitFor();
    }
}
