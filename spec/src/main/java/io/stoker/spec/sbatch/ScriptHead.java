package io.stoker.spec.sbatch;

import java.util.ArrayList;
import java.util.List;

/// The comments at the head of a script that say something: `#SBATCH` and `#STOKER` lines before
/// the first line that is neither a comment nor blank.
///
/// @param slurm words of `#SBATCH` lines, line by line
/// @param stoker words of `#STOKER` lines
/// @param late `#SBATCH` lines behind the first command, which are comments
record ScriptHead(List<List<Word>> slurm, List<Word> stoker, List<Integer> late) {
    private static final String SLURM = "#SBATCH";
    private static final String STOKER = "#STOKER";

    static ScriptHead read(String script) throws Misuse {
        List<List<Word>> slurm = new ArrayList<>();
        List<Word> stoker = new ArrayList<>();
        List<Integer> late = new ArrayList<>();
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
            }
        }
        return new ScriptHead(slurm, stoker, late);
    }
}
