package io.stoker.agent.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.protocol.proto.StepStart;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StepVariablesTest {
    private static final Map<String, String> WORKER =
            Map.of("MASTER_ADDR", "10.0.0.1", "MASTER_PORT", "20001");

    private static Map<String, String> ofOneTask(boolean startsRanks) {
        var part =
                StepStart.newBuilder()
                        .addTasks(0)
                        .setStartsRanks(startsRanks)
                        .addEnvironment("SLURM_STEP_NUM_TASKS=1");
        WORKER.forEach((name, value) -> part.addEnvironment(name + "=" + value));
        return StepVariables.onWorker(part.build(), WORKER, Optional.empty(), "/tools");
    }

    @Test
    void aLoneTaskGetsNoRendezvousAddress() {
        assertThat(ofOneTask(false)).doesNotContainKeys("MASTER_ADDR", "MASTER_PORT");
    }

    /// In a job of two nodes, `mpirun` starts its only daemon as a step of one task.
    @Test
    void aLoneDaemonOfMpirunKeepsTheAddressForItsRanks() {
        assertThat(ofOneTask(true)).containsAllEntriesOf(WORKER);
    }
}
