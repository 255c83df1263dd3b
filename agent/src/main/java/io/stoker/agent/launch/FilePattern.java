package io.stoker.agent.launch;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of a file with Slurm's fields, such as `logs/%x-%A_%3a.out`, for `sbatch` and `srun`.
///
/// A number behind `%` pads with zeros. A name with a backslash has no fields. Whatever characters
/// a job's or a user's name holds, it stays one part of the path.
public final class FilePattern {
    private static final Pattern FIELD = Pattern.compile("%(\\d{0,9})([A-Za-z%])");
    private static final int MAX_WIDTH = 10;

    /// Slurm's `%a` outside of an array.
    private static final String NO_INDEX = "4294967294";

    private FilePattern() {}

    /// {@return whether the name differs between nodes or tasks}
    static boolean perWorker(String pattern) {
        return FIELD.matcher(pattern).results().anyMatch(one -> "nNt".contains(one.group(2)));
    }

    /// {@return the name with its fields filled in}
    ///
    /// @param variables Slurm's variables of whoever writes the file
    public static String fill(String pattern, Map<String, String> variables) {
        if (pattern.contains("\\")) {
            return pattern.replaceAll("\\\\(.?)", "$1");
        }
        return FIELD.matcher(pattern)
                .replaceAll(field -> {
                    char letter = field.group(2).charAt(0);
                    String value = value(letter, variables).orElse(field.group());
                    int width = Math.min(MAX_WIDTH, Integer.parseInt("0" + field.group(1)));
                    int digits = value.split("\\.", -1)[0].length();
                    boolean number = "AabJjnrst".indexOf(letter) >= 0 && value.matches("[\\d.]+");
                    return Matcher.quoteReplacement(
                            "0".repeat(number ? Math.max(0, width - digits) : 0) + value);
                });
    }

    private static Optional<String> value(char letter, Map<String, String> variables) {
        String job = variables.getOrDefault("SLURM_JOB_ID", "");
        String step = variables.getOrDefault("SLURM_STEP_ID", "");
        String index = variables.getOrDefault("SLURM_ARRAY_TASK_ID", NO_INDEX);
        return Optional.ofNullable(
                switch (letter) {
                    case '%' -> "%";
                    case 'A' -> variables.getOrDefault("SLURM_ARRAY_JOB_ID", job);
                    case 'a' -> index;
                    case 'b' -> index.substring(Math.max(0, index.length() - 1));
                    case 'J' -> step.isEmpty() ? job : job + "." + step;
                    case 'j' -> job;
                    case 'N' -> part(variables.getOrDefault("SLURMD_NODENAME", ""));
                    case 'n' -> variables.getOrDefault("SLURM_NODEID", "0");
                    case 'r' -> variables.getOrDefault("SLURM_RESTART_COUNT", "0");
                    case 's' -> step.isEmpty() ? "batch" : step;
                    case 't' -> variables.getOrDefault("SLURM_PROCID", "0");
                    case 'u' -> part(variables.getOrDefault("SLURM_JOB_USER", ""));
                    case 'x' -> part(variables.getOrDefault("SLURM_JOB_NAME", ""));
                    default -> null;
                });
    }

    private static String part(String name) {
        return name.matches("\\.\\.?") ? name.replace('.', '_') : name.replace('/', '_');
    }
}
