package io.stoker.model.key;

import java.util.Map;

/// The settings of a key that can change.
public final class KeySettings {
    public static final String RATE = "rate";
    public static final String MAX_OPEN = "maxOpen";
    public static final String TOKENS = "tokens";
    public static final String PERIOD = "period";

    private KeySettings() {}

    /// {@return the scope with the limits that `values` names}
    public static TokenScope merge(TokenScope known, Map<String, String> values) {
        return new TokenScope(
                known.kind(),
                known.grants(),
                values.get(RATE) instanceof String rate
                        ? Double.parseDouble(rate)
                        : known.requestsPerSecond(),
                values.get(MAX_OPEN) instanceof String open
                        ? Integer.parseInt(open)
                        : known.maxOpen(),
                values.get(TOKENS) instanceof String tokens
                        ? Long.parseLong(tokens)
                        : known.tokens(),
                values.get(PERIOD) instanceof String period
                        ? BudgetPeriod.valueOf(period)
                        : known.period());
    }
}
