package io.stoker.server.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.view.WorkerUse.Look;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a job used, from what its nodes measured now and then.
class UseHistoryTest {
    private static final UseCurve.Gpu IDLE_GPU = new UseCurve.Gpu(0, 100f / (1 << 20));

    private final UseHistory history = new UseHistory();

    private void look(long at, long cpuMillis, long memoryBytes, double gpuRatio) {
        history.hear(new Look(at, 7, 3, 0, cpuMillis, memoryBytes, true, gpuRatio, 100), List.of());
    }

    @Test
    void weighsGpusByTimeAndKeepsTheMostMemory() {
        look(1_000, 10, 50, 1.0);
        look(2_000, 500, 90, 1.0);
        look(5_000, 800, 60, 0.2);
        // Its last look, at its end, knows no memory.
        look(6_000, 900, 0, 0.0);

        WorkerUse use = history.of(7).getFirst();

        assertThat(use.cpuMillis()).isEqualTo(900);
        assertThat(use.memoryPeakBytes()).isEqualTo(90);
        assertThat(use.gpuMillis()).isEqualTo(5_000);
        assertThat(use.gpuBusyMillis()).isEqualTo(1_600);
        assertThat(history.of(8)).isEmpty();
    }

    @Test
    void curveSumsOnlyTheRunningWorkersOfTheAttempt() {
        history.hear(new Look(0, 7, 2, 0, 0, 64 << 20, false, 0, 0), List.of());
        for (int at = 0; at <= 6_000; at += 2_000) {
            look(at, at, 1 << 20, 0);
            history.hear(
                    new Look(at, 7, 3, 1, at / 2, at < 4_000 ? 2 << 20 : 0, false, 0, 0),
                    List.of());
        }
        assertThat(history.curve(7))
                .endsWith(
                        new UseCurve.Point(4_000, 1.5f, 3, IDLE_GPU),
                        new UseCurve.Point(6_000, 1, 1, IDLE_GPU));
    }

    @Test
    void longCurveKeepsItsStartAndItsMemoryPeak() {
        for (int i = 0; i < 10_000; i++) {
            look(i * 2_000L, i * 1_000L, (i == 4_321 ? 9 : 1) << 20, 0);
        }
        assertThat(history.curve(7))
                .hasSizeBetween(UseCurve.MAX_POINTS / 2, UseCurve.MAX_POINTS)
                .startsWith(new UseCurve.Point(2_000, 0.5f, 1, IDLE_GPU))
                .anyMatch(point -> point.memoryMib() == 9);
    }

    @Test
    void theGpuCurveHasTheMeanOfMeasuredWorkersAndTheFullestGpu() {
        var measured = new UseHistory();
        for (long at = 0; at < 1_000_000; at += 2_000) {
            for (int rank = 0; rank < 3; rank++) {
                measured.hear(
                        new WorkerUse.Look(
                                at,
                                1,
                                1,
                                rank,
                                at,
                                1 << 20,
                                rank > 0,
                                rank * 0.5,
                                (long) rank << 30),
                        List.of());
            }
        }

        assertThat(measured.curve(1))
                .extracting(UseCurve.Point::gpu)
                .containsOnly(new UseCurve.Gpu(0.75f, 2_048));
    }
}
