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
                    new Gpus("--quota", 0, "GPUs it may count on, with those below it; or none."),
                    new Gpus(
                            "--borrow",
                            -1,
                            "GPUs it may hold beyond its quota while others leave them idle; or any."),
                    new Gpus(
                            "--lend",
                            -1,
                            "GPUs of its quota that others may hold while it leaves them idle; or any."),
                    new Gpus(
                            "--max-gpus",
                            0,
                            "GPUs its jobs may hold together; or none for no limit."),
                    new Gpus("--max-gpus-per-user", 0, "The same for each user's jobs in it."));

    private static final long MOST_JOBS = 1_000_000_000;

    private static final Pattern BUDGET =
            Pattern.compile("(\\d{1,9}(?:\\.\\d{1,6})?)/(\\d{1,5}(?:\\.\\d{1,3})?[hd])");

    private QueueOptions() {}

    static void declare(CommandSpec spec) {
        Options.text(
                spec, "N", "Its share against the queues beside it, 1 to 1000000.", "--weight");
        for (Gpus each : GPUS) {
            Options.text(spec, "GPUS", each.description(), each.option());
        }
        Options.text(spec, "N", "Its jobs that may hold a place at once; or none.", "--max-jobs");
        Options.text(spec, "N", "The same for each user's jobs in it.", "--max-jobs-per-user");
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
                "SIZE",
                "Memory its jobs may hold together, such as 2Ti; or none.",
                "--max-memory");
        Options.text(
                spec,
                "RATE",
                "Network bandwidth its jobs may hold together, such as 400Gbps; or none.",
                "--max-network");
        Options.text(
                spec,
                "SIZE",
                "Scratch space and checkpoints of its jobs together; or none.",
                "--max-storage");
        Options.text(spec, "NAME", "The order of its own jobs; or cluster.", "--order");
        Options.text(spec, "NAME", "The placement of its jobs; or cluster.", "--place");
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
                amount(arguments, "--max-storage", "2Ti", Quantities::memoryMib));
    }

    private static @Nullable Long amount(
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

    private static @Nullable Integer jobs(Arguments arguments, String option) {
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
