package io.stoker.model.health;

/// What monitoring shows of a GPU besides its telemetry. A value that is unknown is `NaN`.
///
/// @param model the driver's name for it; empty when unknown
/// @param smClockMhz clock of the streaming multiprocessors
/// @param tensorActiveRatio share of the time in which tensor cores worked, 0 to 1
public record GpuActivity(String model, double smClockMhz, double tensorActiveRatio) {

    /// Of a GPU that reports nothing.
    public static final GpuActivity UNKNOWN = new GpuActivity("", Double.NaN, Double.NaN);
}
