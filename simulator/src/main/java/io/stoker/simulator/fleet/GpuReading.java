package io.stoker.simulator.fleet;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.simulator.failure.Precursor;

/// Telemetry of one simulated GPU. A simulation made every number in it.
///
/// @param index the GPU's index on its node
/// @param utilizationRatio how busy it is, 0 to 1
/// @param memoryUsedBytes memory in use
/// @param temperatureCelsius temperature of the die
/// @param powerWatts power now
/// @param energyMillijoules energy since the node was made
/// @param faulty whether a fault of this GPU is open
@RecordBuilder
public record GpuReading(
        int index,
        double utilizationRatio,
        long memoryUsedBytes,
        double temperatureCelsius,
        double powerWatts,
        long energyMillijoules,
        boolean faulty) {

    /// {@return the same GPU while something is about to break: 5 to 15 degrees warmer}
    GpuReading showing(Precursor precursor) {
        return GpuReadingBuilder.builder(this)
                .temperatureCelsius(temperatureCelsius + 5 + 10 * precursor.progress())
                .build();
    }
}
