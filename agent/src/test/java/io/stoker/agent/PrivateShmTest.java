package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.os.ShmFolder;
import io.stoker.agent.os.Trees;
import io.stoker.agent.sandbox.PrivateShm;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.policy.PolicySpec;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who sees which `/dev/shm`, with real mounts.
class PrivateShmTest {
    @TempDir Path directory;

    private final FakeController controller = new FakeController(60_000, 100);
    private ManagedChannel channel;
    private Agent agent;
    private Path staged;

    @BeforeEach
    void start() throws IOException {
        staged = Files.createTempDirectory(ShmFolder.NODE, "staged");
        startAgent();
        assumeTrue(PrivateShm.works(), "only root may mount");
    }

    private void startAgent() {
        channel = controller.channel();
        agent = Agent.start(AgentConfig.of("localhost", directory).withVirtualGpus(2), channel);
        TestWaits.await().until(agent::registered);
    }

    @AfterEach
    void stop() throws IOException {
        agent.closeAndStopWorkers(100);
        channel.shutdownNow();
        controller.close();
        Trees.delete(staged);
    }

    private JobSpec job(String privateShm, String script) {
        return AgentProcessTest.script(script).toBuilder()
                .name(staged.getFileName().toString())
                .environment(
                        new TreeMap<>(
                                Map.of(
                                        PolicySpec.PRIVATE_SHM_VARIABLE,
                                        privateShm,
                                        "CUDA_MPS_PIPE_DIRECTORY",
                                        directory.toString())))
                .build();
    }

    private JobSpec lookingForStaged(String privateShm) {
        return job(privateShm, "[ -d %s ] && echo node || echo private".formatted(staged));
    }

    private void start(long job, int rank, JobSpec spec) {
        List<String> nodes = Collections.nCopies(rank + 1, "localhost");
        controller.start(
                FakeController.order(job, 1, rank, spec, nodes, 1L << rank, FreePorts.next())
                        .build());
    }

    private String run(long job, int rank, JobSpec spec) {
        start(job, rank, spec);
        controller.awaitExited(job, 1, rank);
        return controller.log(job, 1, rank).strip();
    }

    private Path startWriter() {
        start(1, 0, job("true", "echo shared >/dev/shm/segment; echo written; sleep 600"));
        TestWaits.await().until(() -> controller.log(1, 1, 0).contains("written"));
        return new ShmFolder(directory.resolve("workers/1.1.0")).path();
    }

    @Test
    void workersShareItAcrossARestartOfTheAgentAndTheLastOneDeletesIt() {
        Path files = startWriter();
        agent.close();
        channel.shutdownNow();
        startAgent();

        assertThat(run(1, 1, job("true", "cat /dev/shm/segment"))).isEqualTo("shared");
        assertThat(run(2, 1, job("true", "ls -A /dev/shm"))).isEmpty();
        assertThat(files.resolve("segment")).exists();

        controller.stop(1, 1, 0, Cause.CANCELLED, 100);
        controller.awaitExited(1, 1, 0);
        assertThat(files.getParent()).doesNotExist();
        assertThat(staged).exists();
    }

    @Test
    void eachAttemptHasAFileSystemOfItsOwnThatLogindDoesNotWalk() throws IOException {
        Path files = startWriter();
        String device = Files.getAttribute(files, "unix:dev").toString();
        JobSpec asking = job("true", "stat -c %d /dev/shm");

        assertThat(files.toRealPath().startsWith(ShmFolder.NODE.toRealPath())).isFalse();
        assertThat(run(1, 1, asking)).isEqualTo(device);
        assertThat(
                        List.of(
                                device,
                                run(2, 0, asking),
                                run(3, 0, job("false", "stat -c %d /dev/shm"))))
                .doesNotHaveDuplicates();
        assertThat(files.toFile().getTotalSpace()).isEqualTo(staged.toFile().getTotalSpace());
    }

    @Test
    void theLastWorkerRemovesTheMountFromOtherJobsToo() throws IOException {
        Path files = startWriter();
        Path gone = directory.resolve("gone");
        String count = "grep -c %s /proc/self/mountinfo || :;".formatted(files);
        String pause = "until [ -e %s ]; do sleep 0.05; done;".formatted(gone);
        start(2, 1, job("true", count + pause + count + "true"));
        TestWaits.await().until(() -> controller.log(2, 1, 1).contains("1"));

        controller.stop(1, 1, 0, Cause.CANCELLED, 100);
        controller.awaitExited(1, 1, 0);
        Files.createFile(gone);

        controller.awaitExited(2, 1, 1);
        assertThat(controller.log(2, 1, 1).lines()).containsExactly("1", "0");
    }

    @Test
    void anAttemptKeepsTheFolderThatRelease040Made() throws IOException {
        String attempt = staged.getFileName().toString();
        Path top = ShmFolder.NODE.resolve(".stoker-job-" + attempt);
        var adopted = new ShmFolder(Files.createDirectories(directory.resolve("own/9.1.0")));
        Path link = Files.createDirectories(top.resolve("users")).resolve("first");
        Files.createSymbolicLink(link, adopted.worker());
        Files.createSymbolicLink(adopted.worker().resolve("shm-link"), link);
        Files.createFile(Files.createDirectory(top.resolve("files")).resolve("segment"));

        var later = new ShmFolder(Files.createDirectories(directory.resolve("own/9.1.1")));
        later.join(attempt, true);
        assertThat(later.path()).isEqualTo(adopted.path());
        adopted.leave();
        assertThat(later.path().resolve("segment")).exists();
        later.leave();
        assertThat(top).doesNotExist();
    }

    @Test
    void aStepFindsItsProgramAndItsFolderThere() {
        String script =
                "mkdir /dev/shm/bin; cp /bin/pwd /dev/shm/bin; srun /dev/shm/bin/pwd >/dev/null && cd /dev/shm/bin && srun ./pwd";

        assertThat(
                        run(
                                1,
                                0,
                                job("true", script)
                                        .withLaunch(
                                                new LaunchRules(LaunchRules.Launcher.BATCH, 1))))
                .isEqualTo("/dev/shm/bin");
    }

    @Test
    void aJobCanKeepTheNodes() {
        assertThat(run(1, 0, lookingForStaged("true"))).isEqualTo("private");
        assertThat(run(2, 0, lookingForStaged("false"))).isEqualTo("node");
        assertThat(run(3, 0, lookingForStaged("no"))).contains("expected true or false");
    }

    @Test
    void aLaterWorkerFollowsItsPeerWhenThePolicyHasChanged() {
        assertThat(run(1, 0, lookingForStaged("false"))).isEqualTo("node");
        assertThat(run(1, 1, lookingForStaged("true"))).isEqualTo("node");
    }

    @Test
    void aClientOfMpsKeepsTheNodes() throws IOException {
        Files.createFile(directory.resolve("control"));

        assertThat(run(1, 0, lookingForStaged("true"))).isEqualTo("node");
    }

    @Test
    void aJobThatSavesThereKeepsTheNodes() {
        JobSpec spec = lookingForStaged("true");

        assertThat(run(1, 0, spec.withCheckpoint(spec.checkpoint().withPath(staged.toString()))))
                .isEqualTo("node");
    }

    @Test
    void onlyItsOwnAgentDeletesWhatADeletedWorkerLeft() throws IOException {
        var shm = new ShmFolder(Files.createDirectories(directory.resolve("own/9.1.0")));
        shm.join(staged.getFileName().toString(), true);
        Path files = shm.path();
        Trees.delete(shm.worker());

        ShmFolder.leaveDeleted(directory.resolve("other"));
        assertThat(files).exists();
        ShmFolder.leaveDeleted(directory.resolve("own"));
        assertThat(files).doesNotExist();
    }
}
