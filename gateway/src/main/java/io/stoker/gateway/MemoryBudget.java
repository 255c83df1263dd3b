package io.stoker.gateway;

import java.util.HashMap;
import java.util.Map;

/// Shares the memory for requests among services and among callers who are still sending. Each may
/// take half of what the others leave, so that a stalled one never takes it all. Belongs to the
/// event loop.
final class MemoryBudget {
    private final long totalBytes;
    private final Map<Object, Long> shares = new HashMap<>();
    private long usedBytes;

    MemoryBudget(long totalBytes) {
        this.totalBytes = totalBytes;
    }

    /// {@return the most that one owner can ever hold}
    long maxShareBytes() {
        return totalBytes / 2;
    }

    boolean take(Object owner, long bytes) {
        long own = shares.getOrDefault(owner, 0L);
        if (2 * (own + bytes) > totalBytes - (usedBytes - own)) {
            return false;
        }
        shares.put(owner, own + bytes);
        usedBytes += bytes;
        return true;
    }

    void release(Object owner, long bytes) {
        shares.computeIfPresent(owner, (_, own) -> own == bytes ? null : own - bytes);
        usedBytes -= bytes;
    }
}
