package io.stoker.agent.os;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads what the shell's `times` prints: user and system time of the shell itself, then of the
/// programs it ran, such as `1m2.34s 0m0.5s`.
public final class ShellTimes {
    private static final Pattern TIME = Pattern.compile("(\\d{1,12})m(\\d{1,2}(?:[.,]\\d{1,9})?)s");

    private ShellTimes() {}

    /// {@return the sum of all of them, ms; empty when there are not four}
    public static Optional<Long> millis(String text) {
        Matcher times = TIME.matcher(text);
        long millis = 0;
        int found = 0;
        while (times.find()) {
            double seconds = Double.parseDouble(times.group(2).replace(',', '.'));
            millis += Long.parseLong(times.group(1)) * 60_000 + Math.round(seconds * 1_000);
            found++;
        }
        return found == 4 ? Optional.of(millis) : Optional.empty();
    }
}
