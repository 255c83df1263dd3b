package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Holds what the verbs print against a real controller. Scripts depend on it, so a difference is a
/// breaking change unless it corrects a wrong result.
class GoldenOutputIT {
    @TempDir private Path folder;

    @Test
    void verbsPrintTheSameForRealNodes() throws IOException {
        try (TwoNodes cluster = TwoNodes.start(folder)) {
            assertUnchanged("real.txt", cluster.url());
        }
    }

    @Test
    void verbsPrintTheSameForSimulatedNodes() throws IOException {
        Path data = folder.resolve("data");
        Settings settings =
                SettingsLoader.builtIn(TwoNodes.session(folder))
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.INSECURE_LOOPBACK, "true", "test")
                        .with(Setting.NODE_NAME, "c1", "test")
                        .with(Setting.DATA_DIR, data.toString(), "test");
        var fleet = new ClusterPlan.DemoPlan(2, 2, 0, 1, false);
        try (ClusterProcess cluster =
                ClusterProcess.start(new ClusterPlan(settings, data, false, Optional.of(fleet)))) {
            assertUnchanged("simulated.txt", cluster.url());
        }
    }

    @Test
    void verbsPrintTheSameWithoutAController() throws IOException {
        assertUnchanged("offline.txt", "http://" + FreePorts.nextAddress());
    }

    private void assertUnchanged(String name, String server) throws IOException {
        Transcript transcript = new Transcript(name, folder, server);
        assertThat(transcript.replay()).containsExactlyElementsOf(transcript.recorded());
    }
}
