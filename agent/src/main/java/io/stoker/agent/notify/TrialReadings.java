package io.stoker.agent.notify;

import io.stoker.model.search.Rung;
import io.stoker.model.search.TrialReport;
import java.util.OptionalDouble;

/// What a worker says about its search's metric. The node picks the values at the rungs, because a
/// heartbeat leaves most values out, and trials would then be compared at different steps.
final class TrialReadings {
    private final String metric;
    private TrialReport rungs = TrialReport.NONE;
    private OptionalDouble newest = OptionalDouble.empty();

    TrialReadings(String metric) {
        this.metric = metric;
    }

    /// @param step the worker's, for a value that names none
    /// @param of steps in all, 0 when it did not say
    void add(Said.Scalar said, long step, long of) {
        if (!said.name().equals(metric)) {
            return;
        }
        newest = OptionalDouble.of(said.value());
        int number = Rung.numberAt(said.step() < 0 ? step : said.step(), of);
        if (number > 0) {
            rungs = rungs.plus(TrialReport.of(new Rung(number, said.value())));
        }
    }

    TrialReport report(boolean withLast) {
        return withLast ? new TrialReport(rungs.rungs(), newest) : rungs;
    }
}
