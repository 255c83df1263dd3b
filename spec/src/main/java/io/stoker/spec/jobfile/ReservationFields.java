package io.stoker.spec.jobfile;

import io.stoker.model.reservation.ReservationSpec;
import io.stoker.model.reservation.ReservationSpec.Place;
import io.stoker.model.schedule.CronRule;
import io.stoker.spec.document.FieldMessage;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.SubmitterClock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Reads a reservation: who may use which nodes when.
///
/// ```
/// name, kind: reservation | maintenance, start, duration, cron and zone,
/// one of: nodes | block and/or rack | gpus,   queues, users, note
/// ```
public final class ReservationFields {

    private static final int MOST_GPUS = 10_000_000;

    private ReservationFields() {}

    /// A reservation that was read.
    ///
    /// @param spec the reservation
    /// @param firstAt when its first time begins, epoch ms
    public record Read(ReservationSpec spec, long firstAt) {}

    /// {@return the reservation; what is wrong with it stands in the fields' problems}
    public static Optional<Read> read(Fields fields, SubmitterClock clock) {
        Optional<String> name = fields.text("name");
        if (name.isEmpty()) {
            fields.missing("name", "expected a name such as maint-rack-7");
        }
        return read(name, fields, clock);
    }

    /// {@return the same where the name stands outside the fields}
    public static Optional<Read> read(Optional<String> name, Fields fields, SubmitterClock clock) {
        long now = clock.now();
        boolean maintenance =
                fields.choice("kind", Map.of("reservation", false, "maintenance", true))
                        .orElse(false);
        long start = clock.begin(fields, "start").orElse(now);
        OptionalLong duration = fields.durationMillis("duration");
        boolean endless = !fields.has("duration");
        Optional<CronRule> cron = cron(fields, clock);
        List<String> nodes = fields.texts("nodes").orElse(List.of());
        String block = fields.text("block").orElse("");
        String rack = fields.text("rack").orElse("");
        int gpus = (int) fields.whole("gpus", 1, MOST_GPUS).orElse(0);
        List<String> queues = fields.texts("queues").orElse(List.of());
        List<String> users = fields.texts("users").orElse(List.of());
        String note = fields.remark("note").orElse("");
        if (!endless && duration.isPresent() && duration.getAsLong() == 0) {
            fields.wrong("duration", "expected 1s or more, found 0; leave it out for no end");
        }
        Optional<Place> place =
                fields.made(
                        "nodes",
                        Optional.empty(),
                        () -> Optional.of(new Place(nodes, block, rack, gpus)));
        if (place.isEmpty() || name.isEmpty()) {
            return Optional.empty();
        }
        Optional<ReservationSpec> spec =
                made(
                        fields,
                        () ->
                                new ReservationSpec(
                                        name.get(),
                                        maintenance,
                                        start,
                                        duration.orElse(0),
                                        cron,
                                        place.get(),
                                        queues,
                                        users,
                                        note));
        return spec.map(made ->
                new Read(
                        made,
                        cron.map(rule -> rule.nextAfter(Math.max(start, now) - 1)).orElse(start)));
    }

    private static Optional<ReservationSpec> made(
            Fields fields, java.util.function.Supplier<ReservationSpec> maker) {
        try {
            return Optional.of(maker.get());
        } catch (IllegalArgumentException refused) {
            FieldMessage wrong = FieldMessage.of(refused);
            fields.wrong(wrong.field().isEmpty() ? "name" : wrong.field(), wrong.text());
            return Optional.empty();
        }
    }

    private static Optional<CronRule> cron(Fields fields, SubmitterClock clock) {
        Optional<String> rule = fields.text("cron");
        Optional<String> zone = fields.text("zone");
        if (rule.isEmpty()) {
            if (zone.isPresent()) {
                fields.wrong("zone", "needs cron, found " + zone.get());
            }
            return Optional.empty();
        }
        return fields.made(
                "cron",
                Optional.empty(),
                () -> Optional.of(new CronRule(rule.get(), zone.orElseGet(clock::cronZone))));
    }
}
