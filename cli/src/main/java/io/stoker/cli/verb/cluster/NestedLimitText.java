package io.stoker.cli.verb.cluster;

import io.stoker.api.policy.LimitUse;
import io.stoker.api.policy.Queue;
import io.stoker.model.reason.ReasonText;
import io.stoker.model.text.Plural;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// What a queue shares with the queues above and below it, and its budget per user.
final class NestedLimitText {

    private static final int USERS_SHOWN = 10;

    private NestedLimitText() {}

    /// @param mode follows the queue's own budget
    static List<String> lines(Queue queue, String mode) {
        List<String> lines = new ArrayList<>();
        for (LimitUse one :
                Objects.requireNonNullElse(queue.status().limits(), List.<LimitUse>of())) {
            if (!one.queue().equals(queue.metadata().name())) {
                lines.add("  bound by %s: %s %s".formatted(one.queue(), one.setting(), text(one)));
            } else if (one.setting().equals("budget-per-user")) {
                lines.add("  budget per user " + text(one) + mode);
                Objects.requireNonNullElse(queue.status().spentPerUser(), Map.<String, Double>of())
                        .entrySet()
                        .stream()
                        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                        .limit(USERS_SHOWN)
                        .forEach(user ->
                                lines.add(
                                        "    %s has spent %s"
                                                .formatted(
                                                        user.getKey(),
                                                        number(user.getValue() / 3_600))));
            }
        }
        return lines;
    }

    static Optional<String> subtree(Queue.Status status) {
        return Optional.ofNullable(status.subtree())
                .map(all ->
                        "  with the queues below: %s, %d running, %d starting, %d pending"
                                .formatted(
                                        Plural.of(ReasonText.gpus(all.heldGpuMilli()), "GPU"),
                                        all.running(),
                                        all.scheduled(),
                                        all.pending()));
    }

    private static String text(LimitUse one) {
        return (one.used() == null ? "" : number(one.used()) + " of ")
                + number(one.limit())
                + " "
                + one.unit()
                + (one.resetsAt() == null ? "" : ", resets at " + one.resetsAt());
    }

    private static String number(double value) {
        return BigDecimal.valueOf(value)
                .setScale(3, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }
}
