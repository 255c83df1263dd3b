package io.stoker.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.job.EstimatedStart;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForecastTextTest {
    @ParameterizedTest
    @CsvSource({
        "39600, 118800, 241200, in about 33 h (11 to 67 h)",
        "30, 600, 400000, in about 10 min (30 s to 5 days)",
        "590, 600, 610, in about 10 min",
        "-5, -5, 0, at any moment"
    })
    void roundsToOneUnit(long low, long median, long high, String text) {
        var start = new EstimatedStart(at(low), at(median), at(high), "", 40, null, 0);

        assertThat(ForecastText.of(start, Instant.EPOCH)).isEqualTo(text);
    }

    private static String at(long seconds) {
        return Instant.ofEpochSecond(seconds).toString();
    }
}
