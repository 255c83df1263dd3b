package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.WorkerExited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Workers that fill the disk, and workers that run as another user with a `/tmp` of their own.
class AgentDiskTest {
    private static final String FILL =
            "echo filling; dd if=/dev/zero of=big bs=1M count=%d 2>/dev/null || :; exec sleep 1000";

    @TempDir Path directory;

    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Agent agent;

    private void start(AgentConfig config) {
        agent = Agent.start(config, channel);
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stopAgent() {
        if (agent != null) {
            agent.closeAndStopWorkers(100);
        }
        channel.shutdownNow();
        controller.close();
    }

    @Test
    void hardLinksIntoACacheDoNotCountAsScratchSpace() throws IOException {
        Path cached = Files.write(directory.resolve("cached"), new byte[40 << 20]);
        start(AgentConfig.of("node-1", directory));
        WorkerRequest little = new WorkerRequest(GpuRequest.NONE, 0, 0).withIo(0, 8);
        String script = "ln " + cached + " linked || exit; " + FILL.formatted(24);
        controller.start(1, 1, 0, AgentProcessTest.script(script).withWorker(little));

        assertThat(controller.awaitExited(1, 1, 0).getMessage())
                .containsPattern("it filled (8|9|1\\d|2[0-4]) MiB");
    }

    @Test
    void endsAWorkerThatOutgrowsTheScratchSpaceItAskedFor() {
        start(AgentConfig.of("node-1", directory));
        WorkerRequest little = new WorkerRequest(GpuRequest.NONE, 0, 0).withIo(0, 8);
        JobSpec greedy = AgentProcessTest.script(FILL.formatted(24)).withWorker(little);
        controller.start(1, 1, 0, greedy);

        WorkerExited exited = controller.awaitExited(1, 1, 0);

        assertThat(exited.getCause()).isEqualTo("USER_ERROR");
        assertThat(exited.getMessage()).contains("asked for 8 MiB", "scratch");
        assertThat(controller.log(1, 1, 0)).startsWith("filling\n").contains("asked for 8 MiB");
        assertThat(directory.resolve("workers/1.1.0/work/big")).as("the disk has room").exists();
    }

    @Test
    void tellsTheEndOfAWorkerThatSpoiltItsFiles() {
        start(AgentConfig.of("node-1", directory));
        controller.start(1, 1, 0, AgentProcessTest.script("printf 'a\\0b' > ../promised"));

        assertThat(controller.awaitExited(1, 1, 0).getMessage()).contains("could not be read");
    }

    @Test
    void endsWhoFilledTheDiskAndNobodyElse() throws Exception {
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=48m", "tmpfs", directory), "no mounts");
        try {
            start(AgentConfig.of("node-1", directory.resolve("agent")));
            Path go = directory.resolve("go");
            String bystander = "until [ -e %s ]; do sleep 0.1; done; echo fine".formatted(go);
            controller.start(2, 1, 0, AgentProcessTest.script(bystander));
            controller.awaitStarted(2, 1, 0);
            controller.start(1, 1, 0, AgentProcessTest.script(FILL.formatted(100)));

            WorkerExited exited = controller.awaitExited(1, 1, 0);

            assertThat(exited.getMessage()).contains("disk was full", "more than any other");
            TestWaits.await().until(() -> directory.toFile().getUsableSpace() > 1 << 20);
            Files.createFile(go);
            assertThat(controller.awaitExited(2, 1, 0).getCode()).isZero();
            assertThat(controller.log(2, 1, 0)).isEqualTo("fine\n");
            controller.await(
                    "the early deletion",
                    said -> said.getHeartbeat().containsDeletedEarlyAt("results"));
        } finally {
            stopAgent();
            agent = null;
            run("umount", "-l", directory);
        }
    }

    @Test
    void endsWhoFillsItsOutputsAndNotWhoAppendsToALargerFile() throws Exception {
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=48m", "tmpfs", directory), "no mounts");
        try {
            start(AgentConfig.of("node-1", directory.resolve("agent")));
            // The pause lets the agent measure the worker while the disk has room.
            String appends =
                    "head -c 30M /dev/zero >table; sleep 4; echo written;"
                            + " while :; do echo row >>table || :; sleep 0.2; done 2>/dev/null";
            controller.start(1, 1, 0, AgentProcessTest.script(appends));
            controller.awaitRunning(1, "written");

            String fills = "cd $STOKER_OUTPUT_DIR; " + FILL.formatted(100);
            controller.start(2, 1, 0, AgentProcessTest.script(fills));

            assertThat(controller.awaitExited(2, 1, 0).getMessage()).contains("disk was full");
            assertThat(controller.said())
                    .noneMatch(said -> said.hasExited() && said.getExited().getJobId() == 1);
        } finally {
            stopAgent();
            agent = null;
            run("umount", "-l", directory);
        }
    }

    @Test
    void cleansUpWhenLessThanAFifthIsFree() throws Exception {
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=48m", "tmpfs", directory), "no mounts");
        try {
            var looks = new AtomicInteger();
            var room = new RoomCheck(directory, Set.of(), looks::incrementAndGet, _ -> {});
            room.look();
            Files.write(directory.resolve("most"), new byte[36 << 20]);
            room.look();
            assertThat(looks).hasValue(0);
            Files.write(directory.resolve("more"), new byte[4 << 20]);
            room.look();
            assertThat(looks).hasValue(1);
            Files.write(directory.resolve("rest"), new byte[8_000_000]);
            room.look();
            assertThat(looks).as("a nearly full disk does not wait").hasValue(2);
        } finally {
            run("umount", "-l", directory);
        }
    }

    @Test
    void sparesALargeWorkerWhenSomethingElseFillsTheDisk() throws Exception {
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=48m", "tmpfs", directory), "no mounts");
        try {
            start(AgentConfig.of("node-1", directory.resolve("agent")));
            // The pause lets the agent see that the disk has room after the worker has written.
            String large = "head -c 45500000 /dev/zero >big; sleep 2.5; echo written; sleep 1000";
            controller.start(1, 1, 0, AgentProcessTest.script(large));
            controller.awaitRunning(1, "written");
            long rest = directory.toFile().getUsableSpace() - 800_000;
            Files.write(directory.resolve("other"), new byte[(int) rest]);

            TestWaits.await()
                    .during(Duration.ofSeconds(6))
                    .until(() -> controller.said().stream().noneMatch(FromAgent::hasExited));

            assertThat(controller.said()).as("a clean-up began").anyMatch(FromAgent::hasJobFolders);
            assertThat(directory.resolve("agent/workers/1.1.0/work/big")).exists();
        } finally {
            stopAgent();
            agent = null;
            run("umount", "-l", directory);
        }
    }

    @Test
    void runsWorkersAsAnotherUserWithATmpOfTheirOwn() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root runs as others");
        Path data = Files.createTempDirectory(Path.of("/var/tmp"), "stoker-user");
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        try {
            start(AgentConfig.of("node-1", data).withConfinement(Confinement.asUser("nobody")));
            String script =
                    """
                    id -un; echo $USER; ls -A /tmp; echo mine > /tmp/own && cat $TMPDIR/own
                    echo saved > $STOKER_CHECKPOINT_DIR/step && echo out > $STOKER_OUTPUT_DIR/o && echo ok > file
                    stoker-notify checkpoint --step 3 --path /p && echo told
                    (echo x > $STOKER_NOTICE_FILE) 2>/dev/null || echo the agent keeps its files
                    """;
            controller.start(1, 1, 0, AgentProcessTest.script(script));
            controller.awaitExited(1, 1, 0);

            assertThat(controller.log(1, 1, 0))
                    .startsWith("nobody\nnobody\nmine\ntold\nthe agent keeps its files\n");
            assertThat(data.resolve("checkpoints/1/step")).hasContent("saved");
        } finally {
            stopAgent();
            agent = null;
            run("rm", "-rf", data);
        }
    }

    private static boolean run(Object... words) throws IOException, InterruptedException {
        String[] command = new String[words.length];
        for (int i = 0; i < words.length; i++) {
            command[i] = words[i].toString();
        }
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }
}
