package io.stoker.kubernetes.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PodTrialTest {
    @Seeded
    @Test
    void noNodeIsOverbookedAndEveryGangRunsWhole() {
        long preempted = 0;
        List<String> violations = new ArrayList<>();
        for (long seed = Seeds.of(1); seed <= Seeds.of(Seeds.count(25)); seed++) {
            PodTrial.Result result = PodTrial.run(seed, 20);
            if (result.violation().isPresent() || Seeds.areFixed() && result.binds() < 20) {
                violations.add("seed " + seed + ": " + result);
            }
            preempted += result.preempted();
        }
        assertThat(violations).isEmpty();
        if (Seeds.areFixed()) {
            assertThat(preempted).isGreaterThan(25);
        }
    }

    @Test
    void aSeedGivesTheSameTrial() {
        assertThat(PodTrial.run(7, 20)).isEqualTo(PodTrial.run(7, 20));
    }
}
