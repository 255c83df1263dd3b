package io.stoker.simulator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.simulator.report.MeanOverRuns;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SearchTest {
    @Test
    void findsEveryThresholdInTenValuesWhateverTheGuessesAre() {
        for (long threshold = 38; threshold <= 82; threshold++) {
            for (long guess = 35; guess <= 85; guess++) {
                List<Long> guesses = List.of(guess, guess - 7);
                var search =
                        new Search(
                                        List.of(new Goal("x", ">=", threshold)),
                                        value ->
                                                new Point(
                                                        value,
                                                        0,
                                                        0,
                                                        0,
                                                        Map.of("x", new MeanOverRuns(5, value, 2)),
                                                        "",
                                                        List.of()))
                                .bisect(40, 80, _ -> guesses);

                assertThat(search.points()).hasSizeLessThanOrEqualTo(10);
                assertThat(search.answer().map(Point::value))
                        .isEqualTo(
                                Optional.of(Math.max(40, threshold)).filter(value -> value <= 80));
                assertThat(search.low().orElseThrow())
                        .isLessThanOrEqualTo(Math.max(40, threshold - 2));
                assertThat(search.high().orElse(Long.MAX_VALUE))
                        .isGreaterThanOrEqualTo(threshold + 2);
            }
        }
    }
}
