package io.stoker.kubernetes.trial;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PodTrialTest {
    @Test
    void noNodeIsOverbookedAndEveryGangRunsWhole() {
        for (long seed = 1; seed <= Long.getLong("stoker.seeds", 25); seed++) {
            PodTrial.Result result = PodTrial.run(seed, 20);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            assertThat(result.binds()).isGreaterThanOrEqualTo(20);
        }
    }

    @Test
    void aSeedGivesTheSameTrial() {
        assertThat(PodTrial.run(7, 20)).isEqualTo(PodTrial.run(7, 20));
    }
}
