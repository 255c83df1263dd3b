package io.stoker.gateway;

import java.util.HashMap;
import java.util.Map;

/// Shares the memory for requests. A caller at one service may take half of what all others leave.
/// A user with many tokens, or a stalled service with many callers, may take three quarters.
/// Belongs to the event loop.
final class MemoryBudget {
    /// @param service empty while the body is read
    record Payer(String service, String user, String tokenId) {}

    private final long totalBytes;
    private final Map<Payer, Long> payers = new HashMap<>();
    private final Map<String, Long> users = new HashMap<>();
    private final Map<String, Long> services = new HashMap<>();
    private long usedBytes;

    MemoryBudget(long totalBytes) {
        this.totalBytes = totalBytes;
    }

    /// {@return the maximum that one payer can ever hold}
    long maxShareBytes() {
        return totalBytes / 2;
    }

    boolean take(Payer payer, long bytes) {
        long own = payers.getOrDefault(payer, 0L);
        long left = totalBytes - usedBytes - bytes;
        // A caller's first request is not refused for what others hold at its service.
        long ofService =
                own == 0 || payer.service().isEmpty()
                        ? 0
                        : services.getOrDefault(payer.service(), 0L);
        long ofGroup = Math.max(ofService, users.getOrDefault(payer.user(), 0L));
        if (own + bytes > left || ofGroup + bytes > 3 * left) {
            return false;
        }
        add(payer, bytes);
        return true;
    }

    void release(Payer payer, long bytes) {
        add(payer, -bytes);
    }

    private void add(Payer payer, long bytes) {
        if (bytes != 0) {
            add(payers, payer, bytes);
            add(users, payer.user(), bytes);
            add(services, payer.service(), bytes);
            usedBytes += bytes;
        }
    }

    private static <K> void add(Map<K, Long> sums, K key, long bytes) {
        if (sums.merge(key, bytes, Long::sum) == 0) {
            sums.remove(key);
        }
    }
}
