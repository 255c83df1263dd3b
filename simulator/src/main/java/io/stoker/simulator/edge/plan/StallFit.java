package io.stoker.simulator.edge.plan;

import io.stoker.simulator.edge.experiment.ExperimentException;
import io.stoker.simulator.edge.experiment.ProgressListener;
import io.stoker.simulator.edge.experiment.Result;
import io.stoker.simulator.edge.experiment.Simulation;
import java.util.List;
import java.util.Map;

/// Chooses from which length on stalls are replayed, by the first half of a trace.
public final class StallFit {
    private static final List<String> LENGTHS = List.of("off", "4h", "1h", "15m", "5m");

    private StallFit() {}

    /// {@return the setting with which the waits of the first half come closest to the recorded
    /// ones}
    public static Map<String, String> of(PlanSource source, ProgressListener listener) {
        Map<String, String> best = Map.of();
        double least = Double.POSITIVE_INFINITY;
        for (String length : LENGTHS) {
            Map<String, String> setting = Map.of("workload.stalls", length);
            Result result = Simulation.measure(source.with(setting).load(), listener);
            if (result.interrupted()) {
                break;
            }
            double distance =
                    result.backTest()
                            .flatMap(test -> test.byHalf().stream().findFirst())
                            .orElseThrow(() ->
                                    new ExperimentException(
                                            "--fit-stalls: expected a trace with the recorded waits of at least 20 jobs"))
                            .distance();
            if (distance < least) {
                least = distance;
                best = setting;
            }
        }
        return best;
    }
}
