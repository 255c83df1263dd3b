package io.stoker.simulator.whatif;

import io.stoker.model.PolicySpec;
import io.stoker.scheduler.state.Policies;
import java.math.BigDecimal;
import java.util.Map;

/// The keys of `stoker policy`, with their values as text.
final class PolicyKeys {

    private static final long MOST_SECONDS = 31_536_000;

    private PolicyKeys() {}

    /// {@return the policies with these changes; whether an order or a placement of a name exists
    /// says whoever takes them}
    ///
    /// @throws IllegalArgumentException for a key that there is not, or a value of a wrong kind
    static PolicySpec changed(PolicySpec policy, Map<String, String> values) {
        PolicySpec.Builder changed = policy.toBuilder();
        values.forEach((key, value) -> set(changed, key, value));
        return changed.build();
    }

    private static void set(PolicySpec.Builder policy, String key, String value) {
        switch (key) {
            case "order" -> policy.order(value);
            case "place" -> policy.place(value);
            case "backfill" -> policy.backfill(value);
            case "backfillDepth" ->
                    policy.backfillDepth(whole(key, value, PolicySpec.MAX_BACKFILL_DEPTH));
            case "weights" -> policy.weights(value);
            case "preemption" -> policy.preemption(value);
            case "defragment" -> policy.defragment(value);
            case "health" -> policy.health(value);
            case "recovery" -> policy.recovery(value);
            case "elastic" -> policy.elastic(truth(key, value));
            case "strict" -> policy.strict(truth(key, value));
            case "ageingPerHour" ->
                    policy.ageingPerHour(
                            (int) (thousandths(key, value, Policies.MOST_AGEING_PER_HOUR) / 1_000));
            case "reserveAfterSeconds" ->
                    policy.reserveAfterMillis(thousandths(key, value, MOST_SECONDS));
            case "usageHalfLifeSeconds" ->
                    policy.usageHalfLifeMillis(thousandths(key, value, MOST_SECONDS));
            default ->
                    throw new IllegalArgumentException(
                            ("--set: there is no policy \"%s\"; there is order, place, backfill, backfillDepth, preemption, defragment,"
                                            + " health, recovery, elastic, strict, ageingPerHour, reserveAfterSeconds, usageHalfLifeSeconds, weights")
                                    .formatted(key));
        }
    }

    private static boolean truth(String key, String value) {
        return switch (value) {
            case "on", "true" -> true;
            case "off", "false" -> false;
            default ->
                    throw new IllegalArgumentException(
                            "--set %s: expected on or off, found %s".formatted(key, value));
        };
    }

    private static int whole(String key, String value, int maximum) {
        if (!value.matches("[0-9]{1,9}") || Integer.parseInt(value) > maximum) {
            throw new IllegalArgumentException(
                    "--set %s: expected a whole number from 0 to %d, found %s"
                            .formatted(key, maximum, value));
        }
        return Integer.parseInt(value);
    }

    private static long thousandths(String key, String value, long most) {
        try {
            BigDecimal number = new BigDecimal(value);
            if (number.signum() >= 0 && number.compareTo(BigDecimal.valueOf(most)) <= 0) {
                return number.movePointRight(3).longValue();
            }
        } catch (NumberFormatException notANumber) {
            // Answered below.
        }
        throw new IllegalArgumentException(
                "--set %s: expected a number from 0 to %d, found %s".formatted(key, most, value));
    }
}
