package io.stoker.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.table.CellText;
import java.time.Instant;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The short ways for a long list's cells give what the JDK's formatters give.
class CellsTest {

    @ParameterizedTest
    @ValueSource(
            doubles = {
                0, 1e-9, 0.00005, 0.00999, 0.01, 0.125, 1.005, 2.675, 998.999, 999.995, 12345.678,
                -3
            })
    void dollars(double dollars) {
        String format = dollars > 0 && dollars < 0.01 ? "$%.4f" : "$%,.2f";

        assertThat(CellText.dollars(dollars))
                .isEqualTo(String.format(Locale.ROOT, format, dollars));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2024-02-29T23:59:59.999Z",
                "1999-12-31T00:00:07Z",
                "2024-06-01T09:30:00+02:00",
                "+10000-01-01T00:00:00Z"
            })
    void time(String time) {
        assertThat(Cells.time(time)).isEqualTo(Spans.time(Instant.parse(time)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "2023-02-29T00:00:00Z", "yyyy-mm-ddThh:mm:ssZ"})
    void whatIsNoTimeIsEmpty(String text) {
        assertThat(Cells.time(text)).isEmpty();
    }
}
