package io.stoker.agent.gpu;

import io.stoker.model.health.GpuSample;
import java.util.List;

/// What the driver says about the health of one GPU.
///
/// @param pci its address as the kernel log writes it; empty when unknown
/// @param problem why it cannot work now; empty when the driver knows of nothing
/// @param needsReset whether the driver asks for a reset
/// @param limitCelsius temperature at which it slows down; `NaN` when unknown
/// @param counters with no foreign process counted yet
/// @param processes ids of the processes that compute on it
/// @param fabric what is wrong with its part in the NVLink fabric; empty for nothing
public record GpuStatus(
        String pci,
        String problem,
        boolean needsReset,
        double limitCelsius,
        GpuSample.Counters counters,
        List<Long> processes,
        String fabric) {

    /// {@return a GPU of which nothing but this is known}
    public static GpuStatus of(String pci, String problem) {
        return new GpuStatus(
                pci, problem, false, Double.NaN, GpuSample.Counters.UNKNOWN, List.of(), "");
    }
}
