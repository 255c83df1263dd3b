package io.stoker.agent;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.stoker.agent.logs.LogSpace;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.OutputRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A worker prints into a pipe, and its shim copies that into the log.
class LogCopyTest {
    private static final String NUMBERS =
            IntStream.rangeClosed(1, 20_000).mapToObj(one -> one + "\n").collect(joining());

    @TempDir private Path directory;
    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Agent agent;
    private boolean mounted;

    private void startAgent(AgentConfig config) {
        agent = Agent.start(config, channel);
        controller.awaitRegistration(1);
    }

    private AgentConfig config() {
        return AgentConfig.of("localhost", directory.resolve("disk/agent"));
    }

    private void mount(String type) throws Exception {
        String disk = Files.createDirectory(directory.resolve("disk")).toString();
        var mount = new ProcessBuilder("mount", "-t", type, "-o", "size=48m", type, disk);
        mounted = mount.start().waitFor() == 0;
        assumeTrue(mounted, "no mounts");
    }

    @AfterEach
    void stopAgent() throws Exception {
        if (agent != null) {
            agent.closeAndStopWorkers(100);
        }
        channel.shutdownNow();
        controller.close();
        if (mounted) {
            new ProcessBuilder("umount", "-l", directory + "/disk").start().waitFor();
        }
    }

    private Path outputFile() {
        return directory.resolve("out");
    }

    private JobSpec withOutputFile(String script) {
        return AgentProcessTest.script(script)
                .withOutput(new OutputRules(outputFile().toString(), false));
    }

    private Path log() {
        return directory.resolve("disk/agent/workers/1.1.0/stdout.log");
    }

    @ParameterizedTest
    @ValueSource(strings = {"> /dev/stderr", "> /dev/stdout", "| tee /dev/stderr >/dev/null"})
    void openingItsOutputAgainLosesNothing(String target) {
        startAgent(config());
        controller.start(1, 1, 0, withOutputFile("echo a; echo b " + target + "; echo c"));

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();
        assertThat(controller.log(1, 1, 0)).isEqualTo("a\nb\nc\n");
        assertThat(outputFile()).hasContent("a\nb\nc\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "sleep 1000 &", "setsid sleep 1000 &"})
    void theEndWaitsForTheLastOutputButNotForADaemon(String daemon) throws IOException {
        startAgent(config());
        controller.start(1, 1, 0, withOutputFile(daemon + " seq 20000; printf end; exit 3"));

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(3);
        assertThat(Files.readString(log())).isEqualTo(NUMBERS + "end");
        assertThat(Files.readString(outputFile())).isEqualTo(NUMBERS + "end");
    }

    @Test
    void aDaemonThatNeverPausesDoesNotKeepTheJob() throws IOException {
        startAgent(config());
        controller.start(
                1, 1, 0, AgentProcessTest.script("while :; do echo; done & echo last; exit 3"));

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(3);
        assertThat(Files.readString(log())).contains("last\n");
    }

    @Test
    void signalsToTheWholeGroupLoseNothing() throws IOException {
        startAgent(config());
        String script =
                """
                for name in HUP INT QUIT USR1 USR2 ALRM; do trap "echo $name" $name; kill -$name 0; done
                trap 'seq 20000; exit 5' TERM
                echo ready; sleep 1000 & wait
                """;
        controller.start(1, 1, 0, AgentProcessTest.script(script));
        controller.awaitRunning(1, "ready");

        controller.stop(1, 1, 0, Cause.CANCELLED, 600_000);

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isEqualTo(5);
        assertThat(Files.readString(log()))
                .isEqualTo("HUP\nINT\nQUIT\nUSR1\nUSR2\nALRM\nready\n" + NUMBERS);
    }

    @Test
    void aFullDiskCostsOnlyTheTextThatHadNoRoom() throws Exception {
        mount("tmpfs");
        startAgent(config());
        String script =
                """
                head -c 48M /dev/zero > %1$s/disk/filler 2>/dev/null || :
                seq 200000
                rm %1$s/disk/filler
                seq 20000; echo end
                """
                        .formatted(directory);
        controller.start(1, 1, 0, AgentProcessTest.script(script));

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();
        assertThat(Files.readString(log()))
                .doesNotContain("\n50000\n")
                .endsWith("19999\n20000\nend\n");
    }

    @Test
    void aLogWithoutHolesKeepsBothEndsAndItsOutputFileAll() throws Exception {
        mount("ramfs");
        startAgent(config().withLogs(new LogSpace(1 << 20, 60_000, 0)));
        Path go = directory.resolve("go");
        String script = "seq 200000; until [ -e %s ]; do sleep 0.1; done; echo end".formatted(go);
        controller.start(1, 1, 0, withOutputFile(script));
        TestWaits.await()
                .ignoreExceptions()
                .until(() -> {
                    String text = Files.readString(log());
                    return text.length() < 1 << 20 && text.endsWith("\n200000\n");
                });
        Files.createFile(go);

        assertThat(controller.awaitExited(1, 1, 0).getCode()).isZero();
        assertThat(Files.readString(log()))
                .startsWith("1\n2\n")
                .contains("were dropped here")
                .endsWith("\n200000\nend\n");
        assertThat(Files.readAllLines(outputFile())).hasSize(200_001);
    }
}
