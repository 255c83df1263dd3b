package io.stoker.cli.output;

import io.stoker.api.cost.CostEstimate;
import io.stoker.api.table.CellText;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Estimated costs in words.
public final class CostText {
    private CostText() {}

    /// {@return a sentence; empty when the job would cost nothing or no price is known}
    public static Optional<String> estimate(@Nullable CostEstimate cost) {
        Double perHour = cost == null ? null : cost.dollarsPerHour();
        if (cost == null || perHour == null || perHour == 0) {
            return cost != null && perHour == null && cost.minDollarsPerHour() != null
                    ? Optional.of("Its cost is unknown: a GPU type that it may get has no price.")
                    : Optional.empty();
        }
        String text = "It would cost " + range(cost.minDollarsPerHour(), perHour) + " an hour";
        Double seconds = cost.seconds();
        Double total = cost.dollars();
        Double limit = cost.limitDollars();
        if (seconds != null && total != null) {
            text +=
                    ", %s in total for a run of %s"
                            .formatted(
                                    range(cost.minDollars(), total),
                                    CellText.clock(seconds.longValue()));
        }
        return Optional.of(
                text
                        + (limit == null || limit.equals(total)
                                ? "."
                                : ", and " + CellText.dollars(limit) + " at its time limit."));
    }

    private static String range(@Nullable Double min, double max) {
        return (min == null || min == max ? "" : CellText.dollars(min) + " to ")
                + CellText.dollars(max);
    }
}
