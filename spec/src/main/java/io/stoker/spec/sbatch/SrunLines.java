package io.stoker.spec.sbatch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the `srun` options in a script's text that would fail once the job runs, so that the job
/// does not wait in its queue for that. The shell's language is not interpreted: what a variable
/// holds is seen only where it is written out.
final class SrunLines {
    private static final Pattern SRUN = Pattern.compile("(?<![\\w.$-])srun\\s");
    private static final Pattern TEXT_ONLY = Pattern.compile("\\s*(#|(echo|printf)\\s[^|;&]*$)");
    private static final Pattern COMMENT = Pattern.compile("\\s#.*");
    private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'|\\$\\([^()]*\\)");

    private static final Pattern ASKS_GPUS = Pattern.compile("--(gpus|gres=gpu).*(?<![=:]0)");
    private static final String NO_GPUS =
            "the job asks for no GPUs; add #SBATCH --gpus-per-node=N or --exclusive";

    private SrunLines() {}

    /// {@return a [Fate#REFUSED] note for the first option of each line that is certain to fail,
    /// and a warning for each that may}
    static List<Note> check(String script, boolean hasGpus) {
        List<Note> notes = new ArrayList<>();
        List<String> lines = script.lines().toList();
        boolean hasSteps = SRUN.matcher(script).find();
        int next = 0;
        while (hasSteps && next < lines.size()) {
            String origin = "line " + (next + 1);
            StringBuilder line = new StringBuilder(lines.get(next++));
            if (TEXT_ONLY.matcher(line).lookingAt()) {
                continue;
            }
            while (!line.isEmpty()
                    && line.charAt(line.length() - 1) == '\\'
                    && next < lines.size()) {
                line.setLength(line.length() - 1);
                line.append(lines.get(next++));
            }
            check(COMMENT.matcher(line).replaceFirst(""), origin, hasGpus, notes)
                    .ifPresent(notes::add);
        }
        return notes;
    }

    /// @param ignored gets a warning for each ignored option that the script may rely on
    private static Optional<Note> check(
            String line, String origin, boolean hasGpus, List<Note> ignored) {
        Matcher srun = SRUN.matcher(line);
        // A line may hold very many words; each start of a step is read up to its program only.
        for (int steps = 0; steps < 16 && srun.find(); steps++) {
            Optional<Note> note = options(line.substring(srun.end()), origin, hasGpus, ignored);
            if (note.isPresent()) {
                return note;
            }
        }
        return Optional.empty();
    }

    private static Optional<Note> options(
            String text, String origin, boolean hasGpus, List<Note> ignored) {
        try {
            // Quotes may close on another line, or have opened before `srun`.
            String plain =
                    QUOTED.matcher(text)
                            .replaceAll(
                                    found -> found.group().matches("(?s).*\\s.*") ? "\\$x" : "$0");
            String command = plain.split("[;|&)`]", 2)[0];
            List<Word> words = Word.cut(command.replaceAll("[\"']", ""), origin);
            while (!words.isEmpty()) {
                OptionWords.Read read = SrunOptions.read(words);
                for (GivenOption given : read.given()) {
                    SrunOptions.ignored(given)
                            .ifPresent(instead ->
                                    ignored.add(
                                            Note.warning(
                                                    origin,
                                                    "srun " + given.text(),
                                                    "ignored: " + instead)));
                    if (!hasGpus && ASKS_GPUS.matcher(given.text()).matches()) {
                        ignored.add(Note.warning(origin, "srun " + given.text(), NO_GPUS));
                    }
                    boolean computed =
                            given.option().name().equals("mpi") && given.value().contains("$");
                    Optional<String> why = SrunOptions.refusal(given).filter(_ -> !computed);
                    if (why.isPresent()) {
                        return Optional.of(
                                new Note(Fate.REFUSED, origin, "srun " + given.text(), why.get()));
                    }
                }
                for (OptionWords.Unknown unknown : read.unknown()) {
                    if (!unknown.word().text().contains("$")) {
                        return Optional.of(
                                Note.warning(
                                        origin,
                                        "srun " + unknown.word().text(),
                                        "`srun` will refuse it as unknown" + unknown.hint()));
                    }
                }
                List<Word> rest = read.rest();
                // A variable may hold more options.
                boolean more =
                        !rest.isEmpty()
                                && rest.getFirst().text().matches("(?i)\\$.*(srun|slurm).*");
                words = more ? rest.subList(1, rest.size()) : List.of();
            }
        } catch (Misuse unreadable) {
            return Optional.empty(); // The shell may make sense of it.
        }
        return Optional.empty();
    }
}
