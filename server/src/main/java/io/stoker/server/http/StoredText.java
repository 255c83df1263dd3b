package io.stoker.server.http;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Rewords messages for display. The state machine stores them, so their source must not change: a
/// journal has to replay to the same state.
public final class StoredText {
    private static final Pattern TOO_LARGE =
            Pattern.compile(
                    "workers: (\\d+) asked for, but at most (\\d+) such workers fit on this cluster");
    private static final Pattern WANTS =
            Pattern.compile(
                    "each wants (.{1,40}?) GPUs(.*?), (\\d+) thousandths of a core, (\\d+) MiB");

    private StoredText() {}

    /// {@return the message with right plurals and units, and without amounts of zero}
    public static String plain(String message) {
        if (!message.contains("each wants ")) {
            return LimitText.plain(message);
        }
        String counted = TOO_LARGE.matcher(message).replaceAll(StoredText::tooLarge);
        return WANTS.matcher(counted).replaceAll(found -> Matcher.quoteReplacement(needs(found)));
    }

    private static String tooLarge(MatchResult found) {
        String fit =
                switch (found.group(2)) {
                    case "0" -> "no such worker fits";
                    case "1" -> "at most 1 such worker fits";
                    default -> "at most %s such workers fit".formatted(found.group(2));
                };
        return "workers: %s requested, but %s on this cluster".formatted(found.group(1), fit);
    }

    private static String needs(MatchResult found) {
        List<String> parts = new ArrayList<>();
        if (!found.group(1).equals("0")) {
            parts.add(amount(found.group(1), "GPU") + found.group(2));
        }
        BigDecimal cores = new BigDecimal(found.group(3)).movePointLeft(3);
        if (cores.signum() > 0) {
            parts.add(amount(cores.stripTrailingZeros().toPlainString(), "core"));
        }
        if (!found.group(4).equals("0")) {
            parts.add(found.group(4) + " MiB of memory");
        }
        return "each needs " + (parts.isEmpty() ? "room" : String.join(", ", parts));
    }

    static String amount(String number, String unit) {
        return number + " " + unit + (number.equals("1") ? "" : "s");
    }
}
