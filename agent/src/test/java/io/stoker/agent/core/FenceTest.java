package io.stoker.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FenceTest {
    @ParameterizedTest
    @CsvSource({"own, false, false", "own, true, true", "other, false, true"})
    void anOlderTermStopsWorkersOnlyForAnotherClusterOrTimeline(
            String cluster, boolean newTimeline, boolean counts) {
        var order = new AgentInput.StopStrays(cluster, List.of(SteppedAgent.WORKER), newTimeline);

        assertThat(new Fence("own", 3).lets(new AgentInput.Heard(2, order))).isEqualTo(counts);
    }
}
