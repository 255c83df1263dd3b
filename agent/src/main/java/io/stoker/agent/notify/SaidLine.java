package io.stoker.agent.notify;

import io.stoker.model.JobSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads one line of the file that `$STOKER_NOTIFY` names:
///
/// ```
/// checkpoint --step N --path P [--bytes B] [--seconds S] [--part I/N]
/// checkpoint refused --reason TEXT
/// progress --step N [--of M] [--loss X] [--samples-per-second Y] [--step-seconds Z]
/// scalar NAME VALUE --step N
/// joined
/// ```
///
/// A value reaches to the next option, so a path may hold spaces without quotes.
public final class SaidLine {

    /// Name of the number that `--loss` gives.
    public static final String LOSS = "loss";

    /// Name of the number that `--samples-per-second` gives.
    public static final String SAMPLES_PER_SECOND = "samples_per_second";

    /// Name of the number that `--step-seconds` gives: time that this worker's own part of a step
    /// took, without waiting for others.
    public static final String STEP_SECONDS = "step_seconds";

    private static final Pattern PART = Pattern.compile("(\\d{1,9})/(\\d{1,9})");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_./:-]{1,100}");
    private static final String VERBS =
            "expected a line that begins with checkpoint, progress, scalar or joined, found '%s'";

    private final List<String> words = new ArrayList<>();
    private final Map<String, String> options = new LinkedHashMap<>();

    private SaidLine(String line, List<String> known) {
        String option = "";
        StringBuilder value = new StringBuilder();
        for (String word : line.split(" ")) {
            if (known.contains(word)) {
                put(option, value);
                option = word;
            } else if (word.startsWith("--") && value.isEmpty()) {
                throw new IllegalArgumentException(
                        "expected the options %s, found %s"
                                .formatted(String.join(", ", known), word));
            } else if (!option.isEmpty()) {
                value.append(value.isEmpty() ? "" : " ").append(word);
            } else if (!word.isEmpty()) {
                words.add(word);
            }
        }
        put(option, value);
    }

    private void put(String option, StringBuilder value) {
        if (!option.isEmpty()) {
            options.put(option, value.toString().strip());
        }
        value.setLength(0);
    }

    /// {@return what a line says}
    ///
    /// @throws IllegalArgumentException that says what was expected
    public static List<Said> read(String line) {
        String text = line.strip();
        String verb = text.split(" ", 2)[0];
        return switch (verb) {
            case "checkpoint" -> List.of(checkpoint(text));
            case "joined" -> {
                if (!text.equals(verb)) {
                    throw new IllegalArgumentException(
                            "expected 'joined' alone, found '%s'".formatted(shortened(text)));
                }
                yield List.of(new Said.Joined());
            }
            case "progress" -> progress(text);
            case "scalar" -> List.of(scalar(text));
            default -> throw new IllegalArgumentException(VERBS.formatted(shortened(verb)));
        };
    }

    private static Said checkpoint(String text) {
        if (text.startsWith("checkpoint refused")) {
            SaidLine line = new SaidLine(text, List.of("--reason"));
            return new Said.Refusal(line.options.getOrDefault("--reason", ""));
        }
        SaidLine line =
                new SaidLine(text, List.of("--step", "--path", "--bytes", "--seconds", "--part"));
        line.requireWords(1, "checkpoint --step N --path P");
        String path = line.options.getOrDefault("--path", "");
        if (path.isEmpty()) {
            throw new IllegalArgumentException(
                    "expected --path with the checkpoint's file or directory, found none");
        }
        int part = 0;
        int parts = 1;
        if (line.options.containsKey("--part")) {
            Matcher matcher = PART.matcher(line.options.get("--part"));
            if (matcher.matches()) {
                part = Integer.parseInt(matcher.group(1));
                parts = Integer.parseInt(matcher.group(2));
            }
            if (!matcher.matches() || part >= parts || parts > JobSpec.MAX_WORKERS) {
                throw new IllegalArgumentException(
                        "--part: expected which part of how many, such as 0/8 to 7/8, found "
                                + shortened(line.options.get("--part")));
            }
            if (!line.options.containsKey("--step")) {
                throw new IllegalArgumentException(
                        "--part: expected --step beside it, which says what parts belong together");
            }
        }
        double seconds = line.number("--seconds", 0);
        if (!(seconds >= 0 && seconds < 1e9)) {
            throw new IllegalArgumentException(
                    "--seconds: expected how long saving took, found " + seconds);
        }
        return new Said.Checkpoint(
                line.whole("--step", -1),
                path,
                line.whole("--bytes", -1),
                line.options.containsKey("--seconds") ? Math.round(seconds * 1_000) : -1,
                part,
                parts);
    }

    private static List<Said> progress(String text) {
        SaidLine line =
                new SaidLine(
                        text,
                        List.of(
                                "--step",
                                "--of",
                                "--loss",
                                "--samples-per-second",
                                "--step-seconds"));
        line.requireWords(1, "progress --step N");
        if (!line.options.containsKey("--step")) {
            throw new IllegalArgumentException("expected --step with a whole number, found none");
        }
        long step = line.whole("--step", -1);
        List<Said> all = new ArrayList<>();
        all.add(new Said.Progress(step, Math.max(0, line.whole("--of", 0))));
        if (line.options.containsKey("--loss")) {
            all.add(new Said.Scalar(LOSS, line.number("--loss", 0), step));
        }
        if (line.options.containsKey("--samples-per-second")) {
            double rate = line.number("--samples-per-second", 0);
            all.add(new Said.Scalar(SAMPLES_PER_SECOND, rate, step));
        }
        if (line.options.containsKey("--step-seconds")) {
            double seconds = line.number("--step-seconds", 0);
            all.add(new Said.Scalar(STEP_SECONDS, seconds, step));
        }
        return all;
    }

    private static Said scalar(String text) {
        SaidLine line = new SaidLine(text, List.of("--step"));
        line.requireWords(3, "scalar NAME VALUE --step N");
        if (!NAME.matcher(line.words.get(1)).matches()) {
            throw new IllegalArgumentException(
                    "expected a name of up to 100 letters, digits and _./:-, found "
                            + shortened(line.words.get(1)));
        }
        return new Said.Scalar(
                line.words.get(1), number("VALUE", line.words.get(2)), line.whole("--step", -1));
    }

    private void requireWords(int count, String shape) {
        if (words.size() != count) {
            throw new IllegalArgumentException(
                    "expected '%s', found '%s'"
                            .formatted(shape, shortened(String.join(" ", words))));
        }
    }

    private long whole(String option, long otherwise) {
        if (!options.containsKey(option)) {
            return otherwise;
        }
        String value = options.get(option);
        try {
            long number = Long.parseLong(value);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException notWhole) {
            // Told below, as a negative one is.
        }
        throw new IllegalArgumentException(
                "%s: expected a whole number of 0 or more, found '%s'"
                        .formatted(option, shortened(value)));
    }

    private double number(String option, double otherwise) {
        return options.containsKey(option) ? number(option, options.get(option)) : otherwise;
    }

    /// Python writes `nan` and `inf` where Java reads `NaN` and `Infinity`.
    private static double number(String where, String value) {
        try {
            return switch (value) {
                case "nan" -> Double.NaN;
                case "inf" -> Double.POSITIVE_INFINITY;
                case "-inf" -> Double.NEGATIVE_INFINITY;
                default -> Double.parseDouble(value);
            };
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException(
                    "%s: expected a number, found '%s'".formatted(where, shortened(value)),
                    notANumber);
        }
    }

    private static String shortened(String text) {
        return text.length() <= 60 ? text : text.substring(0, 60) + "...";
    }
}
