package io.stoker.agent.gpu;

import io.stoker.model.health.GpuActivity;
import java.util.List;
import java.util.stream.IntStream;

/// Everything that the driver said about one real GPU in one sample.
public record GpuReport(GpuReading reading, GpuStatus status, GpuActivity activity) {

    /// {@return a report for each GPU that the readings, just taken, belong to; none if virtual}
    public static List<GpuReport> of(Gpus gpus, List<GpuReading> readings) {
        List<GpuStatus> status = gpus.status();
        List<GpuActivity> activity = gpus.activity();
        return IntStream.range(0, activity.size())
                .mapToObj(i -> new GpuReport(readings.get(i), status.get(i), activity.get(i)))
                .toList();
    }
}
