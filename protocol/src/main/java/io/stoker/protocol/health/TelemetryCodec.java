package io.stoker.protocol.health;

import io.stoker.protocol.proto.GpuTelemetry;

/// Readings that the driver did not give. In memory they are `NaN` or -1; on the wire they are 0
/// and marked, because controllers of 0.1.0 take every number as measured.
public final class TelemetryCodec {

    private TelemetryCodec() {}

    /// {@return the message to send, with 0 and a mark for each unknown value}
    public static GpuTelemetry markUnknown(GpuTelemetry.Builder gpu) {
        if (!valid(gpu.getUtilizationRatio())) {
            mark(gpu.clearUtilizationRatio(), GpuTelemetry.UTILIZATION_RATIO_FIELD_NUMBER);
        }
        if (!valid((double) gpu.getMemoryUsedBytes())) {
            mark(gpu.clearMemoryUsedBytes(), GpuTelemetry.MEMORY_USED_BYTES_FIELD_NUMBER);
        }
        if (!valid(gpu.getTemperatureCelsius())) {
            mark(gpu.clearTemperatureCelsius(), GpuTelemetry.TEMPERATURE_CELSIUS_FIELD_NUMBER);
        }
        if (!valid(gpu.getPowerWatts())) {
            mark(gpu.clearPowerWatts(), GpuTelemetry.POWER_WATTS_FIELD_NUMBER);
        }
        if (!valid((double) gpu.getEnergyMillijoules())) {
            mark(gpu.clearEnergyMillijoules(), GpuTelemetry.ENERGY_MILLIJOULES_FIELD_NUMBER);
        }
        if (!valid((double) gpu.getEccUncorrected())) {
            mark(gpu.clearEccUncorrected(), GpuTelemetry.ECC_UNCORRECTED_FIELD_NUMBER);
        }
        return gpu.build();
    }

    /// {@return the message with `NaN` or -1 for each value that is marked or impossible}
    public static GpuTelemetry restoreUnknown(GpuTelemetry received) {
        if (isComplete(received)) {
            return received;
        }
        GpuTelemetry.Builder gpu = received.toBuilder();
        if (unknown(
                received, GpuTelemetry.UTILIZATION_RATIO_FIELD_NUMBER, gpu.getUtilizationRatio())) {
            gpu.setUtilizationRatio(Double.NaN);
        }
        if (unknown(
                received,
                GpuTelemetry.MEMORY_USED_BYTES_FIELD_NUMBER,
                (double) gpu.getMemoryUsedBytes())) {
            gpu.setMemoryUsedBytes(-1);
        }
        if (unknown(
                received,
                GpuTelemetry.TEMPERATURE_CELSIUS_FIELD_NUMBER,
                gpu.getTemperatureCelsius())) {
            gpu.setTemperatureCelsius(Double.NaN);
        }
        if (unknown(received, GpuTelemetry.POWER_WATTS_FIELD_NUMBER, gpu.getPowerWatts())) {
            gpu.setPowerWatts(Double.NaN);
        }
        if (unknown(
                received,
                GpuTelemetry.ENERGY_MILLIJOULES_FIELD_NUMBER,
                (double) gpu.getEnergyMillijoules())) {
            gpu.setEnergyMillijoules(-1);
        }
        if (unknown(
                received,
                GpuTelemetry.ECC_UNCORRECTED_FIELD_NUMBER,
                (double) gpu.getEccUncorrected())) {
            gpu.setEccUncorrected(-1);
        }
        return gpu.build();
    }

    private static boolean isComplete(GpuTelemetry gpu) {
        return gpu.getUnknown() == 0
                && valid(gpu.getUtilizationRatio())
                && valid(gpu.getTemperatureCelsius())
                && valid(gpu.getPowerWatts())
                && gpu.getMemoryUsedBytes() >= 0
                && gpu.getEnergyMillijoules() >= 0
                && gpu.getEccUncorrected() >= 0;
    }

    private static void mark(GpuTelemetry.Builder gpu, int field) {
        gpu.setUnknown(gpu.getUnknown() | 1 << field);
    }

    private static boolean unknown(GpuTelemetry gpu, int field, double value) {
        return (gpu.getUnknown() >> field & 1) == 1 || !valid(value);
    }

    private static boolean valid(double value) {
        return Double.isFinite(value) && value >= 0;
    }
}
