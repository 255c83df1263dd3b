package io.stoker.control.route;

import io.stoker.model.RouteRules;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// The rate limits of a service and of each token. Each allows a burst of one second's requests.
final class RateLimiter {
    private static final int MAX_CALLERS = 10_000;

    record Limited(Refusal reason, long waitMillis) {}

    private final TokenBucket service = new TokenBucket();

    /// The caller that has been silent for longest comes first.
    private final LinkedHashMap<String, TokenBucket> callers = new LinkedHashMap<>();

    /// {@return null if the request may pass} A refused request uses up neither limit.
    @Nullable Limited admit(long now, RouteRules rules, String caller) {
        TokenBucket own = rules.tokenRateLimit() > 0 ? bucket(caller) : null;
        long waitMillis = own == null ? 0 : waitMillis(now, own, rules.tokenRateLimit());
        if (waitMillis > 0) {
            return new Limited(Refusal.TOKEN_RATE, waitMillis);
        }
        if (rules.rateLimit() > 0) {
            waitMillis = waitMillis(now, service, rules.rateLimit());
            if (waitMillis > 0) {
                return new Limited(Refusal.SERVICE_RATE, waitMillis);
            }
            service.take();
        }
        if (own != null) {
            own.take();
        }
        return null;
    }

    private static long waitMillis(long now, TokenBucket bucket, double perSecond) {
        return bucket.waitMillis(now, perSecond, Math.max(1, perSecond));
    }

    private TokenBucket bucket(String caller) {
        TokenBucket bucket = callers.computeIfAbsent(caller, _ -> new TokenBucket());
        callers.putLast(caller, bucket);
        if (callers.size() > MAX_CALLERS) {
            callers.pollFirstEntry();
        }
        return bucket;
    }
}
