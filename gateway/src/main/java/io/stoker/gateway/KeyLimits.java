package io.stoker.gateway;

import io.stoker.api.service.KeyBudgets;
import io.stoker.api.service.RoutingTable;
import io.stoker.control.route.Rates;
import io.stoker.control.route.TokenBucket;
import io.stoker.gateway.usage.UsageLedger;
import io.stoker.model.key.TokenScope;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Holds keys to their rates, open requests and token budgets. Belongs to the event loop.
final class KeyLimits {
    /// What one key uses at this gateway.
    static final class Use {
        private final TokenBucket requests = new TokenBucket();
        private int open;
        private TokenScope scope;

        private Use(TokenScope scope) {
            this.scope = scope;
        }

        TokenScope scope() {
            return scope;
        }

        void release() {
            open--;
        }
    }

    final UsageLedger ledger = new UsageLedger();
    private final Map<String, Use> uses = new HashMap<>();

    /// Forgets revoked keys.
    void update(RoutingTable table) {
        if (table.changed()) {
            uses.keySet().retainAll(Set.copyOf(table.tokenIds()));
        }
    }

    /// {@return what the request must release when it ends}
    ///
    /// @param spends whether it uses tokens
    Use admit(String key, TokenScope scope, boolean spends) {
        if (spends) {
            requireBudget(key, scope);
        }
        Use use = uses.computeIfAbsent(key, _ -> new Use(scope));
        if (scope.maxOpen() > 0 && use.open >= scope.maxOpen()) {
            throw new GatewayError(
                    429,
                    "rate_limit_exceeded",
                    "key %s is at its limit of open requests, %d (maxOpen); wait for one to end"
                            .formatted(key, scope.maxOpen()),
                    1_000);
        }
        double rate = scope.requestsPerSecond();
        if (rate > 0) {
            long waitMillis = use.requests.waitMillis(EventLoop.now(), rate, Rates.burst(rate));
            if (waitMillis > 0) {
                throw new GatewayError(
                        429,
                        "rate_limit_exceeded",
                        "key %s is limited to %s (rate)".formatted(key, Rates.text(rate)),
                        waitMillis);
            }
            use.requests.take();
        }
        use.open++;
        return use;
    }

    /// Takes a key's limits from a controller. They hold for its waiting requests too.
    void checked(String key, TokenScope scope, KeyBudgets.Spent spent) {
        if (uses.get(key) instanceof Use use) {
            use.scope = scope;
        }
        if (scope.tokens() > 0) {
            ledger.setPeriod(key, scope.period());
            ledger.raise(spent);
        }
    }

    void requireBudget(String key, TokenScope scope) {
        if (scope.tokens() == 0) {
            return;
        }
        long now = System.currentTimeMillis();
        long spent = ledger.spent(key, scope.period().startAt(now));
        if (spent >= scope.tokens()) {
            long endAt = scope.period().endAt(now);
            throw new GatewayError(
                    429,
                    "insufficient_quota",
                    "key %s has used %d of its %d tokens; %s"
                            .formatted(
                                    key,
                                    spent,
                                    scope.tokens(),
                                    endAt == 0
                                            ? "ask for a larger budget (stoker key update)"
                                            : "its budget starts again at "
                                                    + Instant.ofEpochMilli(endAt)),
                    Math.max(0, endAt - now));
        }
    }
}
