package io.stoker.spec.document;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Any spelling of a value reads the same, and what is not a value reads as nothing.
class SpellingsTest {
    private static final int ROUNDS = 2_000;
    private static final long NOW = Instant.parse("2026-03-10T20:00:00Z").toEpochMilli();
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private final SplittableRandom random = new SplittableRandom(Seeds.of(19));

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String anyCase(String text) {
        return any(text, text.toUpperCase(Locale.ROOT), text.toLowerCase(Locale.ROOT));
    }

    @Seeded
    @Test
    void durations() {
        for (int i = 0; i < ROUNDS; i++) {
            int days = random.nextInt(400);
            int hours = random.nextInt(24);
            int minutes = random.nextInt(60);
            long seconds = ((days * 24L + hours) * 60 + minutes) * 60;
            String gap = any("", " ");
            String words =
                    String.join(
                            any("", " ", ", "),
                            days + gap + any("d", "day", "days"),
                            hours + gap + any("h", "hr", "hours"),
                            minutes + any("", gap + "m", gap + "min", gap + "minutes"));
            for (String text :
                    List.of(
                            words,
                            seconds + any("", "s", " sec", ".0"),
                            seconds + "e3ms",
                            "%d-%02d:%02d".formatted(days, hours, minutes) + any("", ":00"),
                            "%d:%02d:00".formatted(days * 24 + hours, minutes),
                            "P%dDT%dH%dM".formatted(days, hours, minutes))) {
                assertThat(Quantities.durationMillis(anyCase(text)))
                        .as(text)
                        .hasValue(seconds * 1_000);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "h", "2 30", "1,5h", "1s500", "2 months", "P1M", "-5m", "5x", "1e99d"})
    void noDuration(String text) {
        assertThat(Quantities.durationMillis(text)).isEmpty();
    }

    @Seeded
    @Test
    void sizesAndRates() {
        for (int i = 0; i < ROUNDS; i++) {
            long amount = random.nextInt(1, 5_000);
            String gap = any("", " ", "\u00a0");
            String size =
                    any(
                            amount + gap + any("G", "gb", "Gi", "GiB"),
                            amount * 1_024 + any("", gap + "M", gap + "MiB"),
                            (amount << 20) + gap + "Ki",
                            (amount << 30) + gap + "B");
            assertThat(Quantities.memoryMib(anyCase(size))).as(size).hasValue(amount * 1_024);
            String rate =
                    any(
                            8 * amount + gap + any("G", "Gbit", "Gb/s", "gbps", "GBit/s"),
                            amount + gap + "G" + any("B/s", "Bps", "B"),
                            8_000 * amount + any("", "Mbit"));
            assertThat(Quantities.networkMbps(rate)).as(rate).hasValue(8_000 * amount);
        }
        assertThat(Quantities.cpuMilli(".5")).isEqualTo(Quantities.cpuMilli("5E-01")).hasValue(500);
        assertThat(Quantities.watts("1.5 MW")).hasValue(1_500_000);
        assertThat(Quantities.watts("2mW")).isEmpty();
        assertThat(Quantities.memoryMib("64i")).isEmpty();
        assertThat(Quantities.number("2d")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    18:00, 2026-03-11T17:00:00Z
                    22:15:30, 2026-03-10T21:15:30Z
                    6 PM, 2026-03-11T17:00:00Z
                    12am, 2026-03-10T23:00:00Z
                    20:30 UTC, 2026-03-10T20:30:00Z
                    Tomorrow, 2026-03-10T23:00:00Z
                    tomorrow at 6:00, 2026-03-11T05:00:00Z
                    2026-07-01 08:00, 2026-07-01T06:00:00Z
                    2026-07-01 08:00:00.5 -0500, 2026-07-01T13:00:00.500Z
                    1803981600, 2027-03-02T10:00:00Z
                    now, 2026-03-10T20:00:00Z
                    now+2h30, 2026-03-10T22:30:00Z
                    +18:00, 2026-03-10T20:18:00Z
                    45:00, 2026-03-10T20:45:00Z
                    48:00:00, 2026-03-12T20:00:00Z
                    90, 2026-03-10T20:01:30Z
                    """)
    void times(String text, Instant at) {
        assertThat(BeginTimes.deadlineMillis(text, NOW, BERLIN)).hasValue(at.toEpochMilli());
    }

    @Test
    void timesInThePast() {
        assertThat(BeginTimes.pastMillis("18:00", NOW, BERLIN)).hasValue(NOW - 3 * 3_600_000);
        assertThat(BeginTimes.pastMillis("22:00", NOW, BERLIN)).hasValue(NOW - 23 * 3_600_000);
        assertThat(BeginTimes.pastMillis("10m", NOW, BERLIN)).hasValue(NOW - 600_000);
        assertThat(BeginTimes.isSpan("10m")).isTrue();
        assertThat(BeginTimes.isSpan("00:00")).isFalse();
    }

    @Test
    void gpuNames() {
        List<String> cluster = List.of("A100", "H100", "L40S", "RTXA6000", "V100");
        for (int i = 0; i < ROUNDS; i++) {
            String model = any("A100", "H100", "L40S", "RTX A6000", "V100");
            String driver =
                    any("", "NVIDIA ", "Tesla ", "NVIDIA Tesla ")
                            + model
                            + any("", " PCIe", " SXM4 40gb", " 80gb HBM3");
            String name = anyCase(driver.replace(" ", any(" ", "-", "_")));
            assertThat(GpuNames.resolve(name, cluster))
                    .as(name)
                    .containsExactly(GpuNames.shortName(driver));
            assertThat(GpuNames.resolve(name, List.of()))
                    .as(name)
                    .containsExactly(GpuNames.shortName(driver));
        }
        for (String more : List.of("H100 x 8", "H100x8", "H100 8", "A100 or H100", "A100, H100")) {
            assertThat(GpuNames.resolve(more, cluster))
                    .as(more)
                    .isNotEmpty()
                    .doesNotContainAnyElementsOf(cluster);
        }
    }

    @Test
    void namesOfTheClusterWin() {
        List<String> cluster = List.of("A100-40GB", "A100-80GB", "virtual");

        assertThat(GpuNames.resolve("a100_80gb", cluster)).containsExactly("A100-80GB");
        assertThat(GpuNames.resolve("A100", cluster)).containsExactly("A100-40GB", "A100-80GB");
        assertThat(GpuNames.resolve("VIRTUAL", cluster)).containsExactly("virtual");
        assertThat(GpuNames.resolve("my-card", cluster)).containsExactly("my-card");
        assertThat(GpuNames.resolve("gpu", cluster)).isEmpty();
    }
}
