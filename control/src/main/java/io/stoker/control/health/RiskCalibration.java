package io.stoker.control.health;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares past forecasts with what followed, and scales new ones by the ratio of failures to
/// forecast failures for their kind of evidence.
final class RiskCalibration {
    /// How often the forecasts of all nodes are sampled.
    static final long ROUND_MILLIS = RiskModel.HORIZON_MILLIS / 8;

    /// A failure is seen by eight rounds, so the model's own weights count like two failures.
    private static final double PRIOR = 16;

    /// Old rounds lose half their weight in 90 days, as failure rates drift.
    private static final double DECAY =
            StrictMath.pow(0.5, ROUND_MILLIS / (90.0 * RiskModel.DAY_MILLIS));

    private final Map<String, Tally> tallies = new TreeMap<>();
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();

    private static final class Tally {
        double modelled;
        double observed;
        long forecasts;
        long failures;
        double riskSum;
    }

    /// The forecasts of one moment, by node id.
    private record Round(
            long at,
            @Nullable Tally[] tallies,
            double[] modelled,
            double[] risks,
            boolean[] failed) {}

    /// {@return the calibrated chance of a failure}
    double risk(String basis, double expected) {
        Tally tally = tallies.get(basis);
        double factor = tally == null ? 1 : (PRIOR + tally.observed) / (PRIOR + tally.modelled);
        return RiskModel.chance(expected * factor);
    }

    /// Begins a round for nodes with ids below `nodes`.
    void begin(long now, int nodes) {
        rounds.add(
                new Round(
                        now,
                        new Tally[nodes],
                        new double[nodes],
                        new double[nodes],
                        new boolean[nodes]));
    }

    /// Adds a node's forecast to the newest round.
    void forecast(int nodeId, String basis, double expected, double risk) {
        Round round = rounds.getLast();
        round.tallies()[nodeId] = tallies.computeIfAbsent(basis, _ -> new Tally());
        round.modelled()[nodeId] = expected;
        round.risks()[nodeId] = risk;
    }

    void failed(long at, int nodeId) {
        for (Round round : rounds) {
            if (nodeId < round.failed().length && at - round.at() <= RiskModel.HORIZON_MILLIS) {
                round.failed()[nodeId] = true;
            }
        }
    }

    /// Learns from the rounds whose 48 hours are over.
    void settle(long now) {
        while (!rounds.isEmpty() && now - rounds.getFirst().at() >= RiskModel.HORIZON_MILLIS) {
            Round round = rounds.removeFirst();
            for (Tally tally : tallies.values()) {
                tally.modelled *= DECAY;
                tally.observed *= DECAY;
            }
            for (int node = 0; node < round.failed().length; node++) {
                Tally tally = round.tallies()[node];
                if (tally != null) {
                    int failed = round.failed()[node] ? 1 : 0;
                    tally.modelled += RiskModel.chance(round.modelled()[node]);
                    tally.observed += failed;
                    tally.forecasts++;
                    tally.failures += failed;
                    tally.riskSum += round.risks()[node];
                }
            }
        }
    }

    List<HealthStatus.Outcomes> outcomes() {
        return tallies.entrySet().stream()
                .filter(one -> one.getValue().forecasts > 0)
                .map(one ->
                        new HealthStatus.Outcomes(
                                one.getKey(),
                                one.getValue().forecasts,
                                one.getValue().riskSum,
                                one.getValue().failures))
                .toList();
    }
}
