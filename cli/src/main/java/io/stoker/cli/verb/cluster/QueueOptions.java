package io.stoker.cli.verb.cluster;

import io.stoker.api.policy.QueueChange;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Options;
import io.stoker.cli.output.Spans;
import io.stoker.spec.document.Quantities;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// What a queue is allowed, as options.
final class QueueOptions {

    /// An option whose value is a number of GPUs.
    ///
    /// @param without what the field holds for `none` or `any`
    private record Gpus(String option, long without, String description) {}

    private static final List<Gpus> GPUS =
            List.of(
                    new Gpus("--quota", 0, "Guaranteed GPUs, including child queues; or none."),
                    new Gpus(
                            "--borrow",
                            -1,
                            "Maximum idle GPUs it may borrow beyond its quota; or any."),
                    new Gpus(
                            "--lend",
                            -1,
                            "Maximum idle GPUs of its quota that other queues may borrow; or any."),
                    new Gpus("--max-gpus", 0, "Maximum GPUs in use by its jobs; or none."),
                    new Gpus("--max-gpus-per-user", 0, "Maximum GPUs in use per user; or none."));

    private static final long MOST_JOBS = 1_000_000_000;

    private static final Pattern BUDGET =
            Pattern.compile("(\\d{1,9}(?:\\.\\d{1,6})?)/(\\d{1,5}(?:\\.\\d{1,3})?[hd])");

    private QueueOptions() {}

    static void declare(CommandSpec spec) {
        AdmissionOptions.declare(spec);
        Options.text(spec, "N", "Share relative to sibling queues, 1 to 1000000.", "--weight");
        for (Gpus each : GPUS) {
            Options.text(spec, "GPUS", each.description(), each.option());
        }
        Options.text(spec, "N", "Maximum running jobs; or none.", "--max-jobs");
        Options.text(spec, "N", "Maximum running jobs per user; or none.", "--max-jobs-per-user");
        Options.text(
                spec,
                "HOURS/WINDOW",
                "GPU-hours for each window, such as 100/24h or 5000/7d; or none.",
                "--budget");
        Options.text(
                spec,
                "DOLLARS/WINDOW",
                "Dollars for each window, such as 500/24h or 20000/30d; or none.",
                "--budget-dollars");
        Options.text(
                spec,
                "MODE",
                "Whether a spent budget stops jobs that declare no run time: hard (default) or soft.",
                "--budget-mode");
        Options.text(
                spec,
                "SIZE",
                "Maximum total memory of its jobs, such as 2Ti; or none.",
                "--max-memory");
        Options.text(
                spec,
                "RATE",
                "Maximum total network bandwidth of its jobs, such as 400Gbps; or none.",
                "--max-network");
        Options.text(
                spec,
                "SIZE",
                "Maximum total scratch and checkpoint space of its jobs; or none.",
                "--max-storage");
        Options.text(
                spec,
                "NAME",
                "Ordering policy for its jobs; or cluster for the cluster's policy.",
                "--order");
        Options.text(
                spec,
                "NAME",
                "Placement policy for its jobs; or cluster for the cluster's policy.",
                "--place");
        Options.flag(spec, "Let a quota or limit fall below what its jobs use now.", "--below-use");
    }

    /// {@return what the options name; the rest is null}
    static QueueChange read(Arguments arguments) {
        Integer weight = arguments.whole("--weight", 1, 1_000_000).map(Long::intValue).orElse(null);
        Optional<Budget> budget =
                arguments
                        .text("--budget")
                        .map(text -> budget("--budget", "GPU-hours", 3_600, text));
        Optional<Budget> dollars =
                arguments
                        .text("--budget-dollars")
                        .map(text -> budget("--budget-dollars", "dollars", 1, text));
        return new QueueChange(
                null,
                weight,
                gpus(arguments, "--quota"),
                gpus(arguments, "--borrow"),
                gpus(arguments, "--lend"),
                gpus(arguments, "--max-gpus"),
                jobs(arguments, "--max-jobs"),
                gpus(arguments, "--max-gpus-per-user"),
                jobs(arguments, "--max-jobs-per-user"),
                budget.map(Budget::amount).orElse(null),
                budget.map(Budget::windowSeconds).orElse(null),
                policy(arguments, "--order"),
                policy(arguments, "--place"),
                arguments.has("--below-use") ? Boolean.TRUE : null,
                dollars.map(Budget::amount).orElse(null),
                dollars.map(Budget::windowSeconds).orElse(null),
                amount(arguments, "--max-memory", "512Gi", Quantities::memoryMib),
                amount(arguments, "--max-network", "400Gbps", Quantities::networkMbps),
                amount(arguments, "--max-storage", "2Ti", Quantities::memoryMib),
                AdmissionOptions.read(arguments),
                arguments.text("--budget-mode").map(QueueOptions::isHard).orElse(null));
    }

    private static boolean isHard(String mode) {
        if (!List.of("hard", "soft").contains(mode)) {
            throw CliFailure.usage("--budget-mode: expected hard or soft, found " + mode);
        }
        return mode.equals("hard");
    }

    static @Nullable Long amount(
            Arguments arguments,
            String option,
            String example,
            Function<String, OptionalLong> parser) {
        return arguments
                .text(option)
                .map(text ->
                        text.equals("none")
                                ? 0
                                : parser.apply(text)
                                        .orElseThrow(() ->
                                                CliFailure.usage(
                                                        "%s: expected an amount such as %s, or none; found %s"
                                                                .formatted(option, example, text))))
                .orElse(null);
    }

    private static @Nullable Long gpus(Arguments arguments, String option) {
        Gpus known =
                GPUS.stream().filter(each -> each.option().equals(option)).findAny().orElseThrow();
        return arguments.text(option).map(text -> milli(known, text)).orElse(null);
    }

    private static @Nullable String policy(Arguments arguments, String option) {
        return arguments.text(option).map(text -> text.equals("cluster") ? "" : text).orElse(null);
    }

    static @Nullable Integer jobs(Arguments arguments, String option) {
        if ("none".equals(arguments.textOrNull(option))) {
            return 0;
        }
        return arguments.whole(option, 1, MOST_JOBS).map(Long::intValue).orElse(null);
    }

    private record Budget(double amount, double windowSeconds) {}

    private static Budget budget(String option, String unit, long factor, String text) {
        if (text.equals("none")) {
            return new Budget(0, 0);
        }
        Matcher matcher = BUDGET.matcher(text);
        if (!matcher.matches()) {
            throw CliFailure.usage(
                    "%s: expected %s and a window such as 100/24h or 5000/7d, or none; found %s"
                            .formatted(option, unit, text));
        }
        return new Budget(
                new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(factor)).doubleValue(),
                Spans.millis(matcher.group(2)) / 1_000.0);
    }

    private static long milli(Gpus option, String text) {
        String word = option.without() == 0 ? "none" : "any";
        if (text.equals(word)) {
            return option.without();
        }
        try {
            BigDecimal milli = new BigDecimal(text).movePointRight(3);
            if (milli.signum() >= 0
                    && milli.compareTo(BigDecimal.valueOf(1_000_000_000_000L)) <= 0) {
                return milli.longValueExact();
            }
        } catch (ArithmeticException notAThousandth) {
            // answered below
        } catch (NumberFormatException notANumber) {
            // answered below
        }
        throw CliFailure.usage(
                "%s: expected GPUs such as 8 or 0.5, or %s; found %s"
                        .formatted(option.option(), word, text));
    }
}
