package io.stoker.spec.sbatch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The comments at the head of a script that say something: `#SBATCH` and `#STOKER` lines before
/// the first line that is neither a comment nor blank.
///
/// @param slurm words of `#SBATCH` lines, line by line
/// @param stoker words of `#STOKER` lines
/// @param late `#SBATCH` lines behind the first command, which are comments
/// @param unread notes about lines in the head that look like directives, and are none here
record ScriptHead(
        List<List<Word>> slurm, List<Word> stoker, List<Integer> late, List<Note> unread) {
    private static final Pattern FOREIGN =
            Pattern.compile(
                    "#(PBS|BSUB|MSUB|COBALT|FLUX|flux|PJM|OAR|SLURM|DW|BB|\\$|@)(?=[\\s:])");
    private static final Pattern MISSPELT = Pattern.compile("(?i)\\s*#(SBATCH|STOKER)\\s");
    private static final String SLURM = "#SBATCH";
    private static final String STOKER = "#STOKER";

    static ScriptHead read(String script) throws Misuse {
        List<List<Word>> slurm = new ArrayList<>();
        List<Word> stoker = new ArrayList<>();
        List<Integer> late = new ArrayList<>();
        Map<String, List<String>> unread = new LinkedHashMap<>();
        boolean head = true;
        int number = 0;
        for (String line : script.lines().toList()) {
            number++;
            head &= line.isBlank() || line.stripLeading().startsWith("#");
            String origin = "line " + number;
            if (!head) {
                if (line.startsWith(SLURM)) {
                    late.add(number);
                }
            } else if (line.startsWith(SLURM)) {
                slurm.add(Word.cut(line.substring(SLURM.length()), origin));
            } else if (line.startsWith(STOKER)) {
                stoker.addAll(Word.cut(line.substring(STOKER.length()), origin));
            } else {
                kind(line)
                        .ifPresent(kind ->
                                unread.computeIfAbsent(kind, _ -> new ArrayList<>()).add(origin));
            }
        }
        List<Note> notes = new ArrayList<>();
        unread.forEach((kind, lines) -> {
            String more = lines.size() > 1 ? " and %d more".formatted(lines.size() - 1) : "";
            String why =
                    "ignored: only #SBATCH and #STOKER, in capitals at the start of a line, are read";
            notes.add(new Note(Fate.IGNORED, lines.getFirst() + more, kind, why, true));
        });
        return new ScriptHead(slurm, stoker, late, notes);
    }

    private static Optional<String> kind(String line) {
        return Stream.of(FOREIGN.matcher(line), MISSPELT.matcher(line))
                .filter(Matcher::lookingAt)
                .map(found -> found.group().strip())
                .findFirst();
    }
}
