package io.stoker.model.health;

import io.soabase.recordbuilder.core.RecordBuilder;

/// What the detector reads of one GPU at one time. A value that is unknown is `NaN`, never 0.
///
/// @param uuid the GPU's UUID
/// @param celsius temperature of the chip
/// @param limitCelsius temperature at which the GPU slows down
/// @param watts power draw
/// @param memoryRatio share of the memory in use, 0 to 1
/// @param counters what only newer GPUs and drivers report
public record GpuSample(
        String uuid,
        double celsius,
        double limitCelsius,
        double watts,
        double memoryRatio,
        Counters counters) {

    /// Error counters and states of one GPU.
    ///
    /// @param correctedErrors corrected memory errors since the driver was loaded
    /// @param remappedRows memory rows that were ever replaced
    /// @param nvlinkErrors replays and recoveries on all NVLinks
    /// @param nvlinksUp NVLinks that are active
    /// @param foreignProcesses processes on the GPU that belong to no job
    /// @param throttled whether heat or the power supply slows the clocks
    @RecordBuilder
    public record Counters(
            double correctedErrors,
            double remappedRows,
            double nvlinkErrors,
            double nvlinksUp,
            int foreignProcesses,
            boolean throttled) {

        /// Of a GPU that reports none of them.
        public static final Counters UNKNOWN =
                new Counters(Double.NaN, Double.NaN, Double.NaN, Double.NaN, 0, false);
    }
}
