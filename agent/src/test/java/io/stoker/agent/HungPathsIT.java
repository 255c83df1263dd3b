package io.stoker.agent;

import static io.stoker.agent.AgentProcessTest.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.OutputRules;
import io.stoker.model.Workload;
import io.stoker.protocol.proto.NodeVerdict;
import io.stoker.protocol.proto.WorkerExited;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Jobs on a file system that stops answering. It is mounted in a namespace of its own, and reached
/// through `/proc`.
@Slow
class HungPathsIT {
    /// Hangs after one line of input, and answers again after the next, or when the test dies.
    private static final String SHARE =
            """
            mkdir export && { bindfs -f export share & } && until mountpoint -q share; do kill -0 $! || exit; sleep 0.1; done
            echo; read -r _; kill -STOP $!; echo; read -r _; kill -CONT $!; echo; read -r _; kill $!; wait
            """;

    /// The same for a disk whose writers survive KILL.
    private static final String DISK =
            """
            truncate -s 16M disk && mkfs.ext4 -q disk && mount -o loop disk share || exit
            echo; read -r _; fsfreeze -f share; echo; read -r _; fsfreeze -u share; echo; read -r _
            """;

    private Process server;

    @TempDir private Path directory;
    private final FakeController controller = new FakeController(600_000, 100);
    private ManagedChannel channel;
    private Agent agent;

    @BeforeEach
    void startAgent() throws IOException {
        channel = controller.channel();
        agent =
                Agent.start(
                        AgentConfig.of(
                                        "localhost",
                                        Files.createDirectory(directory.resolve("data")))
                                .withVirtualGpus(2),
                        channel);
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stopAgent() throws Exception {
        if (server != null) {
            server.getOutputStream().close();
            server.waitFor();
        }
        agent.closeAndStopWorkers(100);
        channel.shutdownNow();
        controller.close();
    }

    private static JobSpec program(Path file) {
        return JobSpec.named("job").withWorkload(new Workload.Exec(List.of(file.toString())));
    }

    private static JobSpec batch(String text) {
        return script(text).withLaunch(new LaunchRules(LaunchRules.Launcher.BATCH, 1));
    }

    private Path mount(String text) throws IOException {
        Path share = Files.createDirectory(directory.resolve("share"));
        server =
                new ProcessBuilder("unshare", "--mount", "sh", "-c", "trap '' PIPE; " + text)
                        .directory(directory.toFile())
                        .start();
        assumeTrue(server.getInputStream().read() >= 0, "needs root, bindfs and a loop device");
        return Path.of("/proc/" + server.pid() + "/root" + share);
    }

    private void toggleHang() throws IOException {
        server.getOutputStream().write('\n');
        server.getOutputStream().flush();
        assertThat(server.getInputStream().read()).isNotNegative();
    }

    private void awaitWait(long job, String detail) {
        controller.await(
                "a wait of job " + job,
                said ->
                        said.getHeartbeat().getSlow().getWaitsList().stream()
                                .anyMatch(one ->
                                        one.getWorker().getJobId() == job
                                                && one.getDetail().contains(detail)));
    }

    private void requireOthersRun(long job) {
        controller.start(job, 1, 0, batch("srun echo fine"));
        assertThat(controller.awaitExited(job, 1, 0).getCode()).isZero();
        assertThat(controller.log(job, 1, 0)).isEqualTo("fine\n");
    }

    private void awaitEnds(int jobs) {
        TestWaits.await()
                .atMost(Duration.ofMinutes(3))
                .until(() -> agent.running().stream().noneMatch(key -> key.jobId() <= jobs));
    }

    @Test
    void hungStartsHoldUpNobodyAndNeverRunLater() throws IOException {
        Path share = mount(SHARE);
        Path ran = directory.resolve("ran");
        JobSpec touch = script("touch " + ran);
        Files.createDirectory(directory.resolve("export/work"));
        Files.writeString(directory.resolve("export/train"), "#!/bin/sh\ntouch " + ran)
                .toFile()
                .setExecutable(true);
        List<JobSpec> kinds =
                List.of(
                        program(share.resolve("train")),
                        touch.withWorkingDirectory(share + "/work"),
                        touch.withOutput(new OutputRules(share + "/out", false)),
                        touch.withCheckpoint(touch.checkpoint().withPath(share + "/saves")));
        toggleHang();
        for (int job = 1; job <= 12; job++) {
            controller.start(job, 1, 0, kinds.get(job % kinds.size()));
        }
        controller.start(13, 1, 0, batch("srun " + share + "/train-step"));
        for (int job = 1; job <= 12; job++) {
            awaitWait(job, share.toString());
        }

        controller.stop(12, 1, 0, Cause.CANCELLED, 600_000);
        assertThat(controller.awaitExited(12, 1, 0).getMessage()).contains("stopped before");
        requireOthersRun(20);
        awaitEnds(12);
        for (int job = 1; job < 12; job++) {
            WorkerExited exit = controller.awaitExited(job, 1, 0);
            assertThat(exit.getRefused()).isTrue();
            assertThat(exit.getMessage()).contains("its start hung", share.toString());
        }
        toggleHang();
        controller.awaitExited(13, 1, 0);
        requireOthersRun(21);

        assertThat(ran).doesNotExist();
    }

    @Test
    void aProcessThatSurvivesKillIsTheNodesProblemUntilItEnds() throws IOException {
        Path share = mount(DISK);
        Path ran = directory.resolve("ran");
        toggleHang();
        // The output file is created by the worker's own process.
        controller.start(
                1, 1, 0, script("touch " + ran).withOutput(new OutputRules(share + "/out", false)));
        controller.start(
                2,
                1,
                0,
                script(
                        "touch %s/x & until grep -q ') D' /proc/$!/stat; do :; done; sleep 1"
                                .formatted(share)));
        awaitWait(1, share + "/out");
        awaitWait(2, "touch");
        requireOthersRun(20);

        TestWaits.await()
                .atMost(Duration.ofMinutes(3))
                .until(() -> verdicts().anyMatch(one -> one.getSource().equals("STUCK_WORKER")));
        assertThat(verdicts().toList().getLast().getProblem())
                .matches(".* process \\d+ in state D .*");
        awaitWait(1, "sh, in ");
        assertThat(agent.running()).hasSize(2);
        toggleHang();

        assertThat(controller.awaitExited(1, 1, 0).getRefused()).isTrue();
        assertThat(controller.awaitExited(2, 1, 0).getCode()).isZero();
        assertThat(ran).doesNotExist();
        TestWaits.await().until(() -> verdicts().toList().getLast().getProblem().isEmpty());
    }

    private Stream<NodeVerdict> verdicts() {
        return controller.said().stream()
                .filter(said -> said.getHeartbeat().hasVerdict())
                .map(said -> said.getHeartbeat().getVerdict());
    }
}
