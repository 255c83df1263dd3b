package io.stoker.server.view;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The number of a decision: the journal entry of its plan, and its place in it. The same on every
/// replica and after every restart.
///
/// @param index the journal entry
/// @param place counts the plan's parts from 1: placements, claims, evictions, resizes; 0 means the
///   whole plan
public record DecisionId(long index, int place) {

    private static final Pattern FORM = Pattern.compile("(\\d{1,18})(?:\\.(\\d{1,9}))?");

    /// {@return the number that a text such as `1234.5` or `1234` names; empty when it names none}
    public static Optional<DecisionId> parse(String text) {
        Matcher found = FORM.matcher(text);
        if (!found.matches()) {
            return Optional.empty();
        }
        String place = found.group(2);
        return Optional.of(
                new DecisionId(
                        Long.parseLong(found.group(1)),
                        place == null ? 0 : Integer.parseInt(place)));
    }

    @Override
    public String toString() {
        return place == 0 ? Long.toString(index) : index + "." + place;
    }
}
