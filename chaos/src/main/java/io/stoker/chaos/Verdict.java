package io.stoker.chaos;

import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// How a trial ended.
///
/// @param violation what did not hold, empty when all did
/// @param at when that was seen, or when the trial ended, milliseconds since it began
/// @param entries journal entries that were applied
/// @param digest of the last state and of what led to it: equal for equal runs, on any machine
/// @param commands the kinds of commands that took effect
public record Verdict(
        Optional<String> violation,
        long at,
        long entries,
        String digest,
        SortedSet<String> commands) {

    /// The kind of a script that cannot be run.
    public static final String INVALID = "invalid-script";

    public static Verdict invalid(String why) {
        return new Verdict(
                Optional.of(INVALID.equals(kindOf(why)) ? why : INVALID + ": " + why),
                0,
                0,
                "",
                new TreeSet<>());
    }

    /// {@return the violation up to its first colon; empty without one}
    public String kind() {
        return kindOf(violation.orElse(""));
    }

    private static String kindOf(String violation) {
        return violation.split(":", 2)[0];
    }

    /// {@return the verdict on both trials of a seed}
    public Verdict and(Verdict other) {
        SortedSet<String> both = new TreeSet<>(commands);
        both.addAll(other.commands);
        return new Verdict(
                violation.or(other::violation),
                violation.isPresent() ? at : other.at,
                entries + other.entries,
                digest + other.digest,
                both);
    }
}
