package io.stoker.spec.document;

import io.stoker.model.schedule.CronRule;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// The time and zone of whoever wrote a file. A time without a zone is in that zone.
///
/// @param now epoch milliseconds that spans count from
/// @param zone empty if it is not known; only asked for when the file has a time
public record SubmitterClock(long now, Supplier<Optional<ZoneId>> zone) {
    /// The request header in which clients name their zone.
    public static final String HEADER = "Stoker-Time-Zone";

    public OptionalLong begin(Fields fields, String name) {
        return read(fields, name, (text, in) -> BeginTimes.millis(text, now, in));
    }

    public OptionalLong deadline(Fields fields, String name) {
        return read(fields, name, (text, in) -> BeginTimes.deadlineMillis(text, now, in));
    }

    private OptionalLong read(
            Fields fields, String name, BiFunction<String, ZoneId, OptionalLong> reader) {
        return fields.quantity(
                name,
                BeginTimes.EXPECTED,
                text -> {
                    Optional<ZoneId> known = zone.get();
                    OptionalLong at = reader.apply(text, known.orElse(ZoneOffset.UTC));
                    if (known.isEmpty() && !at.equals(reader.apply(text, ZoneOffset.ofHours(1)))) {
                        fields.wrong(
                                name,
                                "expected a time with a zone, found %s; add Z or an offset such as +01:00, or send the header %s"
                                        .formatted(text, HEADER));
                    }
                    return at;
                });
    }

    /// {@return the zone of a cron rule that names none}
    public String cronZone() {
        return zone.get()
                .filter(known -> !known.normalized().equals(ZoneOffset.UTC))
                .map(ZoneId::getId)
                .orElse(CronRule.DEFAULT_ZONE);
    }
}
