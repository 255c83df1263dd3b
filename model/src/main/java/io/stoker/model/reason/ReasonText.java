package io.stoker.model.reason;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Locale;
import java.util.function.LongFunction;

/// The parts that the messages of several reasons share.
public final class ReasonText {
    private ReasonText() {}

    /// {@return a whole number, or one with three decimals}
    public static String gpus(long milli) {
        return milli % 1_000 == 0
                ? Long.toString(milli / 1_000)
                : String.format(Locale.ROOT, "%.3f", milli / 1_000.0);
    }

    /// {@return thousandths as a number without trailing zeros}
    public static String decimal(long milli) {
        return BigDecimal.valueOf(milli, 3).stripTrailingZeros().toPlainString();
    }

    public static String hours(long gpuMillis) {
        return String.format(Locale.ROOT, "%.2f", gpuMillis / 3_600_000.0);
    }

    /// @param until `Long.MAX_VALUE` for no end
    public static String span(long from, long until) {
        return "from %s %s"
                .formatted(
                        Instant.ofEpochMilli(from),
                        until == Long.MAX_VALUE ? "on" : "to " + Instant.ofEpochMilli(until));
    }

    /// {@return a worker's message as its gang's attempt quotes it}
    public static String ofRank(int rank, String message) {
        return "rank %d: %s".formatted(rank, message);
    }

    /// @param max with its unit
    public static String limit(String max, String used, String wanted) {
        return "has a limit of %s%s; this job needs %s"
                .formatted(max, used.equals("0") ? "" : ", with %s in use".formatted(used), wanted);
    }

    /// A queue's budget, in the unit of `amount`.
    public record Budget(long total, long spent, long committed, long wanted, long refillsAt) {

        /// {@return the message, without the amounts that round to zero}
        public String message(String queue, LongFunction<String> amount, String unit) {
            String zero = amount.apply(0);
            var used = new ArrayList<String>();
            if (!amount.apply(spent).equals(zero)) {
                used.add(amount.apply(spent) + " spent");
            }
            if (!amount.apply(committed).equals(zero)) {
                used.add(amount.apply(committed) + " committed to running jobs");
            }
            return "queue %s has a budget of %s%s%s; the budget resets at %s"
                    .formatted(
                            queue,
                            amount.apply(total) + unit,
                            used.isEmpty() ? "" : ", with " + String.join(" and ", used),
                            amount.apply(wanted).equals(zero)
                                    ? ""
                                    : "; this job needs " + amount.apply(wanted),
                            Instant.ofEpochMilli(refillsAt));
        }
    }
}
