package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.OutputRules;
import io.stoker.protocol.net.FreePorts;
import io.stoker.spec.sbatch.OptionVariables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a worker prints goes into its log, and into a file that its job names.
class OutputFileTest {
    @TempDir private Path directory;
    private final FakeController controller = new FakeController(60_000, 100);
    private ManagedChannel channel;
    private Agent agent;

    @BeforeEach
    void startAgent() throws IOException {
        channel = controller.channel();
        Path data = Files.createDirectory(directory.resolve("data"));
        agent = Agent.start(AgentConfig.of("localhost", data).withVirtualGpus(2), channel);
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stopAgent() {
        agent.closeAndStopWorkers(100);
        channel.shutdownNow();
        controller.close();
    }

    private int run(long job, String script, OutputRules output) {
        JobSpec spec =
                AgentProcessTest.script(script)
                        .withWorkingDirectory(directory.toString())
                        .withOutput(output);
        controller.start(
                FakeController.order(job, 1, 0, spec, List.of("localhost"), 1, FreePorts.next())
                        .build());
        return controller.awaitExited(job, 1, 0).getCode();
    }

    @Test
    void bothGetAllOfIt() throws IOException {
        String script =
                "echo one; echo two >&2; trap 'echo last; exit 4' TERM; kill -TERM 0; sleep 9";

        int code = run(7, script, new OutputRules("logs/a-%4j.out", false));

        assertThat(code).isEqualTo(4);
        assertThat(directory.resolve("logs/a-0007.out"))
                .content()
                .startsWith("one\ntwo\n")
                .contains("last\n");
        assertThat(controller.log(7, 1, 0))
                .isEqualTo(Files.readString(directory.resolve("logs/a-0007.out")));
    }

    /// Small images have no more than busybox.
    @Test
    @Tag("system")
    void getsAllOfItWithTheToolsOfASmallImage() throws IOException {
        Path busybox = Path.of("/usr/bin/busybox");
        assumeTrue(Files.exists(busybox), "there is no busybox; apt-get install busybox-static");
        Path tools = Files.createDirectory(directory.resolve("tools"));
        for (String name : List.of("head", "mkdir", "sleep", "tail", "wc")) {
            Files.createSymbolicLink(tools.resolve(name), busybox);
        }
        JobSpec spec =
                AgentProcessTest.script("echo one; sleep 0.5; echo two")
                        .withEnvironment(new TreeMap<>(Map.of("PATH", tools.toString())))
                        .withWorkingDirectory(directory.toString())
                        .withOutput(new OutputRules("small.out", false));
        controller.start(
                FakeController.order(7, 1, 0, spec, List.of("localhost"), 1, FreePorts.next())
                        .build());
        controller.awaitExited(7, 1, 0);

        assertThat(directory.resolve("small.out")).hasContent("one\ntwo\n");
    }

    @Test
    void aFileIsBegunAnewUnlessItShallGoOn() throws IOException {
        Path file = Files.writeString(directory.resolve("all.out"), "old\n");

        run(1, "echo more", new OutputRules("all.out", true));
        assertThat(file).hasContent("old\nmore\n");

        run(2, "echo new", new OutputRules("all.out", false));
        assertThat(file).hasContent("new\n");
    }

    @Test
    void aFileThatCannotBeMadeFailsTheJobBeforeItsProgramRuns() throws IOException {
        Files.createFile(directory.resolve("logs"));

        assertThat(run(1, "echo there", new OutputRules("logs/x", false))).isEqualTo(73);
        assertThat(controller.awaitExited(1, 1, 0).getCause()).isEqualTo("USER_ERROR");
        assertThat(controller.log(1, 1, 0))
                .contains("output: 'logs/x' cannot be written")
                .doesNotContain("there");
    }

    @ParameterizedTest
    @CsvSource({"/dev/full, /dev/full", "/dev/full, errors", "out, /dev/full"})
    void anIncompleteFileFailsTheJob(String output, String errors) {
        JobSpec spec =
                AgentProcessTest.script("echo one; echo two >&2")
                        .withEnvironment(new TreeMap<>(Map.of(OptionVariables.ERROR_FILE, errors)))
                        .withWorkingDirectory(directory.toString())
                        .withOutput(new OutputRules(output, false));
        controller.start(1, 1, 0, spec);

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(74);
        assertThat(controller.log(1, 1, 0)).contains("one\n", "two\n", "'/dev/full' is incomplete");
    }

    @Test
    void aFolderThatTheJobBreaksIsNotTheNodesFault() {
        run(1, "rm -r logs; touch logs", new OutputRules("logs/x", false));

        assertThat(controller.awaitExited(1, 1, 0).getCause()).isEqualTo("USER_ERROR");
    }

    @Test
    void theFileGetsWhatIsPrintedInTheGracePeriodAfterTheProgramHasEnded() {
        String script =
                """
                sh -c 'trap "sleep 1; echo saved; exit" TERM; echo ready; while :; do sleep 0.1; done' 2>/dev/null &
                wait\
                """;
        Path file = directory.resolve("out");
        controller.start(
                1,
                1,
                0,
                AgentProcessTest.script(script)
                        .withOutput(new OutputRules(file.toString(), false)));
        TestWaits.await().until(() -> controller.log(1, 1, 0).contains("ready"));

        controller.stop(1, 1, 0, Cause.PREEMPTED, 20_000);
        controller.awaitExited(1, 1, 0);

        assertThat(file).content().containsOnlyOnce("ready").containsOnlyOnce("saved");
    }
}
