package io.stoker.spec.sbatch;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Signals of Linux as Slurm's commands take them: a number, or a name in any case, with or without
/// `SIG`.
public final class SignalNames {
    private static final List<String> NAMES =
            List.of(
                    """
                    HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD
                    CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS\
                    """
                            .split("\\s"));
    private static final int LAST = 64;

    private SignalNames() {}

    /// {@return a signal's number; empty when the text names none}
    public static Optional<Integer> number(String text) {
        String name = text.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
        int number = text.matches("\\d{1,2}") ? Integer.parseInt(text) : NAMES.indexOf(name) + 1;
        return Optional.of(number).filter(one -> one >= 1 && one <= LAST);
    }

    /// {@return a signal's name without `SIG`, or its number where it has none}
    public static String name(int number) {
        return number >= 1 && number <= NAMES.size()
                ? NAMES.get(number - 1)
                : Integer.toString(number);
    }
}
