package io.stoker.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class LocalZoneTest {
    @Test
    void agreesWithTheDefaultZoneThroughAYear() {
        TimeZone usual = TimeZone.getDefault();
        Instant first = Instant.parse("2026-01-01T00:00:00.250Z");
        try {
            for (String id : List.of("Europe/Dublin", "Australia/Lord_Howe", "PST", "GMT+05:45")) {
                TimeZone.setDefault(TimeZone.getTimeZone(id));
                ZoneId zone = ZoneId.systemDefault();
                assertThat(LocalZone.id()).isEqualTo(zone.getId());
                for (int hour = 0; hour < 365 * 24; hour++) {
                    Instant at = first.plus(Duration.ofHours(hour));
                    assertThat(LocalZone.at(at)).isEqualTo(LocalDateTime.ofInstant(at, zone));
                }
            }
        } finally {
            TimeZone.setDefault(usual);
        }
    }
}
