package io.stoker.server.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SamplesTest {
    private static final long HOUR = 3_600_000;

    @Test
    void keepsTheLastHourWholeAndOneSampleAMinuteForADay() {
        Samples<Long> samples = new Samples<>();
        for (long at = 0; at <= 72 * HOUR; at += 5_000) {
            samples.add(at, at);
        }
        assertThat(samples.since(71 * HOUR)).hasSize(721);
        assertThat(samples.since(0))
                .hasSize(721 + 23 * 60)
                .isSorted()
                .startsWith(48 * HOUR, 48 * HOUR + 60_000);
    }
}
