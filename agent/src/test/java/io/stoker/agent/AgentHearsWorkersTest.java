package io.stoker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.stoker.protocol.proto.CheckpointOutcome;
import io.stoker.protocol.proto.CheckpointSeen;
import io.stoker.protocol.proto.FromAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real workers that say what they save, heard by one agent after the other.
class AgentHearsWorkersTest {
    @TempDir Path directory;

    private Agent agent(ManagedChannel channel) {
        return Agent.start(AgentConfig.of("node-1", directory).withVirtualGpus(1), channel);
    }

    private static CheckpointSeen step(FakeController controller, long step) {
        return controller
                .await("step " + step, m -> m.getCheckpoint().getReport().getStep() == step)
                .getCheckpoint();
    }

    @Test
    void reportsEachCheckpointOnceWhoeverListens() throws Exception {
        try (FakeController controller = new FakeController(60_000, 100)) {
            ManagedChannel channel = controller.channel();
            String script =
                    """
                    save() {
                      echo model > "$STOKER_CHECKPOINT_DIR/$1"
                      stoker-notify checkpoint --step "$1" --path "$STOKER_CHECKPOINT_DIR/$1"
                    }
                    wait_for() { while [ ! -e "%1$s/$1" ]; do sleep 0.02; done; }
                    save 1; stoker-notify progress --step 1 --of 4 --loss 0.5
                    wait_for nobody; save 2
                    wait_for second; save 3; save 4
                    """
                            .formatted(directory);
            Agent first = agent(channel);
            controller.awaitRegistration(1);
            controller.start(1, 1, 0, AgentProcessTest.script(script));
            CheckpointSeen one = step(controller, 1);
            FromAgent beat =
                    controller.await("progress", m -> m.getHeartbeat().getProgressCount() > 0);
            first.close();
            Files.createFile(directory.resolve("nobody"));
            TestWaits.await()
                    .untilAsserted(() -> assertThat(directory.resolve("checkpoints/1/2")).exists());

            Agent second = agent(channel);
            step(controller, 2);
            Files.createFile(directory.resolve("second"));
            controller.awaitExited(1, 1, 0);
            second.close();
            channel.shutdownNow();

            assertThat(one.getReport().getOutcome())
                    .isEqualTo(CheckpointOutcome.CHECKPOINT_OUTCOME_SAVED);
            assertThat(one.getReport().getBytes()).isEqualTo(6);
            assertThat(beat.getHeartbeat().getProgress(0).getStep()).isEqualTo(1);
            // A report that was not acknowledged is repeated as it was, number and all.
            List<FromAgent> reports =
                    controller.said().stream()
                            .filter(m -> m.hasCheckpoint() || m.hasExited())
                            .distinct()
                            .toList();
            assertThat(reports)
                    .as("each once, and all before the end")
                    .extracting(m -> m.getCheckpoint().getReport().getStep())
                    .containsExactly(1L, 2L, 3L, 4L, 0L);
        }
    }
}
