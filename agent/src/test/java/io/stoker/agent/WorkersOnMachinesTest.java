package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.container.Engine;
import io.stoker.agent.machine.HardwareConfig;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.feature.BindMount;
import io.stoker.model.feature.ImexChannel;
import io.stoker.testing.machine.TestMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What workers find on whole machines, through a real agent.
@Tag("system")
class WorkersOnMachinesTest {
    @TempDir Path directory;
    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Agent agent;
    private int registrations;

    private void startAgent(TestMachine machine) {
        agent =
                Agent.start(
                        AgentConfig.of("localhost", directory.resolve("agent")).toBuilder()
                                .hardware(HardwareConfig.below(machine.root()))
                                .nvmlLibrary(machine.libraries() + "/libnvidia-ml.so.1")
                                .build(),
                        channel);
        controller.awaitRegistration(++registrations);
    }

    @AfterEach
    void stopAgent() {
        agent.closeAndStopWorkers(100);
        channel.shutdownNow();
        controller.close();
    }

    private void start(JobSpec job, int rank, int workers, long gpus) {
        controller.start(
                FakeController.order(
                                1, 1, rank, job, Collections.nCopies(workers, "localhost"), gpus, 0)
                        .build());
    }

    private String log(int rank) {
        controller.awaitExited(1, 1, rank);
        return controller.log(1, 1, rank);
    }

    @Test
    void eachTaskOfAStepGetsOneAmdGpu() throws IOException {
        startAgent(TestMachine.mi300x(directory, 1));
        start(
                AgentProcessTest.script(
                                "srun -n2 --gpus-per-task=1 sh -c 'echo $ROCR_VISIBLE_DEVICES $CUDA_VISIBLE_DEVICES'")
                        .withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 2)),
                0,
                1,
                0b110000);
        assertThat(log(0).lines())
                .containsExactlyInAnyOrderElementsOf(
                        agent.isolation().words().contains("devices")
                                ? List.of("0", "1")
                                : List.of("GPU-e000000000000004 0", "GPU-e000000000000005 0"));
    }

    @Test
    void packedWorkersGetIndexesThatHoldUntilTheLastOneEnds() throws Exception {
        startAgent(TestMachine.gb200Tray(directory, 1));
        assumeTrue(agent.isolation().words().contains("devices"), "needs a device filter");
        String files =
                "for n in 0 1 2 3; do rm root/dev/nvidia$n; mknod root/dev/nvidia$n c 195 $n; done";
        assertThat(
                        new ProcessBuilder("sh", "-ec", files)
                                .directory(directory.toFile())
                                .start()
                                .waitFor())
                .isZero();
        JobSpec job =
                AgentProcessTest.script(
                        """
                        cd %s; echo $CUDA_VISIBLE_DEVICES
                        [ $STOKER_RANK = 1 ] || exec touch ended
                        until [ -e ended ]; do sleep 0.05; done; sleep 1
                        for n in 0 1 2 3; do [[ $( (: <root/dev/nvidia$n) 2>&1) = *permitted ]] || echo opens $n; done
                        """
                                .formatted(directory));

        start(job, 0, 2, 0b0010);
        start(job, 1, 2, 0b1100);

        assertThat(log(1)).isEqualTo("1,2\nopens 1\nopens 2\nopens 3\n");
        assertThat(log(0)).isEqualTo("0\n");
    }

    @Test
    void containersOnATrayKeepTheirChannelAndLoseAPeersGpuAfterARestart() throws Exception {
        TestMachine tray = TestMachine.gb200Tray(directory, 1);
        startAgent(tray);
        assumeTrue(
                Engine.find("").works()
                        && agent.isolation().words().contains("devices")
                        && Files.exists(Path.of("/usr/bin/busybox")),
                "needs containers, a device filter and busybox");
        String prepare =
                "mkdir -p image/bin flags; cp /usr/bin/busybox image/bin/sh; for n in 0 1; do rm root/dev/nvidia$n; mknod root/dev/nvidia$n c 195 $n; done";
        assertThat(
                        new ProcessBuilder("sh", "-ec", prepare)
                                .directory(directory.toFile())
                                .start()
                                .waitFor())
                .isZero();
        JobSpec job =
                AgentProcessTest.script(
                                """
                                look() { for f in /dev/nvidia? /dev/*imex*/*; do (: <$f) 2>&1 | grep -q permitted || echo ${f##*/}; done; }
                                echo $(look); until [ -e /flags/$STOKER_RANK ]; do sleep 0.05; done; echo $(look)
                                exit $STOKER_RANK
                                """)
                        .withEnvironment(
                                new TreeMap<>(
                                        Map.of(
                                                ImexChannel.VARIABLE,
                                                "2",
                                                BindMount.VARIABLE,
                                                directory + "/flags:/flags")));
        job = job.withLaunch(job.launch().withImage(directory + "/image"));
        start(job, 1, 2, 0b10);
        start(job, 0, 2, 0b01);
        TestWaits.await()
                .until(() ->
                        controller.log(1, 1, 0).contains("\n")
                                && controller.log(1, 1, 1).contains("\n"));
        agent.close();
        startAgent(tray);

        Files.createFile(directory.resolve("flags/1"));
        assertThat(log(1)).isEqualTo("nvidia0 nvidia1 channel2\n".repeat(2));
        Files.createFile(directory.resolve("flags/0"));
        assertThat(log(0)).isEqualTo("nvidia0 nvidia1 channel2\nnvidia0 channel2\n");
        assertThat(tray.root().resolve("dev/nvidia-caps-imex-channels")).isEmptyDirectory();
    }
}
