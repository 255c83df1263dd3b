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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds out from what a worker prints how far it is, for programs that report nothing. Looks at
/// the newest lines only. Used by one thread at a time.
final class PrintedProgress {

    private static final int MOST_BYTES = 8 << 10;
    private static final long PAUSE_MILLIS = 1_000;

    /// `step 1200/5000`, `iteration 1200/ 5000`, `global_step=1200`, `Step [1200] of 5000`.
    private static final Pattern STEP =
            Pattern.compile(
                    "(?i)(?<![\\w.])(?:global[_ ]?)?(?:step|iteration|iter|it|batch)s?['\"]?[\\s:=#\\[(]{0,9}(\\d{1,15}+)(?![.:]\\d|\\w)\\]?\\s{0,9}(?:(?:/|of)\\s{0,9}(\\d{1,15}+))?");

    /// `24%|##4 | 1200/5000 [01:23<04:10, 14.4it/s]`, as tqdm draws it.
    private static final Pattern BAR = Pattern.compile("\\| *(\\d{1,15}+)/(\\d{1,15}+) \\[");

    /// `loss=2.31`, `'loss': 2.31`, `lm loss: 2.31E+00`.
    private static final Pattern NUMBER =
            Pattern.compile(
                    "([A-Za-z][\\w./-]{0,60}+)['\"]? ?[=:] ?(-?\\d{1,18}+(?:\\.\\d{1,18}+)?(?:[eE][+-]?\\d{1,3}+)?|nan|-?inf)(?![\\w:/.])");

    /// `14.4it/s`, `812 samples/s`.
    private static final Pattern RATE =
            Pattern.compile(
                    "(\\d{1,15}+(?:\\.\\d{1,9}+)?) ?(samples|tokens|images|steps|it)/s(?:ec)?\\b");

    private static final Pattern BREAK = Pattern.compile("[\\r\\n]+");

    private final Path log;
    private final String expression;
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
            all.addAll(pattern.isEmpty() ? usual(line) : matched(pattern.get().groupsIn(line)));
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

    /// {@return what a line says in one of the usual ways; numbers count beside a step, or a loss}
    static List<Said> usual(String line) {
        String text = line.length() > 2_000 ? line.substring(0, 2_000) : line;
        Matcher matcher = STEP.matcher(text);
        boolean found = matcher.find();
        if (!found) {
            matcher = BAR.matcher(text);
            found = matcher.find();
        }
        List<Said> all = new ArrayList<>();
        long step = found ? whole(matcher.group(1)) : -1;
        if (found) {
            all.add(new Said.Progress(step, Math.max(0, whole(matcher.group(2)))));
        } else if (!text.contains("loss")) {
            return all;
        }
        Matcher numbers = NUMBER.matcher(text);
        while (numbers.find()) {
            String name = numbers.group(1);
            if (!STEP.matcher(name + " 1").matches()) {
                number(numbers.group(2))
                        .ifPresent(value -> all.add(new Said.Scalar(name, value, step)));
            }
        }
        Matcher rate = RATE.matcher(text);
        if (rate.find()) {
            String unit = rate.group(2).equals("it") ? "steps" : rate.group(2);
            number(rate.group(1))
                    .ifPresent(
                            value -> all.add(new Said.Scalar(unit + "_per_second", value, step)));
        }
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
