package io.stoker.agent.notify;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The numbers in one printed line. An evaluation's get a prefix: `val loss: 2` is `val_loss`.
final class PrintedMetrics {

    /// `loss=2.31`, `'loss': '2.31'`, `lm loss: 2.31E+00`, `loss: tensor(2.31)`, `loss 2.31`.
    private static final Pattern NUMBER =
            Pattern.compile(
                    "(?i)(?<name>[a-z][\\w./-]{0,60}+)"
                            + "(?:['\"]? {0,40}+[=:] {0,40}+"
                            + "(?:['\"]|tensor\\(|np\\.float\\d\\d\\()?"
                            + "|(?<=loss)[ │]{1,80}+(?=-?(?:\\d++[.e][\\d+-]|nan|inf)))"
                            + "(?<value>-?\\d{1,309}+(?:\\.\\d{1,24}+)?"
                            + "(?:e[+-]?\\d{1,3}+)?|-?(?:nan|inf(?:inity)?))"
                            + "(?![\\w:/.]|%\\|)");

    /// `14.4it/s`, `812 samples/s`.
    private static final Pattern RATE =
            Pattern.compile(
                    "(\\d{1,15}+(?:\\.\\d{1,9}+)?) ?(samples|tokens|images|steps|it)/s(?:ec)?\\b");

    /// A word that says whose numbers follow. It is no part of a path or of a run's name.
    private static final Pattern PHASE =
            Pattern.compile(
                    "(?i)(?:(?<![\\w./=-])|(?<=(?:mode|split|phase|stage)=))"
                            + "(?:(train)(?:ing)?|(eval)(?:uat(?:e|ing|ion))?"
                            + "|(val)(?:id(?:at(?:e|ing|ion))?)?|(test)(?:ing)?)(?![\\w./=-])");

    private static final Pattern OF_EVALUATION =
            Pattern.compile("(?i)(?:^|[_/.-])(?:eval|val|valid|validation|test)(?:$|[_/.-])");

    private static final Pattern NO_METRIC =
            Pattern.compile("(?i)(?:global_?)?(?:step|iteration|iter|it|batch)s?|v_num|cuda");

    private static final Pattern TRAINING_LOSS =
            Pattern.compile("(?i)(?:train(?:ing)?[_/])?loss(?:_step)?");

    private final Map<String, Double> values = new LinkedHashMap<>();
    private final String text;

    PrintedMetrics(String text) {
        this.text = text;
        String ofLine = "";
        int from = 0;
        for (Matcher number = NUMBER.matcher(text); number.find(); ) {
            String name = number.group("name");
            if (NO_METRIC.matcher(name).matches()) {
                continue;
            }
            String prefix = prefix(text.substring(from, number.start()), ofLine);
            // A word before the first loss holds for the rest of the line, a later one only once.
            if (prefix.isEmpty() || values.keySet().stream().noneMatch(PrintedMetrics::isLoss)) {
                ofLine = prefix;
            }
            from = number.end();
            boolean complete =
                    OF_EVALUATION.matcher(name).find() || name.matches("(?i)epoch|train.*");
            values.put(complete ? name : prefix + name, value(number.group("value")));
        }
    }

    static boolean namesEvaluation(String label) {
        return !prefix(label, "").isEmpty();
    }

    private static String prefix(String words, String otherwise) {
        String prefix = otherwise;
        for (Matcher phase = PHASE.matcher(words); phase.find(); ) {
            prefix = "";
            for (int group = 2; group <= phase.groupCount(); group++) {
                if (phase.group(group) instanceof String word) {
                    prefix = word.toLowerCase(Locale.ROOT) + "_";
                }
            }
        }
        return prefix;
    }

    private static double value(String text) {
        return Double.parseDouble(
                text.toLowerCase(Locale.ROOT)
                        .replace("nan", "NaN")
                        .replaceFirst("inf.*", "Infinity"));
    }

    private static boolean isLoss(String name) {
        return name.toLowerCase(Locale.ROOT).contains("loss");
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    boolean hasTrainingLoss() {
        return values.keySet().stream()
                .anyMatch(name -> isLoss(name) && !OF_EVALUATION.matcher(name).find());
    }

    /// {@return the named numbers}
    ///
    /// @param alsoAsLoss whether a `train_loss` is repeated as `loss`, which tables show first
    List<Said> scalars(long step, boolean alsoAsLoss) {
        List<Said> all = new ArrayList<>();
        values.forEach((name, value) -> all.add(new Said.Scalar(name, value, step)));
        values.entrySet().stream()
                .filter(one -> alsoAsLoss && TRAINING_LOSS.matcher(one.getKey()).matches())
                .findFirst()
                .ifPresent(one -> all.add(new Said.Scalar(SaidLine.LOSS, one.getValue(), step)));
        return all;
    }

    /// {@return the line's first rate, if it has one}
    List<Said> rate(long step) {
        Matcher rate = RATE.matcher(text);
        if (!rate.find()) {
            return List.of();
        }
        String unit = rate.group(2).equals("it") ? "steps" : rate.group(2);
        return List.of(new Said.Scalar(unit + "_per_second", value(rate.group(1)), step));
    }
}
