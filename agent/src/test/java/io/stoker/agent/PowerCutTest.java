package io.stoker.agent;

import static io.stoker.agent.AgentProcessTest.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.model.JobSpec;
import io.stoker.model.OutputRules;
import io.stoker.protocol.proto.WorkerExited;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An agent on ext4 on a loop device. A copy of the image holds only what has reached the device,
/// as a disk does after a power cut.
class PowerCutTest {
    @TempDir Path top;

    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Agent agent;

    @BeforeEach
    void mountDisk() throws Exception {
        assumeTrue(
                sh(
                        """
                        chmod 755 . && mkdir device disk after && mount -t tmpfs -o size=32m tmpfs device &&
                        truncate -s 512m device/image && mkfs.ext4 -q -J size=4 -N 2048 device/image &&
                        mount -o loop,commit=600 device/image disk && mkdir -m 777 disk/home && sync -f disk
                        """),
                "no loop device");
    }

    @AfterEach
    void unmount() throws Exception {
        if (agent != null) {
            agent.closeAndStopWorkers(100);
        }
        channel.shutdownNow();
        controller.close();
        sh("umount -l after disk device 2>/dev/null");
    }

    private AgentConfig on(String mount) {
        return AgentConfig.of("node-1", top.resolve(mount).resolve("agent"));
    }

    private WorkerExited run(AgentConfig config, JobSpec job) {
        agent = Agent.start(config, channel);
        controller.awaitRegistration(1);
        controller.start(1, 1, 0, job);
        return controller.awaitExited(1, 1, 0);
    }

    private void cutPower() throws Exception {
        assertThat(sh("cp --sparse=always device/image copy && mount -o loop copy after")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nobody"})
    void everyResultOfACompletedJobSurvives(String user) throws Exception {
        String text =
                """
                echo logged; echo own > mine; echo saved > $STOKER_CHECKPOINT_DIR/step
                cd $STOKER_OUTPUT_DIR; mkdir -p a/b; echo model > a/b/model; touch _SUCCESS; mkfifo pipe
                """;
        JobSpec job = script(text).withOutput(new OutputRules(top + "/disk/home/job.out", false));
        AgentConfig config =
                on("disk")
                        .withConfinement(new Confinement(0, false, "", user, false, 0, List.of()));
        assertThat(run(config, job).getCause()).isEqualTo("SUCCESS");
        assertThat(sh("echo lost > disk/home/unsynced")).isTrue();

        cutPower();

        Path after = top.resolve("after/agent");
        assertThat(top.resolve("after/home/unsynced").toFile().length()).isZero();
        assertThat(after.resolve("outputs/1/a/b/model")).hasContent("model");
        assertThat(after.resolve("outputs/1/_SUCCESS")).exists();
        assertThat(after.resolve("checkpoints/1/step")).hasContent("saved");
        assertThat(after.resolve("workers/1.1.0/work/mine")).hasContent("own");
        assertThat(top.resolve("after/home/job.out")).hasContent("logged");
        agent.closeAndStopWorkers(100);
        agent = Agent.start(on("after"), channel);
        controller.awaitRegistration(2);
        assertThat(controller.log(1, 1, 0)).isEqualTo("logged\n");
    }

    @Test
    void manyOutputsSurvive() throws Exception {
        run(on("disk"), script("for n in $(seq 300); do echo $n > $STOKER_OUTPUT_DIR/$n; done"));

        cutPower();

        for (int n = 1; n <= 300; n++) {
            assertThat(top.resolve("after/agent/outputs/1/" + n)).hasContent("" + n);
        }
    }

    @Test
    void aWriteThatTheDeviceRefusesIsNoSuccess() {
        // The file system has room for it, and the device below has not.
        JobSpec job =
                script("head -c 64000000 /dev/zero >> %s/disk/home/big".formatted(top))
                        .withOutput(new OutputRules(top + "/disk/home/big", false));

        WorkerExited exited = run(on("sound"), job);

        assertThat(exited.getCause()).isEqualTo("USER_ERROR");
        assertThat(exited.getMessage()).contains("may not be on disk", "/disk/home/big");
    }

    private boolean sh(String text) throws Exception {
        var shell = new ProcessBuilder("sh", "-c", text).directory(top.toFile()).inheritIO();
        return shell.start().waitFor() == 0;
    }
}
