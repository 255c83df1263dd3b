package io.stoker.agent.notify;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the steps of a training from lines in the usual formats. Used by one thread at a time.
///
/// A log has many counters, because frameworks also draw bars while they load, evaluate and save.
/// The training's is the one beside which a training loss was printed. Until there is one, every
/// counter is believed whose name and position do not rule it out.
final class UsualProgress {
    private static final int MAX_LINE_CHARS = 2_000;
    private static final Pattern TERMINAL_CODE = Pattern.compile("\\e\\[[\\d;?]*+[A-Za-z]");

    /// After a bar below another one, tqdm moves the cursor back up.
    private static final String CURSOR_UP = "\033[A";

    /// `step 1200/5000`, `iteration 1200/ 5000`, `global_step=1200`, `Step [1200] of 5000`.
    private static final Pattern STEP =
            Pattern.compile(
                    "(?i)(?<![\\w.])(?:global[_ ]?)?(?:step|iteration|iter|it|batch)(?<plural>s)?"
                            + "['\"]?[\\s:=#\\[(]{0,9}(?<step>\\d{1,15}+)(?![.:]\\d|[\\w%])\\]?"
                            + "\\s{0,9}(?:(?:/|of)\\s{0,9}(?<of>\\d{1,15}+))?");

    /// `24%|##4 | 1200/5000 [01:23<04:10, 14.4it/s]` of tqdm, or the same of Rich.
    private static final Pattern BAR =
            Pattern.compile("[|━] *+(?<step>\\d{1,12}+)/(?<of>\\d{1,12}+) (?:\\[|\\d:)");

    /// A bar has no line break, so the program's next message follows it in the same line.
    private static final Pattern END_OF_BAR = Pattern.compile("/\\d++ \\[[^]]*+](?: *+\\e\\[A)?");

    private static final Pattern NOT_OF_LABEL = Pattern.compile("[|━].*|[^\\p{L}]");
    private static final Pattern EPOCH =
            Pattern.compile("(?i)^\\W*epoch\\W+(\\d{1,6})(?:/(\\d{1,6}))?");

    /// Bars for work around a training. Those of Hugging Face's Datasets count examples.
    private static final Pattern PREPARATION =
            Pattern.compile("(?i)\\b(?:(?:down|up)?load|sav|writ|fetch|resolv|sanity)| examples/s");

    /// The Trainer's summaries have a runtime, but not always a loss.
    private static final Pattern METRICS = Pattern.compile("(?i)loss|_runtime'");

    /// The last step that counted.
    private Said.Progress last = new Said.Progress(-1, 0);

    private @Nullable String trainingCounter;
    private @Nullable String lastBar;
    private boolean barIsFull;
    private boolean trains;
    private boolean lightning;
    private boolean stepIsNew;
    private boolean epochsFromZero;
    private boolean barPerEpoch;
    private boolean hasPlainLoss;

    /// {@return what the next line of the log says}
    List<Said> read(String line) {
        String whole = line.substring(0, Math.min(line.length(), MAX_LINE_CHARS));
        List<Said> all = new ArrayList<>();
        int from = 0;
        for (Matcher end = END_OF_BAR.matcher(whole); end.find(); from = end.end()) {
            all.addAll(readPart(whole.substring(from, end.end())));
        }
        all.addAll(readPart(whole.substring(from)));
        return all;
    }

    private List<Said> readPart(String part) {
        String text = TERMINAL_CODE.matcher(part).replaceAll("");
        lightning |= text.startsWith("Training: |") || text.contains(" v_num");
        Matcher words = STEP.matcher(text);
        Matcher bar = BAR.matcher(text);
        boolean hasWords = words.find();
        boolean hasBar = bar.find();
        boolean hasMetrics = METRICS.matcher(text).find();
        if (!hasWords && !hasBar && !hasMetrics) {
            return List.of();
        }
        PrintedMetrics metrics = new PrintedMetrics(text);
        boolean hasLoss = metrics.hasTrainingLoss();
        boolean counts =
                hasWords && (hasLoss || !isSetting(words))
                        ? countWords(words, text, hasLoss)
                        : hasBar && countBar(bar, text, part.endsWith(CURSOR_UP), hasLoss);
        if (hasLoss) {
            takeLastBarAsTraining(text);
        }
        List<Said> all = new ArrayList<>();
        if (counts) {
            stepIsNew = true;
            all.add(last);
            all.addAll(scalars(metrics, true));
            all.addAll(metrics.rate(last.step()));
        } else if (hasMetrics && !metrics.isEmpty()) {
            all.addAll(scalars(metrics, hasWords || hasBar));
        }
        return all;
    }

    /// Such as `Total optimization steps = 12`.
    private static boolean isSetting(Matcher words) {
        return words.group("plural") != null && words.group("of") == null;
    }

    /// A full bar may be an evaluation's, unless the Trainer's summary follows it.
    private void takeLastBarAsTraining(String text) {
        if (lastBar != null && (!barIsFull || text.contains("train_runtime"))) {
            trainingCounter = lastBar;
        }
    }

    private List<Said> scalars(PrintedMetrics metrics, boolean hasCounter) {
        // A chart keeps one value of a step, so a counter that has stopped must not lend its step.
        long step = hasCounter || stepIsNew ? last.step() : -1;
        stepIsNew &= hasCounter;
        hasPlainLoss |= metrics.has(SaidLine.LOSS);
        return metrics.scalars(step, !hasPlainLoss);
    }

    private boolean countWords(Matcher words, String text, boolean hasLoss) {
        if (hasLoss) {
            trainingCounter = "";
            lastBar = null;
        }
        return count(progress(words), text.substring(0, words.start()), hasLoss);
    }

    private boolean countBar(Matcher bar, String text, boolean nested, boolean hasLoss) {
        Said.Progress drawn = progress(bar);
        String label = text.substring(0, bar.start());
        String counter = NOT_OF_LABEL.matcher(label).replaceAll("") + "/" + drawn.of();
        if (hasLoss) {
            trainingCounter = counter;
        } else if (nested || PREPARATION.matcher(text).find()) {
            return false;
        }
        lastBar = PrintedMetrics.namesEvaluation(label) ? null : counter;
        barIsFull = drawn.step() >= drawn.of();
        if (trainingCounter != null && !trainingCounter.equals(counter)) {
            return false;
        }
        Matcher epoch = EPOCH.matcher(label);
        return epoch.find() ? countEpochs(epoch, drawn) : count(drawn, label, hasLoss);
    }

    /// A bar that begins anew in each epoch continues the count of the epochs before it.
    private boolean countEpochs(Matcher epoch, Said.Progress drawn) {
        long number = Long.parseLong(epoch.group(1));
        epochsFromZero |= lightning || number == 0;
        long before = epochsFromZero ? number : number - 1;
        barPerEpoch |= lightning || before > 0 && drawn.step() == 0;
        if (!barPerEpoch) {
            return count(drawn, "", true);
        }
        long step = before * drawn.of() + drawn.step();
        long of =
                epoch.group(2) == null
                        ? 0
                        : Math.max(step, Long.parseLong(epoch.group(2)) * drawn.of());
        // Lightning empties the bar before it changes the epoch's number.
        return drawn.step() > 0 && count(new Said.Progress(step, of), "", true);
    }

    /// An evaluation may name the training's step, or count its own batches.
    private boolean count(Said.Progress found, String label, boolean hasLoss) {
        boolean evaluates = !hasLoss && PrintedMetrics.namesEvaluation(label);
        boolean continues =
                found.step() >= last.step() && (found.of() == 0 || found.of() == last.of());
        if (evaluates && trains && !continues) {
            return false;
        }
        trains |= !evaluates;
        last = found;
        return true;
    }

    private static Said.Progress progress(Matcher found) {
        String of = found.group("of");
        return new Said.Progress(
                Long.parseLong(found.group("step")), of == null ? 0 : Long.parseLong(of));
    }
}
