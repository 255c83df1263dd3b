package io.stoker.spec.document;

import io.stoker.model.setting.SettingRow;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.function.Function;

/// Refuses a limit without a unit that is too small for any job. Its author has meant minutes or
/// hours, as Slurm reads `--time 30`, or GiB.
public final class BareNumbers {
    private static final int MIN_SECONDS = 300;
    private static final int MIN_MIB = 256;

    private BareNumbers() {}

    public static void requireTimeUnit(Fields fields, String name) {
        require(fields, name, BareNumbers::timeProblem);
    }

    public static void requireSizeUnit(Fields fields, String name) {
        require(fields, name, BareNumbers::sizeProblem);
    }

    /// {@return what is wrong with the time limit or memory that a queue gives its jobs}
    public static Optional<String> problem(SettingRow row, String text) {
        return switch (row.experimentKey()) {
            case "defaultTime", "maxTime" -> timeProblem(text);
            case "memoryPerGpu" -> sizeProblem(text);
            default -> Optional.empty();
        };
    }

    private static void require(
            Fields fields, String name, Function<String, Optional<String>> problem) {
        if (fields.tree(name).orElse(null) instanceof Tree.Scalar value) {
            problem.apply(value.text()).ifPresent(message -> fields.wrong(name, message));
        }
    }

    private static Optional<String> timeProblem(String text) {
        return problem(text.strip(), MIN_SECONDS, "%1$ss, %1$sm or %1$sh");
    }

    private static Optional<String> sizeProblem(String text) {
        return problem(text.strip(), MIN_MIB, "%1$sMiB or %1$sGiB");
    }

    private static Optional<String> problem(String text, int least, String spellings) {
        return Quantities.number(text)
                .filter(number ->
                        number.signum() > 0 && number.compareTo(BigDecimal.valueOf(least)) < 0)
                .map(_ ->
                        "expected a unit after a number below %d, found %s; write %s"
                                .formatted(least, text, spellings.formatted(text)));
    }
}
