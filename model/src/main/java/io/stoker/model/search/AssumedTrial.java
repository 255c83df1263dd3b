package io.stoker.model.search;

import io.stoker.model.generator.Draws;

/// What a trial reports where no program runs: in a simulation and in a forecast. Each trial has a
/// random quality, and each of its values deviates a little from that.
public final class AssumedTrial {
    /// Its rungs and its end.
    public static final int REPORTS = 3;

    private static final double DEVIATION = 0.1;

    private AssumedTrial() {}

    /// {@return how long after its start it makes a report}
    ///
    /// @param number from 1 to [#REPORTS]
    public static long millisUntil(int number, long runMillis) {
        return number == REPORTS ? runMillis : Rung.firstStep(number, runMillis);
    }

    public static TrialReport report(long jobId, int number) {
        double value =
                Draws.stream(jobId, "quality").unit()
                        + DEVIATION * Draws.stream(jobId, "report " + number).unit();
        return number == REPORTS
                ? TrialReport.ofLast(value)
                : TrialReport.of(new Rung(number, value));
    }
}
