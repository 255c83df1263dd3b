package io.stoker.simulator.plan;

import io.stoker.model.text.Plural;
import java.util.List;
import java.util.stream.Stream;

/// What a plan varies, and between which values.
///
/// @param name `nodes`, `nodes.KIND`, `spares`, `quota.QUEUE`, or a key of the experiment
/// @param time whether values are seconds
public record Axis(String name, long min, long max, boolean time) {
    private static final List<Long> ROUND_SECONDS =
            List.of(
                    10L, 30L, 60L, 120L, 180L, 300L, 480L, 600L, 900L, 1_200L, 1_800L, 2_700L,
                    3_600L, 7_200L, 14_400L, 28_800L, 86_400L);

    public boolean isNodes() {
        return name.matches("nodes(\\..+)?");
    }

    public boolean isSpares() {
        return name.equals("spares");
    }

    /// {@return the part of the name behind its first dot; empty for none}
    public String kind() {
        return name.contains(".") ? name.substring(name.indexOf('.') + 1) : "";
    }

    /// {@return the ends of a range of times, and the round times between them}
    public List<Long> times() {
        return Stream.concat(
                        Stream.of(min, max),
                        ROUND_SECONDS.stream().filter(value -> value > min && value < max))
                .distinct()
                .sorted()
                .toList();
    }

    public String number(long value) {
        return time ? Plain.span(value) : Long.toString(value);
    }

    /// {@return a value with what it counts}
    public String text(long value) {
        return text(number(value));
    }

    /// {@return the same for a formatted number or range}
    String text(String amount) {
        if (isNodes() || isSpares()) {
            return Plural.of(amount, ((isSpares() ? "spare" : kind()) + " node").strip());
        }
        if (name.startsWith("quota.")) {
            return "a quota of %s for %s".formatted(Plural.of(amount, "GPU"), kind());
        }
        return (name.equals("checkpoint") ? "a checkpoint every " : name + " = ") + amount;
    }
}
