package io.stoker.gateway.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EngineGaugeTest {
    private static final String PAGE =
            """
            # HELP a:waiting 7 requests
            a:waiting{engine="0",model="org/m} 9"} 3.0
            a:waiting{subengine="0",engine="1",model="b"} 4e+00 1700000000000\r
            a:waiting_by_reason{reason="x"} 100
            queue{dp_rank="0",priority=""} 5.0
            queue{dp_rank="0",priority="1"} 2.0
            queue{dp_rank="0",priority="None"} 3.0
            queue{dp_rank="1",priority="1"} 1.0
            queue{dp_rank="1",priority=""} 1.0
            parts{priority="1"} 2
            parts{priority="2"} 3
            plain 0.25
            unknown NaN
            negative -3
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a:waiting                        | 7
                    a:waiting{engine="0"}            | 3
                    a:waiting{model="b", engine="1"} | 4
                    queue                            | 6
                    queue{dp_rank="0"}               | 5
                    queue{priority="1"}              | 3
                    parts                            | 5
                    plain                            | 0.25
                    negative                         | 0
                    plain{engine="0"}                | -1
                    unknown                          | -1
                    a:wait                           | -1
                    """)
    void sumsTheSelectedSeries(String selector, double sum) {
        assertThat(EngineGauge.parse(PAGE, selector).orElse(-1)).isEqualTo(sum);
    }
}
