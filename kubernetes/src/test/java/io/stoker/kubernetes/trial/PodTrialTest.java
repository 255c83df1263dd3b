package io.stoker.kubernetes.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PodTrialTest {
    @Test
    void noNodeIsOverbookedAndEveryGangRunsWhole() {
        long preempted = 0;
        List<String> violations = new ArrayList<>();
        for (long seed = 1; seed <= Long.getLong("stoker.seeds", 25); seed++) {
            PodTrial.Result result = PodTrial.run(seed, 20);
            if (result.violation().isPresent() || result.binds() < 20) {
                violations.add("seed " + seed + ": " + result);
            }
            preempted += result.preempted();
        }
        assertThat(violations).isEmpty();
        assertThat(preempted).isGreaterThan(25);
    }

    @Test
    void aSeedGivesTheSameTrial() {
        assertThat(PodTrial.run(7, 20)).isEqualTo(PodTrial.run(7, 20));
    }
}
