package io.stoker.dist.cluster;

import static io.stoker.dist.cluster.ReleasedDataIT.output;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.model.level.FeatureLevel;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Opens what version 0.2.0 (commit fa66967b) wrote under `tests/system/package/record-data.sh`,
/// which describes the jobs.
///
/// `first` is the journal from the cluster's start to `cluster.backup`. `controller` was restored
/// from that backup and used, so it has a snapshot and a later log. `n1` is the agent of both.
@Timeout(240)
@Slow
class LevelFourteenDataIT {
    /// The data must outlast every retention, whatever today's date is.
    private static final String CENTURY = "36500d";

    /// What differs between two recordings.
    record Recording(
            String version,
            int level,
            int firstEvents,
            String firstState,
            int snapshotIndex,
            String lastState,
            String restored,
            String laterJob,
            String replacementSeconds,
            String maxOpen,
            String usage) {}

    @TempDir private Path folder;
    private Settings settings;
    String refusalOfBob = "bob is disabled";

    Recording recording() {
        return new Recording(
                "0.2.0",
                14,
                109,
                "671614d02e6c",
                77,
                "252381565e58",
                "7 jobs, 3 nodes and 2 queues",
                "1008",
                "1.7 +3.5",
                "-",
                ",0.005902,50.9,0.001771,");
    }

    @BeforeEach
    void unpack() throws IOException {
        ReleasedDataIT.unpack("/data-" + recording().version() + ".zip", folder);
        settings =
                SettingsLoader.builtIn(TwoNodes.session(folder))
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.GATEWAY, FreePorts.nextAddress(), "test")
                        .with(Setting.HISTORY_RETENTION, CENTURY, "test")
                        .with(Setting.NODE_LOG_KEEP, CENTURY, "test")
                        .with(Setting.NODE_OUTPUT_KEEP, CENTURY, "test");
    }

    @Test
    void bothJournalsReplayToTheRecordedStates() {
        assertThat(output(new Shell(folder), "replay", "first"))
                .contains(
                        "from the start; " + recording().firstEvents() + " events",
                        "same state " + recording().firstState());
        assertThat(output(new Shell(folder), "replay", "controller"))
                .contains(
                        "from the snapshot after command " + recording().snapshotIndex(),
                        "same state " + recording().lastState());
    }

    @Test
    void theDirectoriesOpenAndAJobResumesWithItsCheckpointUploadAndSecret() throws Exception {
        // Only the checkpoint store can then supply the file.
        Files.delete(folder.resolve("n1/agent/checkpoints/2/step-7"));
        try (ClusterProcess controller = controller("controller")) {
            Shell admin = shell(controller, "controller/token");
            assertRecordedState(controller);
            output(admin, "audit", "verify", "controller");
            if (recording().level() < FeatureLevel.NEWEST) {
                TestWaits.await()
                        .until(
                                () -> output(admin, "events", "--type", "FeatureLevelRaised"),
                                events -> events.contains("feature level " + FeatureLevel.NEWEST));
            }
            // Its replicas would outlive the agent.
            output(admin, "service", "delete", "chat");
            removeRealGpus(admin);

            try (var _ = agent()) {
                output(admin, "release", "2");
                output(admin, "wait", "2", "--timeout", "1m");
                assertThat(output(admin, "logs", "2"))
                        .contains("secret-of-ada uploaded-text weights-of-step-7");
                assertThat(output(admin, "logs", "1"))
                        .contains(
                                "rank 0 generation 0",
                                "rank 0 generation 2",
                                "rank 1 generation 0");
                assertThat(output(admin, "logs", recording().laterJob()))
                        .contains("after the restore");
                output(admin, "cp", "1:model", "model");
                assertLaterFeaturesRun(admin);
            }
        }
        assertThat(folder.resolve("model")).hasContent("result");
        assertThat(folder.resolve("n1/agent/set-aside")).doesNotExist();
    }

    @Test
    void theBackupRestores() throws Exception {
        assertThat(output(new Shell(folder), "restore", "cluster.backup", "--data-dir", "restored"))
                .contains("Restored " + recording().restored(), "uploads    2");
        output(new Shell(folder), "token", "resume", "--all", "--data-dir", "restored");
        // The tokens of a disabled user are not resumed.
        refusalOfBob = "the token is not known here";
        try (ClusterProcess controller = controller("restored")) {
            assertRecordedState(controller);
        }
    }

    /// Beside real GPUs, job 2 would not get the virtual ones of its node.
    void removeRealGpus(Shell admin) {}

    /// Called while the recorded agent runs.
    void assertLaterFeaturesRun(Shell admin) {}

    /// Asks with the tokens and the key that the release issued.
    void assertRecordedState(ClusterProcess controller) throws Exception {
        Shell ada = shell(controller, "ada.token");
        Shell admin = shell(controller, "controller/token");
        assertThat(output(ada, "jobs", "--all"))
                .containsPattern("1 +gang +nlp +ada +COMPLETED")
                .containsPattern("2 +train +nlp +ada +PENDING +waiting .*JobHeldUser")
                .containsPattern("7 +pods +default +k8s:default .*2 GPUs \\+ 4 GPUs");
        assertThat(output(ada, "job", "1"))
                .containsPattern(
                        "m0 on n1 +m2 on n1 +replaced +"
                                + recording().replacementSeconds()
                                + " +exit code 3");
        assertThat(output(ada, "job", "2", "-o", "json")).contains("zone=a", "fpga", "step-7");
        assertThat(output(ada, "job", "3", "-o", "json")).contains("launcher\": \"mpi");
        assertThat(output(ada, "job", "4", "-o", "json")).contains("refused-by\": \"1 until");
        assertThat(output(admin, "job", "7")).contains("gang=pods", "pods-protected=true");
        assertThat(output(admin, "node", "k1", "-o", "json")).contains("example.com/nic");

        assertThat(output(ada, "queue", "show", "nlp")).contains("members  ada", "time 48h");
        assertThat(shell(controller, "bob.token").run("jobs").err()).contains(refusalOfBob);
        assertThat(output(ada, "secret", "list")).containsPattern("hf .* ok");

        assertThat(output(ada, "service", "show", "chat"))
                .contains("revision 2 gets 25%", "Revisions  2, 1 (stable)");
        assertThat(output(ada, "key", "list"))
                .containsPattern(
                        "ada +chat +100/minute +" + recording().maxOpen() + " +5000000/day");
        assertThat(get(controller.gatewayUrl().orElseThrow() + "/v1/models", "ada.key"))
                .contains("\"id\":\"chat\"");
        assertThat(output(ada, "usage --tokens --by user,model --since 2026-12".split(" ")))
                .containsPattern("ada +chat +1 +1 +18 +22");

        // Only the history knows that job 2 ran before it moved to this queue.
        assertThat(output(admin, "usage -q nlp --since 2026-12 -o csv".split(" ")))
                .contains(recording().usage());
    }

    String get(String url, String tokenFile) throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create(url))
                        .header("Authorization", "Bearer " + read(tokenFile));
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    private ClusterProcess controller(String name) {
        Path data = folder.resolve(name);
        Settings own =
                settings.with(Setting.DATA_DIR, data.toString(), "test")
                        .with(Setting.JOB_USER, "shared", "test");
        return ClusterProcess.start(new ClusterPlan(own, data, false, Optional.empty()));
    }

    private AgentProcess agent() {
        return AgentProcess.start(
                settings.with(Setting.DATA_DIR, folder.resolve("n1").toString(), "test")
                        .with(Setting.NODE_NAME, "n1", "test")
                        .with(Setting.GPUS, "4", "test")
                        .with(Setting.NODE_RESOURCES, "fpga=2", "test")
                        .with(Setting.NODE_LABELS, "zone=a", "test"),
                Optional.empty());
    }

    Shell shell(ClusterProcess controller, String tokenFile) throws IOException {
        return new Shell(folder)
                .set("STOKER_SERVER", controller.url())
                .set("STOKER_TOKEN", read(tokenFile));
    }

    private String read(String file) throws IOException {
        return Files.readString(folder.resolve(file)).strip();
    }
}
