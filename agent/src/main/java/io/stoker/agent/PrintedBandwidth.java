package io.stoker.agent;

import java.util.OptionalDouble;
import java.util.regex.Pattern;

/// Reads the bandwidth from the output of a node test.
final class PrintedBandwidth {
    private static final String NUMBER = "(\\d{1,18}(?:\\.\\d{1,18})?(?:[eE][-+]?\\d{1,2})?)";
    private static final Pattern NCCL_TESTS =
            Pattern.compile("Avg bus bandwidth\\s*+:\\s*+" + NUMBER);
    private static final Pattern LAST =
            Pattern.compile("(?<![\\w.,-])" + NUMBER + "(?: ?[A-Za-z]{1,6}(?:/s|/sec|ps))?\\z");

    private PrintedBandwidth() {}

    /// {@return the last average of nccl-tests, or else the number that ends the output}
    static OptionalDouble in(String output) {
        Pattern pattern = NCCL_TESTS.matcher(output).find() ? NCCL_TESTS : LAST;
        return pattern.matcher(output.strip())
                .results()
                .mapToDouble(match -> Double.parseDouble(match.group(1)))
                .reduce((_, later) -> later);
    }
}
