package io.stoker.chaos.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BugBankTest {

    @ParameterizedTest
    @EnumSource
    void everyBugStillFitsIntoTheCode(PlantedBug bug) {
        new MutantLoader(getClass().getClassLoader(), bug.edits()).prepare();
    }

    @Test
    void trialsFindWhatOneSeedGivesAway() {
        List<PlantedBug> bugs =
                List.of(PlantedBug.EXIT_COUNTS_TWICE, PlantedBug.ENDED_JOB_CANCELLED);

        assertThat(BugBank.run(bugs, 1, 1, () -> false)).allMatch(BugBank.Found::found);
    }

    @Test
    @EnabledIfSystemProperty(
            named = "stoker.nightly",
            matches = "true",
            disabledReason = "needs ./verify --nightly")
    void trialsFindEveryBug() {
        int threads = Runtime.getRuntime().availableProcessors();

        assertThat(
                        BugBank.run(
                                List.of(PlantedBug.values()),
                                BugBank.MOST_SEEDS,
                                threads,
                                () -> false))
                .hasSameSizeAs(PlantedBug.values())
                .allMatch(BugBank.Found::found);
    }

    @Test
    void saysWhenThereIsNothingToPlantABugIn() {
        var loader =
                new MutantLoader(
                        getClass().getClassLoader(),
                        List.of(Edit.skips("control.Brain", "step", "noSuchCall")));

        assertThatThrownBy(loader::prepare)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("nothing to plant a bug in");
    }
}
