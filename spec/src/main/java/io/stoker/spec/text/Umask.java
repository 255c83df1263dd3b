package io.stoker.spec.text;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The umask of whoever calls `sbatch` or `srun`. As under Slurm it travels in a variable, whatever
/// `--export` says, and a caller who sets that variable overrides it.
public final class Umask {
    public static final String VARIABLE = "SLURM_UMASK";

    /// An agent's own under systemd, so a submission need not name it.
    private static final String USUAL = "0022";

    private Umask() {}

    /// {@return the octal digits in these variables, if they are valid}
    public static Optional<String> in(Map<String, String> variables) {
        return Optional.ofNullable(variables.get(VARIABLE))
                .map(String::strip)
                .filter(digits -> digits.matches("0?[0-7]{1,3}"));
    }

    /// {@return the variables with this process's umask, where the system tells it}
    public static Map<String, String> addOwn(Map<String, String> environment) {
        Map<String, String> all = new TreeMap<>(environment);
        try {
            Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("Umask:") && !line.endsWith(USUAL))
                    .forEach(line -> all.putIfAbsent(VARIABLE, line.replaceAll("\\D", "")));
        } catch (IOException notLinux) {
            // The job gets its agent's.
        }
        return all;
    }
}
