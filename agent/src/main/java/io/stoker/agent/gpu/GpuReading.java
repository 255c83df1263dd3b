package io.stoker.agent.gpu;

/// What one GPU measures now. A value that the driver does not give is `NaN` or [#UNKNOWN].
///
/// @param index its place in the node
/// @param available false for a virtual GPU and one that the driver does not list: then the other
///   fields mean nothing
/// @param utilizationRatio share of the last moments in which a kernel ran, 0 to 1
/// @param memoryUsedBytes memory in use
/// @param temperatureCelsius temperature of the chip
/// @param powerWatts power drawn
/// @param energyMillijoules energy since the driver was loaded
/// @param xid last Xid the driver reported since the agent started, 0 for none
/// @param eccUncorrected uncorrectable memory errors since the driver was loaded
public record GpuReading(
        int index,
        boolean available,
        double utilizationRatio,
        long memoryUsedBytes,
        double temperatureCelsius,
        double powerWatts,
        long energyMillijoules,
        long xid,
        long eccUncorrected) {

    /// A count that the driver does not give.
    public static final long UNKNOWN = -1;

    /// {@return a GPU that measures nothing}
    public static GpuReading absent(int index) {
        return new GpuReading(
                index, false, Double.NaN, UNKNOWN, Double.NaN, Double.NaN, UNKNOWN, 0, UNKNOWN);
    }
}
