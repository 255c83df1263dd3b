package io.stoker.simulator.physics;

import io.stoker.model.Cause;

/// Measures an attempt that replaces workers, since events do not show its stalls.
public interface WorkMeter {

    /// Areas are thousandths of GPUs times milliseconds. The rest of the attempt's running time
    /// went into waits, stalls and joins.
    ///
    /// @param savedMillis the part of the job's stated run time that outlasts the attempt
    /// @param unsavedArea work that the next attempt repeats
    record Reading(
            long savedMillis,
            long usefulArea,
            long unsavedArea,
            long restartArea,
            long savingArea,
            long slowedArea) {}

    /// {@return the attempt's totals if it ends at this time and for this cause}
    Reading read(long at, Cause cause);

    /// {@return for how long the whole gang has stood still because a member failed or left}
    default long stoppedMillis(long at) {
        return 0;
    }
}
