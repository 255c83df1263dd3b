package io.stoker.server.http;

import io.stoker.spec.document.BeginTimes;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.OptionalLong;

/// The parameters `since`, `until` and `zone` of a query.
public record TimeRange(OptionalLong since, OptionalLong until, ZoneId zone) {

    public static TimeRange of(Request.Query query, long now) {
        ZoneId zone = query.value("zone").map(TimeRange::zone).orElse(ZoneOffset.UTC);
        TimeRange range =
                new TimeRange(
                        time(query, "since", now, zone), time(query, "until", now, zone), zone);
        if (range.sinceAt() > range.untilAt()) {
            throw Problem.parameter(
                    "since",
                    "expected a time before until (%s), found %s"
                            .formatted(Json.time(range.untilAt()), Json.time(range.sinceAt())));
        }
        return range;
    }

    public long sinceAt() {
        return since.orElse(0);
    }

    public long untilAt() {
        return until.orElse(Long.MAX_VALUE);
    }

    /// {@return whether a report of this period covers other past time than was asked for}
    public boolean isRounded(long fromAt, long toAt, long now) {
        return sinceAt() != fromAt || Math.min(untilAt(), now) != Math.min(toAt, now);
    }

    private static ZoneId zone(String text) {
        try {
            return ZoneId.of(text);
        } catch (DateTimeException unknown) {
            throw Problem.parameter(
                    "zone", "expected a time zone such as UTC or Europe/Berlin, found " + text);
        }
    }

    private static OptionalLong time(Request.Query query, String name, long now, ZoneId zone) {
        Optional<String> text = query.value(name);
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        OptionalLong at =
                BeginTimes.pastMillis(
                        text.get().matches("\\d{4}-\\d{2}") ? text.get() + "-01" : text.get(),
                        now,
                        zone);
        if (at.isEmpty()) {
            throw Problem.parameter(
                    name,
                    "expected a time such as 2026-11, 2026-11-01 or 2026-11-01T08:00Z, or a span before now such as 7d, found "
                            + text.get());
        }
        return at;
    }
}
