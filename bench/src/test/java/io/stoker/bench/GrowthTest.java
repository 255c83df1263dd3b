package io.stoker.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.testing.Slow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How the cost of a decision grows, counted in steps and not in time ([CountingLoader]), so the
/// bounds hold on every machine.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slow
class GrowthTest {

    private final CountingLoader loader = new CountingLoader(getClass().getClassLoader());
    private final Map<List<Object>, Double> simulated = new HashMap<>();

    @ParameterizedTest
    @CsvSource({
        "Placement, 32, 12500, 1.5",
        "Queue, 1000, 100000, 2",
        "FairQueue, 1000, 100000, 2",
        "FairTurns, 20, 500, 2",
        "Arrays, 1000, 100000, 1.1",
        "Gangs, 1000, 12500, 3",
        "Victims, 1000, 8000, 1.2",
    })
    void costOfAUnitGrowsLittle(String name, int small, int large, double most) {
        double before = stepsPerUnit(name, small);
        double after = stepsPerUnit(name, large);

        assertThat(before).isPositive();
        assertThat(after / before)
                .as("%s: %.0f steps at %d, %.0f at %d", name, before, small, after, large)
                .isLessThanOrEqualTo(most);
    }

    /// Each bound is about a third above what was counted. Steps leave out the simulator's own
    /// work, and a large gang blocks most of so small a cluster, so these ratios exceed those of
    /// CPU time.
    @ParameterizedTest
    @CsvSource({
        "EASY, GPUS, 400, 7.1",
        "MULTIFACTOR, GPUS, 400, 8.4",
        "CONSERVATIVE, GPUS, 40, 24",
        "EASY, HOST, 40, 5.4",
        "MULTIFACTOR, HOST, 40, 22",
        "CONSERVATIVE, HOST, 40, 17.5",
        "MULTIFACTOR, TOPOLOGY, 40, 31",
        "EASY, TOPOLOGY, 40, 15.5",
        "MULTIFACTOR, TENANTS, 400, 18.5",
    })
    void policyCostsABoundedMultipleOfPriorityOrderOnUnlikeJobs(
            String policy, String mix, int nodes, double max) {
        String open = mix.equals("TENANTS") ? "GPUS" : mix;
        assertThat(stepsPerJob(policy, mix, nodes) / stepsPerJob("PRIORITY", open, nodes))
                .isLessThanOrEqualTo(max);
    }

    @ParameterizedTest
    @CsvSource({
        "PRIORITY, GPUS, 1.2",
        "EASY, GPUS, 1.2",
        "MULTIFACTOR, GPUS, 1.2",
        "MULTIFACTOR, HOST, 1.2",
        "MULTIFACTOR, TENANTS, 1.2",
        // This ratio depends on the schedule: six seeds give 0.7 to 2.5.
        "CONSERVATIVE, GPUS, 3"
    })
    void anUnlikeJobCostsLittleMoreWithTenTimesTheNodesAndJobs(
            String policy, String mix, double max) {
        assertThat(stepsPerJob(policy, mix, 400) / stepsPerJob(policy, mix, 40))
                .isLessThanOrEqualTo(max);
    }

    /// Each bound is about a third above what was counted.
    @ParameterizedTest
    @CsvSource({
        "MAINTENANCE, 4.2",
        "RESERVATIONS, 2.7",
        "SELECTORS, 3.2",
        "POWER, 6.9",
        "TREE, 1.8",
        "SERVICES, 10.4",
        "ALL, 42"
    })
    void featureCostsABoundedMultipleOfARunWithoutIt(String feature, double max) {
        assertThat(stepsPerJob(feature, "easy") / stepsPerJob("NONE", "easy"))
                .isLessThanOrEqualTo(max);
    }

    @Test
    void windowsCostConservativeBackfillABoundedMultiple() {
        assertThat(stepsPerJob("MAINTENANCE", "conservative") / stepsPerJob("NONE", "conservative"))
                .isLessThanOrEqualTo(32.6);
    }

    private double stepsPerJob(String feature, String backfill) {
        return simulated.computeIfAbsent(
                List.of(feature, backfill),
                _ -> stepsPerUnit(loader.growthCase("Features").variant(feature, backfill), 70));
    }

    private double stepsPerJob(String policy, String mix, int nodes) {
        return simulated.computeIfAbsent(
                List.of(policy, mix, nodes),
                _ -> stepsPerUnit(loader.growthCase("Overloaded").variant(policy, mix), nodes));
    }

    /// The counter would miss nothing that grows: a case that looks at each node fails.
    @Test
    void seesAScanOfTheNodes() {
        assertThat(stepsPerUnit("Scan", 1_000) / stepsPerUnit("Scan", 100)).isGreaterThan(5);
    }

    private double stepsPerUnit(String name, int size) {
        return stepsPerUnit(loader.growthCase(name), size);
    }

    private static double stepsPerUnit(GrowthCase work, int size) {
        long units = work.run(size);
        return (double) Steps.count() / units;
    }
}
