package io.stoker.server.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.protocol.proto.WorkerProgress;
import io.stoker.server.view.JobProgress.StepValue;
import io.stoker.server.view.JobProgress.Words;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NodeNewsTest {
    @Test
    void takesEveryValueOfAMetricAndTheNewestLast() {
        var progress = WorkerProgress.newBuilder().setJobId(7).setEpoch(1).setStep(5).setOf(9);
        progress.addScalarsBuilder().setName("loss").setStep(3).setValue(80);
        progress.addScalarsBuilder().setName("loss").setStep(5).setValue(2);

        assertThat(NodeNews.words(progress.build()))
                .containsExactly(
                        new Words(7, 1, 0, -1, 9, Map.of("loss", new StepValue(3, 80))),
                        new Words(7, 1, 0, 5, 9, Map.of("loss", new StepValue(5, 2))));
    }
}
