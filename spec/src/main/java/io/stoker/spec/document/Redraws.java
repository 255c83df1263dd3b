package io.stoker.spec.document;

import java.util.List;
import java.util.Optional;

/// A progress bar is one line of a log, which a carriage return draws again and again.
public final class Redraws {

    private Redraws() {}

    /// {@return what was drawn last}
    public static String newest(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\r') {
            end--;
        }
        return line.substring(line.lastIndexOf('\r', end - 1) + 1, end);
    }

    /// {@return whether the line replaces some of its own text, or what stood before it}
    public static boolean in(String line) {
        int first = line.indexOf('\r');
        return first >= 0 && line.chars().skip(first).anyMatch(one -> one != '\r');
    }

    /// {@return the last of its drawings that has the pattern}
    public static Optional<String> newestWith(BoundedPattern pattern, String line) {
        return List.of(line.split("\r")).reversed().stream()
                .filter(one -> !one.isEmpty() && pattern.foundIn(one))
                .findFirst();
    }
}
