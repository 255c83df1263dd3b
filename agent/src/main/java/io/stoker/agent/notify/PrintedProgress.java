package io.stoker.agent.notify;

import io.stoker.spec.document.BoundedPattern;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds out from what a worker prints how far it is, for programs that report nothing. Looks at
/// the newest lines only. Used by one thread at a time.
final class PrintedProgress {

    private static final int MOST_BYTES = 8 << 10;
    private static final long PAUSE_MILLIS = 1_000;

    private static final Pattern BREAK = Pattern.compile("[\\r\\n]+");

    private final Path log;
    private final String expression;
    private final UsualProgress usual = new UsualProgress();
    private Optional<BoundedPattern> pattern = Optional.empty();
    private long readTo;
    private long lookedAt;
    private boolean hopeless;
    private boolean ended;

    /// @param log what the worker prints
    /// @param pattern how it prints its progress, as its job says; empty for the usual ways
    PrintedProgress(Path log, String pattern) {
        this.log = log;
        this.expression = pattern;
    }

    /// {@return what its newest lines say, oldest first}
    ///
    /// @param now epoch milliseconds
    /// @throws IllegalArgumentException once, for a pattern that only an older version took
    List<Said> news(long now) {
        if (hopeless || !ended && now - lookedAt < PAUSE_MILLIS) {
            return List.of();
        }
        lookedAt = now;
        if (pattern.isEmpty() && !expression.isEmpty()) {
            try {
                pattern = Optional.of(BoundedPattern.of(expression));
            } finally {
                hopeless = pattern.isEmpty();
            }
        }
        List<Said> all = new ArrayList<>();
        for (String line : BREAK.split(newestLines())) {
            all.addAll(
                    pattern.isEmpty() ? usual.read(line) : matched(pattern.get().groupsIn(line)));
        }
        return all;
    }

    /// The next look reads the rest at once, also a last line without its line break.
    void end() {
        ended = true;
    }

    /// {@return whole lines that are new, at most the last few}
    private String newestLines() {
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.READ)) {
            long size = file.size();
            if (size <= readTo) {
                readTo = size;
                return "";
            }
            long from = Math.max(readTo, size - MOST_BYTES);
            ByteBuffer bytes = ByteBuffer.allocate((int) (size - from));
            while (bytes.hasRemaining() && file.read(bytes, from + bytes.position()) > 0) {
                // Until the buffer is full; a worker may cut its file meanwhile.
            }
            int end = bytes.position();
            while (!ended && end > 0 && !isBreak(bytes.get(end - 1))) {
                end--;
            }
            int start = 0;
            // What was left out may have been the beginning of the first line.
            while (from > readTo && start < end && !isBreak(bytes.get(start))) {
                start++;
            }
            readTo = from + end;
            return new String(bytes.array(), start, end - start, StandardCharsets.UTF_8);
        } catch (IOException nothingYet) {
            return "";
        }
    }

    private static boolean isBreak(byte one) {
        return one == '\n' || one == '\r';
    }

    private static List<Said> matched(Map<String, String> groups) {
        List<Said> all = new ArrayList<>();
        long step = whole(groups.get("step"));
        if (step >= 0) {
            all.add(new Said.Progress(step, Math.max(0, whole(groups.get("of")))));
        }
        groups.forEach((name, text) -> {
            if (!name.equals("step") && !name.equals("of")) {
                number(text).ifPresent(value -> all.add(new Said.Scalar(name, value, step)));
            }
        });
        return all;
    }

    private static long whole(@org.jspecify.annotations.Nullable String text) {
        return text != null && text.strip().matches("\\d{1,15}")
                ? Long.parseLong(text.strip())
                : -1;
    }

    private static Optional<Double> number(String text) {
        return switch (text.strip()) {
            case "nan" -> Optional.of(Double.NaN);
            case "inf" -> Optional.of(Double.POSITIVE_INFINITY);
            case "-inf" -> Optional.of(Double.NEGATIVE_INFINITY);
            default -> parsed(text.strip());
        };
    }

    private static Optional<Double> parsed(String text) {
        try {
            return Optional.of(Double.parseDouble(text.replace(",", "")));
        } catch (NumberFormatException notANumber) {
            return Optional.empty();
        }
    }
}
