package io.stoker.control.health;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares past forecasts with what followed, for each kind of evidence.
final class ForecastOutcomes {
    /// How often the forecasts of all nodes are sampled.
    static final long ROUND_MILLIS = RiskModel.HORIZON_MILLIS / 8;

    private final Map<String, Tally> tallies = new TreeMap<>();
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();

    private static final class Tally {

        long forecasts;
        long failures;
        double riskSum;
    }

    /// The forecasts of one moment, by node id.
    private record Round(long at, @Nullable Tally[] tallies, double[] risks, boolean[] failed) {}

    /// Begins a round for nodes with ids below `nodes`.
    void begin(long now, int nodes) {
        rounds.add(new Round(now, new Tally[nodes], new double[nodes], new boolean[nodes]));
    }

    /// Adds a node's forecast to the newest round.
    void forecast(int nodeId, String basis, double risk) {
        Round round = rounds.getLast();
        round.tallies()[nodeId] = tallies.computeIfAbsent(basis, _ -> new Tally());

        round.risks()[nodeId] = risk;
    }

    void failed(long at, int nodeId) {
        for (Round round : rounds) {
            if (nodeId < round.failed().length && at - round.at() <= RiskModel.HORIZON_MILLIS) {
                round.failed()[nodeId] = true;
            }
        }
    }

    /// Counts the rounds whose 48 hours are over.
    void settle(long now) {
        while (!rounds.isEmpty() && now - rounds.getFirst().at() >= RiskModel.HORIZON_MILLIS) {
            Round round = rounds.removeFirst();

            for (int node = 0; node < round.failed().length; node++) {
                Tally tally = round.tallies()[node];
                if (tally != null) {

                    tally.forecasts++;
                    tally.failures += round.failed()[node] ? 1 : 0;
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
