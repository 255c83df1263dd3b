package io.stoker.server.http.pipeline;

import io.stoker.control.bounds.UserBytes;
import io.stoker.control.state.KeyTable;
import io.stoker.model.edge.RetryLock;
import io.stoker.model.edge.Sha256;
import io.stoker.server.http.Reply;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// Soft state: replies that were given under an `Idempotency-Key`, for POSTs that make no job. A
/// restart forgets them. (Keys of job submissions are part of the journal.) Safe for any thread.
final class Replays {

    /// Most replies kept; a retry comes within seconds, so the newest matter.
    static final int MOST = 10_000;

    private static final long KEPT_MILLIS = 24 * 3_600_000L;

    private final RetryLock lock = new RetryLock();
    private final Map<String, Kept> byKey = new LinkedHashMap<>();
    private final UserBytes<Kept> sizes =
            new UserBytes<>(Comparator.comparingLong(Kept::at).thenComparing(Kept::key));

    private final LongSupplier maxBytes;

    /// @param maxBytes of all replies; one can hold a whole job
    Replays(LongSupplier maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// What is known of a key.
    sealed interface Claim {}

    /// The key is new: answer, then [#keep] or [#forget].
    record Fresh() implements Claim {}

    /// The key was used for the same request: give its answer.
    record Known(CompletableFuture<Reply.Full> reply) implements Claim {}

    /// The key was used for another request.
    record Misused() implements Claim {}

    /// @param body SHA-256 of the request's body, which may be large
    private record Kept(
            String key, String target, byte[] body, long at, CompletableFuture<Reply.Full> reply) {}

    /// {@return what to do with a request under this key}
    Claim claim(String key, String target, byte[] body, long now) {
        byte[] hash = Sha256.of(body);
        lock.lock();
        try {
            Kept known = byKey.get(key);
            if (known != null && now - known.at() <= KEPT_MILLIS) {
                boolean same = known.target().equals(target) && Arrays.equals(known.body(), hash);
                return same ? new Known(known.reply()) : new Misused();
            }
            remove(key);
            byKey.put(key, new Kept(key, target, hash, now, new CompletableFuture<>()));
            if (byKey.size() > MOST) {
                remove(byKey.keySet().iterator().next());
            }
            return new Fresh();
        } finally {
            lock.unlock();
        }
    }

    /// Remembers the answer to a fresh key.
    void keep(String key, Reply.Full reply) {
        lock.lock();
        try {
            if (byKey.get(key) instanceof Kept kept) {
                kept.reply().complete(reply);
                sizes.set(KeyTable.userOf(key), kept, reply.body().length);
            }
            while (sizes.surplus(maxBytes.getAsLong()).orElse(null) instanceof Kept old) {
                remove(old.key());
            }
        } finally {
            lock.unlock();
        }
    }

    private void remove(String key) {
        if (byKey.remove(key) instanceof Kept kept) {
            sizes.set(KeyTable.userOf(key), kept, 0);
        }
    }

    /// Lets a key be used again, because its request was not carried out.
    void forget(String key) {
        Optional<Kept> kept = of(key);
        lock.lock();
        try {
            remove(key);
        } finally {
            lock.unlock();
        }
        kept.ifPresent(one -> one.reply().cancel(false));
    }

    private Optional<Kept> of(String key) {
        lock.lock();
        try {
            return Optional.ofNullable(byKey.get(key));
        } finally {
            lock.unlock();
        }
    }
}
