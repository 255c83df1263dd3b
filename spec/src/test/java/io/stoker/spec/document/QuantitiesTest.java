package io.stoker.spec.document;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuantitiesTest {
    /// Release 0.1.0 had one parser each for job files, flags and experiments. Files and scripts
    /// use all their forms.
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # job files
                    1w, 604800000
                    2h30m, 9000000
                    2 h30 m, 9000000
                    1.5H, 5400000
                    0.0005, 1
                    1000:5, 60005000
                    1:2:3, 3723000
                    1-12:00, 129600000
                    1-12:00:01, 129601000
                    # flags and settings
                    1m30, 90000
                    1s1s, 2000
                    10:99, 699000
                    1:75:00, 8100000
                    0000000000000001.50000000000s, 1500
                    # experiments
                    ' 5 m ', 300000
                    250ms, 250
                    3155760000000ms, 3155760000000
                    """)
    void readsEveryFormOfTheFirstRelease(String text, long millis) {
        assertThat(Quantities.durationMillis(text)).hasValue(millis);
    }

    @Test
    void onlyJobsAreLimitedToAHundredYears() {
        assertThat(Quantities.durationMillis("1000000d")).isEmpty();
        assertThat(Quantities.durationMillis("1000000d", Quantities.MAX_MILLIS))
                .hasValue(86_400_000_000_000L);
        assertThat(Quantities.durationMillis("9999999d", Quantities.MAX_MILLIS)).isEmpty();
    }
}
