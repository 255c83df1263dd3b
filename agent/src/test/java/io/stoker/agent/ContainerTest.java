package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.container.Engine;
import io.stoker.agent.sandbox.Confinement;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.OutputRules;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.files.JobFiles;
import io.stoker.protocol.proto.WorkerExited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real containers, from a root file system with one program in it.
@Tag("system")
class ContainerTest {
    /// Tells the processes of this run from those of any other.
    private static final String SECONDS = Long.toString(100_000 + ProcessHandle.current().pid());

    private static final Path BUSYBOX = Path.of("/usr/bin/busybox");

    static final HostSetup SITE =
            HostSetupBuilder.builder(HostSetup.DEFAULT)
                    .variables(
                            Map.of(
                                    "CUDA_HOME",
                                    "/site",
                                    "LD_LIBRARY_PATH",
                                    "/site/lib",
                                    "PATH",
                                    "/usr/bin:/bin:/site/bin"))
                    .build();

    @TempDir Path directory;

    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Agent agent;

    @BeforeEach
    void makeImageAndStartAgent() throws Exception {
        Engine engine = Engine.find("");
        assumeTrue(engine.works(), engine.missing());
        assumeTrue(Files.exists(BUSYBOX), "there is no busybox; apt-get install busybox-static");
        Path programs = Files.createDirectories(directory.resolve("images/small/bin"));
        Files.copy(BUSYBOX, programs.resolve("busybox"));
        for (String name :
                List.of(
                        "sh", "cat", "env", "head", "ls", "mkdir", "mkfifo", "mv", "rm", "sleep",
                        "tail", "wc")) {
            Files.createSymbolicLink(programs.resolve(name), Path.of("busybox"));
        }
        Files.writeString(directory.resolve("images/small/which"), "the small image\n");
        startAgent();
        controller.awaitRegistration(1);
    }

    private void startAgent() {
        agent =
                Agent.start(
                        AgentConfig.of("node-1", directory.resolve("agent"))
                                .withVirtualGpus(4)
                                .withHost(SITE)
                                .withConfinement(
                                        Confinement.withImages(directory.resolve("images"))),
                        channel);
    }

    @AfterEach
    void stopAgent() {
        if (agent != null) {
            agent.closeAndStopWorkers(100);
        }
        channel.shutdownNow();
        controller.close();
    }

    private static JobSpec inside(String text) {
        JobSpec job = AgentProcessTest.script(text);
        return job.withLaunch(job.launch().withImage("small"));
    }

    @Test
    void seesItsImageAndWhatTheWorkerNeedsOfTheNode() throws IOException {
        controller.start(
                1,
                1,
                0,
                inside(
                                """
                                cat /which; echo $STOKER_RANK of $STOKER_WORLD_SIZE
                                echo mine > /which && cat /which
                                echo saved > $STOKER_CHECKPOINT_DIR/step && echo result > $STOKER_OUTPUT_DIR/all
                                echo here > file && ls
                                stoker-notify checkpoint --step 3 --path /p
                                (echo no > $STOKER_NOTICE_FILE) 2>/dev/null || echo the agent keeps its files
                                ls /home /root 2>/dev/null || exit 7
                                """)
                        .withOutput(new OutputRules("../tmp/all.out", false)));

        WorkerExited exited = controller.awaitExited(1, 1, 0);

        assertThat(controller.log(1, 1, 0))
                .contains("the small image\n0 of 1\nmine\nfile\nthe agent keeps its files\n");
        assertThat(exited.getCode()).isEqualTo(7);
        Path data = directory.resolve("agent");
        assertThat(data.resolve("workers/1.1.0/tmp/all.out"))
                .content()
                .startsWith("the small image\n");
        assertThat(data.resolve("checkpoints/1/step")).hasContent("saved");
        assertThat(data.resolve("outputs/1/all")).hasContent("result");
        assertThat(data.resolve("workers/1.1.0/notify"))
                .hasContent("checkpoint --step 3 --path /p");
        assertThat(directory.resolve("images/small/which")).hasContent("the small image");
        try (Stream<Path> files = Files.list(directory.resolve("images/small"))) {
            assertThat(files).hasSize(2);
        }
    }

    @Test
    void theDirectoryOfTheSubmissionWinsOverTheImagesOfThatName() throws IOException {
        Path own = Files.createDirectory(directory.toRealPath().resolve("project"));
        Files.createDirectories(Path.of(directory + "/images/small" + own));
        Files.writeString(own.resolve("code"), "mine\n");
        Files.writeString(directory.resolve("images/small/bin/code"), "the image's\n");
        var submitted = new TreeMap<>(Map.of(JobFiles.RELATIVE_WORKDIR, "."));
        JobSpec job = inside("cat code; echo made > model");

        controller.start(1, 1, 0, job.withWorkingDirectory(own.toString()).withLabels(submitted));
        controller.start(2, 2, 0, job.withWorkingDirectory("/bin"));
        controller.start(
                3, 3, 0, inside("cat which").withWorkingDirectory("/").withLabels(submitted));
        controller.awaitExited(1, 1, 0);
        controller.awaitExited(2, 2, 0);
        controller.awaitExited(3, 3, 0);

        assertThat(controller.log(1, 1, 0)).isEqualTo("mine\n");
        assertThat(own.resolve("model")).hasContent("made");
        assertThat(controller.log(2, 2, 0)).isEqualTo("the image's\n");
        assertThat(controller.log(3, 3, 0)).isEqualTo("the small image\n");
    }

    @Test
    void hasTheVariablesOfItsImageAndOfTheSite() throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("images/small/etc")).resolve("environment"),
                "A=image\nCUDA_HOME=/image\nLD_LIBRARY_PATH=/image/lib\nPATH=/bin\n");
        controller.start(1, 1, 0, inside("echo $A $CUDA_HOME $LD_LIBRARY_PATH ${PATH#*:}"));

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();
        assertThat(controller.log(1, 1, 0))
                .isEqualTo("image /site /image/lib:/site/lib /bin:/usr/bin:/bin:/site/bin\n");
    }

    @Test
    void outputAndErrorsReachTheLogInTheirOrder() {
        String text = "n=0; while [ $n -lt 500 ]; do echo out; echo err >&2; n=$((n + 1)); done";
        controller.start(1, 1, 0, inside(text));

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();
        assertThat(controller.log(1, 1, 0)).isEqualTo("out\nerr\n".repeat(500));
    }

    @Test
    void isAskedToSaveAndToldToStopAsOutside() {
        JobSpec job =
                inside(
                                """
                                trap 'echo saving' USR1
                                trap 'echo ending; exit 0' TERM
                                echo ready; while true; do sleep 0.05; done
                                """)
                        .withStop(new io.stoker.model.StopRules("USR1", 20_000));
        controller.start(1, 1, 0, job);
        controller.awaitRunning(1, "ready");

        controller.stop(1, 1, 0, Cause.PREEMPTED, 2_000);
        WorkerExited exited = controller.awaitExited(1, 1, 0);

        assertThat(exited.getCause()).isEqualTo("PREEMPTED");
        assertThat(controller.log(1, 1, 0)).containsSubsequence("ready", "saving", "ending");
    }

    @Test
    void aLaterContainerFindsTheDownloadsOfAnEarlierOne() {
        controller.start(1, 1, 0, inside("mkdir $PIP_CACHE_DIR; echo wheel >$PIP_CACHE_DIR/a"));
        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();

        controller.start(2, 1, 0, inside("cat $PIP_CACHE_DIR/a; false; echo on"));

        assertThat(controller.awaitExited(2, 1, 0).getCode()).isOne();
        assertThat(controller.log(2, 1, 0).lines()).containsExactly("wheel");
    }

    @Test
    void startsEachRankInIt() {
        JobSpec job =
                inside("echo rank $RANK; cat /which")
                        .withLaunch(new LaunchRules(LaunchRules.Launcher.RANKS, 2, "small"));
        controller.start(1, 1, 0, job);

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();

        assertThat(controller.log(1, 1, 0).lines())
                .containsExactlyInAnyOrder(
                        "rank 0", "rank 1", "the small image", "the small image");
    }

    @Test
    void logsNoWarningOfTheEngineWhenProcessesOutliveTheProgram() {
        String forks = "i=0; while [ $((i += 1)) -lt 100 ]; do sleep %s & done";
        controller.start(1, 1, 0, inside(forks.formatted(SECONDS) + "; echo started"));

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();

        assertThat(controller.log(1, 1, 0).lines()).containsExactly("started");
        assertThat(sleepers()).isZero();
    }

    @Test
    void outlivesItsAgentAndLeavesNothingWhenItIsKilled() {
        controller.start(
                1, 1, 0, inside("trap '' TERM; sleep %1$s & wait; sleep %1$s".formatted(SECONDS)));
        TestWaits.await().untilAsserted(() -> assertThat(sleepers()).isPositive());
        agent.close();
        assertThat(sleepers()).isPositive();

        startAgent();
        controller.awaitRegistration(2);
        assertThat(agent.running()).hasSize(1);
        controller.stop(1, 1, 0, Cause.CANCELLED, 50);

        WorkerExited exited = controller.awaitExited(1, 1, 0);
        assertThat(exited.getCode())
                .as(exited.getMessage() + controller.log(1, 1, 0))
                .isEqualTo(137);
        TestWaits.await().untilAsserted(() -> assertThat(sleepers()).isZero());
        TestWaits.await().untilAsserted(() -> assertThat(groups()).isEmpty());
    }

    @Test
    void isHeldToTheMemoryOfItsWorker() {
        assumeTrue(agent.isolation().memory(), agent.isolation().note());
        controller.start(
                1,
                1,
                0,
                inside("tail /dev/zero").withWorker(new WorkerRequest(GpuRequest.NONE, 0, 64)));

        WorkerExited exited = controller.awaitExited(1, 1, 0);

        assertThat(exited.getCause())
                .as(exited.getMessage() + controller.log(1, 1, 0))
                .isEqualTo("OUT_OF_MEMORY");
    }

    @Test
    void aKillForMemoryIsNamedAlsoWhenTheContainerEndsWithZero() {
        assumeTrue(agent.isolation().memory(), agent.isolation().note());
        var limit = new WorkerRequest(GpuRequest.NONE, 0, 64);
        controller.start(1, 1, 0, inside("tail /dev/zero | cat").withWorker(limit));
        // The page cache fills the limit too, and nothing is killed for it.
        controller.start(2, 1, 0, inside("head -c 100000000 /dev/zero >file").withWorker(limit));

        assertThat(controller.awaitExited(1, 1, 0).getMemoryKill()).isTrue();
        assertThat(controller.log(1, 1, 0)).contains("memory limit of 64 MiB");
        assertThat(controller.awaitExited(2, 1, 0).getMemoryKill()).isFalse();
    }

    @Test
    void saysWhereItLookedForAnImage() {
        JobSpec job = AgentProcessTest.script("true");
        controller.start(1, 1, 0, job.withLaunch(job.launch().withImage("large")));
        controller.start(2, 1, 0, job.withLaunch(job.launch().withImage("/no/such/folder")));

        assertThat(controller.awaitExited(1, 1, 0).getMessage())
                .contains("no 'large' in " + directory.resolve("images"));
        assertThat(controller.awaitExited(2, 1, 0).getMessage())
                .contains("no folder '/no/such/folder'");
    }

    private static long sleepers() {
        return ProcessHandle.allProcesses()
                .filter(one ->
                        one.info()
                                .arguments()
                                .filter(words -> List.of(words).contains(SECONDS))
                                .isPresent())
                .count();
    }

    /// Control groups that this worker's container still has, in any tree.
    private List<Path> groups() {
        String name = "-1.1.0";
        try (Stream<Path> all = Files.walk(Path.of("/sys/fs/cgroup"), 4)) {
            return all.filter(one -> one.getFileName().toString().startsWith("stoker-"))
                    .filter(one -> one.getFileName().toString().endsWith(name))
                    .toList();
        } catch (IOException | java.io.UncheckedIOException changing) {
            return List.of(Path.of(name));
        }
    }
}
