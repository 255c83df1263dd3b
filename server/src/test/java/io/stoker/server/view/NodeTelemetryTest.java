package io.stoker.server.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.view.Views.GpuReading;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeTelemetryTest {

    @Test
    void returnsTheNewestReadingsAndLeavesEarlierAnswersAlone() {
        var first = new GpuReading(0, true, false, 0.5, 1L << 40, 61.5, 640.25, 7, 79, 2);
        var second = new GpuReading(3, false, true, Double.NaN, -1, -1, -2, Long.MAX_VALUE, 0, 1);
        var node = new NodeTelemetry();

        node.set(List.of(first, second));
        List<GpuReading> earlier = node.get();
        node.set(List.of(second, first));

        assertThat(earlier).containsExactly(first, second);
        assertThat(node.get()).containsExactly(second, first);
        node.set(List.of(first));
        assertThat(node.get()).containsExactly(first);
    }
}
