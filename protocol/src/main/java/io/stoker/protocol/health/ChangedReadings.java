package io.stoker.protocol.health;

import io.stoker.protocol.proto.GpuTelemetry;
import java.util.List;

/// Chooses the heartbeats that carry GPU readings: those in which one has changed, and every fifth.
/// The controller shows the last readings meanwhile.
///
/// Faults, idle GPUs and workers' energy do not depend on this, since the agent judges and adds up
/// every sample. For one thread.
public final class ChangedReadings {
    private static final int MAX_HEARTBEATS = 5;
    private static final double UTILIZATION_STEP = 0.1;
    private static final long MEMORY_STEP_BYTES = 16 << 20;
    private static final double CELSIUS_STEP = 5;
    private static final double POWER_STEP_RATIO = 0.1;

    private List<GpuTelemetry> sent = List.of();
    private int skipped;

    /// {@return what the next heartbeat carries: all of these readings, or none}
    public List<GpuTelemetry> toSend(List<GpuTelemetry> readings) {
        boolean due = ++skipped >= MAX_HEARTBEATS || readings.size() != sent.size();
        for (int i = 0; !due && i < readings.size(); i++) {
            due = differ(sent.get(i), readings.get(i));
        }
        if (!due) {
            return List.of();
        }
        sent = readings;
        skipped = 0;
        return readings;
    }

    /// Has the next heartbeat carry the readings, for a new leader.
    public void repeat() {
        sent = List.of();
    }

    private static boolean differ(GpuTelemetry was, GpuTelemetry now) {
        return stateDiffers(was, now)
                || Math.abs(was.getUtilizationRatio() - now.getUtilizationRatio())
                        > UTILIZATION_STEP
                || Math.abs(was.getMemoryUsedBytes() - now.getMemoryUsedBytes()) > MEMORY_STEP_BYTES
                || Math.abs(was.getTemperatureCelsius() - now.getTemperatureCelsius())
                        > CELSIUS_STEP
                || Math.abs(was.getPowerWatts() - now.getPowerWatts())
                        > POWER_STEP_RATIO * was.getPowerWatts();
    }

    private static boolean stateDiffers(GpuTelemetry was, GpuTelemetry now) {
        return was.getIndex() != now.getIndex()
                || was.getAvailable() != now.getAvailable()
                || was.getUnknown() != now.getUnknown()
                || was.getXid() != now.getXid()
                || was.getEccUncorrected() != now.getEccUncorrected()
                || (was.getUtilizationRatio() == 0) != (now.getUtilizationRatio() == 0)
                || was.getEnergyMillijoules() > now.getEnergyMillijoules();
    }
}
