package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader gives freed GPUs to the next job at once, also while their agent is shutting down.
class AgentShutdownTest {
    @TempDir Path directory;

    private final FakeController controller = new FakeController(60_000, 100);
    private final ManagedChannel channel = controller.channel();
    private Agent agent;

    @BeforeEach
    void startAgent() {
        agent = Agent.start(AgentConfig.of("node-1", directory).withVirtualGpus(1), channel);
        controller.awaitRegistration(1);
    }

    @AfterEach
    void stopAgent() {
        agent.closeAndStopWorkers(0);
        channel.shutdownNow();
        controller.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startsNoWorkerWhileItStopsTheOthers(boolean machineStops) throws Exception {
        String script =
                """
                trap 'echo stopping; until [ -e go ]; do sleep 0.05; done; exit 0' TERM
                echo ready
                while :; do sleep 0.05; done
                """;
        controller.start(1, 1, 0, AgentProcessTest.script(script));
        controller.awaitRunning(1, "ready");
        Runnable shutdown =
                machineStops
                        ? () -> agent.prepareStop(true)
                        : () -> agent.closeAndStopWorkers(20_000);
        Thread stopping = Thread.ofPlatform().start(shutdown);
        controller.awaitRunning(1, "stopping");

        controller.start(2, 1, 0, AgentProcessTest.script("sleep 30"));
        // The answer shows that the agent has received the start order.
        controller.log(1, 1, 0);
        Files.createFile(directory.resolve("workers/1.1.0/work/go"));
        stopping.join();

        assertThat(agent.running()).isEmpty();
        assertThat(directory.resolve("workers/2.1.0")).doesNotExist();
    }
}
