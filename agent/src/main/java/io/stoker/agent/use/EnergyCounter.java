package io.stoker.agent.use;

import io.stoker.agent.gpu.GpuReading;

/// Follows the driver's energy counter of one GPU. The power stands in while the counter is
/// missing, stands still or was reset. Not thread-safe.
final class EnergyCounter {
    /// A counter that rises faster has been replaced, or is wrong.
    private static final double MAX_WATTS = 10_000;

    private long millijoules;
    private long movedAt;

    /// Since the counter last moved; its next step includes them.
    private double estimatedJoules;

    /// {@return the joules since the last call}
    ///
    /// @param millis the time for which the reading's power stands
    double add(long now, GpuReading reading, long millis) {
        double estimate = reading.powerWatts() > 0 ? reading.powerWatts() * millis / 1e3 : 0;
        long step = reading.energyMillijoules() - millijoules;
        if (reading.energyMillijoules() <= 0 || step == 0) {
            estimatedJoules += estimate;
            return estimate;
        }
        boolean counted = millijoules > 0 && step > 0 && step <= MAX_WATTS * (now - movedAt);
        double joules = counted ? Math.max(0, step / 1e3 - estimatedJoules) : estimate;
        estimatedJoules = counted ? Math.max(0, estimatedJoules - step / 1e3) : 0;
        millijoules = reading.energyMillijoules();
        movedAt = now;
        return joules;
    }
}
