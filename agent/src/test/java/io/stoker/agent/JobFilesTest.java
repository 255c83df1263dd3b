package io.stoker.agent;

import static io.stoker.agent.AgentProcessTest.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.stoker.model.JobSpec;
import io.stoker.model.ResultRules;
import io.stoker.protocol.proto.WorkerExited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What real workers are given, and must leave.
class JobFilesTest {

    @TempDir Path directory;
    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Agent agent;

    @BeforeEach
    void startAgent() {
        agent = Agent.start(AgentConfig.of("node-1", directory), channel);
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stopAgent() {
        agent.closeAndStopWorkers(100);
        channel.shutdownNow();
        controller.close();
    }

    private WorkerExited run(long job, JobSpec spec) {
        controller.start(job, 1, 0, spec);
        return controller.awaitExited(job, 1, 0);
    }

    @Test
    void anExitSaysWhetherTheJobHasFiles() {
        assertThat(run(1, script("echo 42 > $STOKER_OUTPUT_DIR/answer")).getWroteNothing())
                .isFalse();
        assertThat(run(2, script("echo 42 > beside")).getWroteNothing()).isFalse();
        assertThat(
                        run(3, script("mkdir -p empty .cache; touch .cache/x $TMPDIR/y"))
                                .getWroteNothing())
                .isTrue();
    }

    @Test
    void exitCodeZeroWithoutWhatWasPromisedIsAFailure() {
        var promise = new ResultRules(List.of("model.pt"), 0);

        assertThat(run(1, script("true").withResults(promise)).getCause())
                .isEqualTo("MISSING_OUTPUT");
        assertThat(
                        run(2, script("echo x > $STOKER_OUTPUT_DIR/model.pt").withResults(promise))
                                .getCause())
                .isEqualTo("SUCCESS");
    }

    @Test
    void aSecretStandsInNoArgumentsAndNoMessage() throws IOException {
        String canary = UUID.randomUUID().toString();
        Files.writeString(
                Files.createDirectories(directory.resolve("secrets/ana")).resolve("hf"), canary);

        run(
                1,
                script("echo ${#TOKEN}; cat /proc/$$/cmdline /proc/$PPID/cmdline")
                        .withUser("ana")
                        .withEnvironment(new TreeMap<>(Map.of(JobSpec.SECRET + "TOKEN", "hf"))));

        assertThat(controller.log(1, 1, 0))
                .startsWith("36\n")
                .contains("stoker-worker")
                .doesNotContain(canary);
        assertThat(controller.said().toString()).doesNotContain(canary);
        assertThat(directory.resolve("agent.journal")).content().doesNotContain(canary);
    }
}
