package io.stoker.cli.verb.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.job.JobStatus;
import io.stoker.cli.output.Cells;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CheckpointTextTest {

    @Test
    void progressNamesTheEndThatForecastsUse() {
        String end = "2001-01-09T06:32:15Z";

        assertThat(progress(end))
                .isEqualTo("step 3 of 9; last step expected at " + Cells.time(end));
        assertThat(progress(null)).isEqualTo("step 3 of 9");
    }

    private static String progress(String end) {
        return CheckpointText.progress(
                new JobStatus.Progress(0, null, 3L, 9L, Map.of(), null, end));
    }
}
