package io.stoker.server.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.view.WorkerUse.Look;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a job used, from what its nodes measured now and then.
class UseHistoryTest {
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
}
