package io.stoker.server.view;

import io.stoker.api.service.KeyBudgets;
import io.stoker.model.key.TokenScope;
import io.stoker.model.usage.UsageEntry;
import java.util.HashMap;
import java.util.Map;

/// What keys have used of their budgets, as of one moment.
public final class SpentTokens {
    private final Map<String, UsageEntry.Spent> byKey = new HashMap<>();
    private final long now;

    public SpentTokens(Views views, long now) {
        this.now = now;
        for (UsageEntry entry : views.resources(UsageEntry.KIND, UsageEntry.class)) {
            if (entry instanceof UsageEntry.Spent spent) {
                byKey.put(spent.key(), spent);
            }
        }
    }

    /// {@return a key's tokens in the present period}
    public KeyBudgets.Spent of(String key, TokenScope scope) {
        long periodAt = scope.period().startAt(now);
        UsageEntry.Spent spent = byKey.get(key);
        return new KeyBudgets.Spent(
                key, periodAt, spent == null || spent.periodAt() < periodAt ? 0 : spent.tokens());
    }
}
