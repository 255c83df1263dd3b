package io.stoker.server.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.job.JobProfile;
import io.stoker.server.view.JobProgress;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StepPhasesTest {
    private static JobProgress.Worker rank(double data, double compute, double communication) {
        return new JobProgress.Worker(
                1,
                0,
                0,
                0,
                new TreeMap<>(
                        Map.of(
                                "data_seconds",
                                data,
                                "compute_seconds",
                                compute,
                                "communication_seconds",
                                communication)),
                0);
    }

    @Test
    void waitingForASlowRankIsNotCommunication() {
        var step =
                new StepPhases(
                        new TreeMap<>(
                                Map.of(
                                        0,
                                        rank(0.25, 1, 2.5),
                                        1,
                                        rank(2.25, 1, 0.5),
                                        2,
                                        rank(0.25, 1, 2.5))));
        assertThat(step.criticalPath())
                .containsExactly(
                        new JobProfile.PathPart("data", 1, 2.25),
                        new JobProfile.PathPart("compute", 1, 1),
                        new JobProfile.PathPart("communication", 1, 0.5));
    }

    @Test
    void stepSecondsAloneCountAsCompute() {
        var worker =
                new JobProgress.Worker(1, 0, 0, 0, new TreeMap<>(Map.of("step_seconds", 2.0)), 0);
        assertThat(new StepPhases(new TreeMap<>(Map.of(0, worker))).criticalPath())
                .containsExactly(new JobProfile.PathPart("compute", 0, 2));
    }

    @Test
    void impossibleTimesAreIgnored() {
        assertThat(
                        new StepPhases(
                                        new TreeMap<>(
                                                Map.of(
                                                        0,
                                                        rank(
                                                                -1,
                                                                Double.NaN,
                                                                Double.POSITIVE_INFINITY))))
                                .criticalPath())
                .isEmpty();
    }
}
