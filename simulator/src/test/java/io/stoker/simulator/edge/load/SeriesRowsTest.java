package io.stoker.simulator.edge.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.simulator.edge.trace.CarbonSeries;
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
                "time,rate,site\n2027-01-15 08:00,20.5,a"
            })
    void spellingsReadAlike(String text) throws IOException {
        assertThat(SeriesRows.read(file(text), point -> point.at() + " " + point.value()).rows())
                .containsExactly("1800000000000 20.5");
    }

    @Test
    void dayNumbersAreNamed() throws IOException {
        assertThat(SeriesRows.read(file("46000.25,1\n46000.5,2"), point -> point).notices())
                .singleElement()
                .asString()
                .contains("day numbers");
    }

    @Test
    void carbonKeepsItsTimeOfDay() throws IOException {
        Path file = file("timestamp,carbon_intensity\n2026-03-01 12:00,90\n2026-03-02 00:00,400\n");
        assertThat(CarbonSeries.read(file, 86_400_000).grams(1_000, 86_400_000, 90_000_000))
                .isBetween(399.9, 400.1);
    }
}
