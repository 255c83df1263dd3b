package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.stoker.model.Cause;
import io.stoker.model.FailureRules;
import io.stoker.model.JobSpec;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.WorkerExited;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real worker that hangs: its node tells of it, and asks where it stands before it is stopped.
class HungWorkerTest {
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

    /// The launcher handles the signal, as `torchrun` does, and must not hear it. The worker
    /// blocks, because the CPU time of a polling loop counts as a sign of life.
    @Test
    void isToldOfAndSaysWhereItStands() {
        String script =
                """
                trap 'echo launcher $((1+1))' ABRT
                RANK=7 sh -c 'trap "echo line $((40+2))" ABRT; echo up; while :; do sleep 600 & wait; done' &
                wait
                """;
        JobSpec spec =
                AgentProcessTest.script(script)
                        .withFailures(new FailureRules(List.of(), 0, 0, true, true, 5_000, 0));
        controller.start(1, 1, 0, spec);

        FromAgent beat = controller.await("silence", m -> m.getHeartbeat().getSilentCount() > 0);
        controller.stop(1, 1, 0, Cause.HANG, 5_000);
        WorkerExited exit = controller.awaitExited(1, 1, 0);

        assertThat(beat.getHeartbeat().getSilent(0).getSilentMillis())
                .isGreaterThanOrEqualTo(2_500L);
        assertThat(exit.getCause()).isEqualTo("HANG");
        assertThat(controller.log(1, 1, 0))
                .contains("it hangs and is stopped")
                .contains("line 42")
                .doesNotContain("launcher 2");
    }
}
