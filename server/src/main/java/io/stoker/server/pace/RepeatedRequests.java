package io.stoker.server.pace;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Requests that their caller repeats every few seconds until it has the answer, as an agent does
/// for the commands of a job. A repetition does not start the work again; it shows that the caller
/// still waits.
public final class RepeatedRequests<K> {
    /// Three of an agent's intervals.
    static final long GONE_AFTER_NANOS = 15_000_000_000L;

    private final Map<K, Long> lastAskedNanos = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    public RepeatedRequests(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /// Runs the work as a paced [ServedRequest].
    ///
    /// @return its result; empty for a repetition, and for a request that was dropped
    public <T> Optional<T> serve(K key, Supplier<Optional<T>> work) {
        if (lastAskedNanos.put(key, nanos.getAsLong()) != null) {
            return Optional.empty();
        }
        try {
            return new ServedRequest(() -> isGone(key), true).serve(work);
        } catch (ServedRequest.DroppedException dropped) {
            return Optional.empty();
        } finally {
            lastAskedNanos.remove(key);
        }
    }

    boolean isGone(K key) {
        return lastAskedNanos.get(key) instanceof Long last
                && nanos.getAsLong() - last > GONE_AFTER_NANOS;
    }
}
