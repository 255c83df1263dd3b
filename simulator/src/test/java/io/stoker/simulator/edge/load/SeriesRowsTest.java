package io.stoker.simulator.edge.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.simulator.edge.trace.CarbonSeries;
import io.stoker.simulator.edge.trace.RequestTrace;
import io.stoker.simulator.edge.trace.TraceFormat;
import io.stoker.simulator.edge.trace.TraceSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeriesRowsTest {

    @TempDir private Path folder;

    private Path file(String text) throws IOException {
        return Files.writeString(folder.resolve("series.csv"), text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1800000000,20.5",
                "time;rate\r\n1800000000;20,5",
                "1800000000000\t20,5",
                "time,rate,site\n2027-01-15 08:00,20.5,a",
                "Export of Monday\n\nrequests_per_second,t_seconds\n20.5,1800000000",
                "20.5,2027-01-15 08:00",
                "site,time,errors,rate\n\"a, b\",1800000000,3,20.5"
            })
    void spellingsReadAlike(String text) throws IOException {
        assertThat(RequestTrace.rateRows(file(text)).rows())
                .containsExactly(new RequestTrace.Rate(1_800_000_000_000L, 20.5));
        assertThat(TraceFormat.of(file("when,load\n0,1\n60,2"))).isEqualTo(TraceFormat.RATES);
    }

    @Test
    void dayNumbersAreDaysUnlessTheyCouldBeSeconds() throws IOException {
        assertThat(requests("46000.25,1\n46000.5,2")).isEqualTo(3 * 21_600);
        assertThat(RequestTrace.rateRows(file("46082.5,1\n46082.75,2")).rows().getFirst())
                .isEqualTo(new RequestTrace.Rate(1_772_366_400_000L, 1));
        assertThat(requests("day,rate\n46000,1\n46001,2")).isEqualTo(3 * 86_400);
        assertThat(requests("t_seconds,rate\n46000,1\n46001,2")).isEqualTo(3);
        assertThatThrownBy(() -> requests("46000,1\n46001,2")).hasMessageContaining("either");
    }

    private double requests(String text) throws IOException {
        return RequestTrace.read(new TraceSource(file(text), TraceFormat.RATES)).requests();
    }

    @Test
    void skippedRowsAreCountedAndNamed() throws IOException {
        assertThat(RequestTrace.rateRows(file("0,many\n60,2\n120,2,5\n")).notices())
                .containsExactly(
                        "series.csv: 2 of 3 rows left out",
                        "series.csv:1: value: expected requests a second from 0 to 1e9, found \"many\"",
                        "series.csv:3: expected 2 fields, found 3");
    }

    @Test
    void aThousandsSeparatorIsNoDecimalMark() throws IOException {
        Path file =
                file("timestamp;carbon_intensity\n2026-03-01 12:00;1.050\n2026-03-02 00:00;9,5\n");
        assertThatThrownBy(() -> CarbonSeries.read(file, 0))
                .hasMessageContainingAll(":2: carbon_intensity", "1.050");
        assertThatThrownBy(() -> requests("0;2.5\n60;1,050")).hasMessageContaining("1,050");
    }

    @Test
    void carbonKeepsItsTimeOfDay() throws IOException {
        Path file = file("timestamp,carbon_intensity\n2026-03-01 12:00,90\n2026-03-02 00:00,400\n");
        assertThat(CarbonSeries.read(file, 86_400_000).grams(1_000, 86_400_000, 90_000_000))
                .isBetween(399.9, 400.1);
    }
}
