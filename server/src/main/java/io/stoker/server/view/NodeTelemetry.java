package io.stoker.server.view;

import io.stoker.model.edge.EarlyDeletions;
import io.stoker.server.view.Views.GpuReading;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The newest readings of one node's GPUs, overwritten in place. Objects that live from one
/// heartbeat to the next outlast a young collection, so on a large cluster they would fill the old
/// generation, whose collection stops the controller. Safe on any thread.
final class NodeTelemetry {

    private static final int FIELDS = 10;

    volatile Views.Stall stall = Views.Stall.NONE;
    volatile long heardAt;

    private long[] values = new long[0];
    private long diskFreeBytes;
    private long diskTotalBytes;
    private Map<String, Long> deletedEarlyAt = Map.of();

    synchronized void disk(long freeBytes, long totalBytes, Map<String, Long> deletedAt) {
        diskFreeBytes = Math.clamp(freeBytes, 0, totalBytes);
        diskTotalBytes = totalBytes;
        // An agent that has just started reports none.
        if (!deletedAt.isEmpty() && !deletedAt.equals(deletedEarlyAt)) {
            deletedEarlyAt =
                    Stream.of(EarlyDeletions.Subject.values())
                            .map(EarlyDeletions.Subject::label)
                            .filter(deletedAt::containsKey)
                            .collect(
                                    Collectors.toUnmodifiableMap(
                                            kind -> kind,
                                            kind -> deletedAt.getOrDefault(kind, 0L)));
        }
    }

    synchronized Optional<Views.Disk> disk() {
        return diskTotalBytes == 0
                ? Optional.empty()
                : Optional.of(new Views.Disk(diskFreeBytes, diskTotalBytes, deletedEarlyAt));
    }

    synchronized void set(List<GpuReading> readings) {
        if (values.length != FIELDS * readings.size()) {
            values = new long[FIELDS * readings.size()];
        }
        int at = 0;
        for (GpuReading gpu : readings) {
            values[at++] = gpu.index();
            values[at++] = gpu.available() ? 1 : 0;
            values[at++] = gpu.simulated() ? 1 : 0;
            values[at++] = Double.doubleToRawLongBits(gpu.utilizationRatio());
            values[at++] = gpu.memoryUsedBytes();
            values[at++] = Double.doubleToRawLongBits(gpu.temperatureCelsius());
            values[at++] = Double.doubleToRawLongBits(gpu.powerWatts());
            values[at++] = gpu.energyMillijoules();
            values[at++] = gpu.xid();
            values[at++] = gpu.eccUncorrected();
        }
    }

    synchronized List<GpuReading> get() {
        GpuReading[] readings = new GpuReading[values.length / FIELDS];
        int at = 0;
        for (int i = 0; i < readings.length; i++) {
            readings[i] =
                    new GpuReading(
                            (int) values[at++],
                            values[at++] == 1,
                            values[at++] == 1,
                            Double.longBitsToDouble(values[at++]),
                            values[at++],
                            Double.longBitsToDouble(values[at++]),
                            Double.longBitsToDouble(values[at++]),
                            values[at++],
                            values[at++],
                            values[at++]);
        }
        return List.of(readings);
    }
}
