package io.stoker.chaos.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.testing.Slow;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BugBankTest {

    @Slow
    @Test
    void trialsFindEveryBug() {
        List<BugBank.Found> bank =
                BugBank.run(List.of(PlantedBug.values()), BugBank.MOST_SEEDS, 1, () -> false);

        bank.stream()
                .filter(one -> one.found() && one.seeds() > 1)
                .forEach(one ->
                        System.out.printf(
                                "PlantedBug.%s: seed %d misses it now; store %d%n",
                                one.bug(), one.bug().seed(), one.seed()));
        assertThat(bank).hasSameSizeAs(PlantedBug.values()).allMatch(BugBank.Found::found);
    }

    @Test
    void saysWhenThereIsNothingToPlantABugIn() {
        var loader =
                new MutantLoader(
                        getClass().getClassLoader(),
                        Map.of("NONE", List.of(Edit.skips("control.Brain", "step", "noSuchCall"))));

        assertThatThrownBy(loader::prepare)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("nothing to plant a bug in");
    }
}
