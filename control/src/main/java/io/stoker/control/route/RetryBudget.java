package io.stoker.control.route;

/// Limits each user's retries to a fifth of that user's requests plus ten a second, so that they
/// cannot multiply an overload. The reserve covers the open requests of a replica that dies.
final class RetryBudget {
    private static final double FOR_EACH_REQUEST = 0.2;
    private static final double PER_SECOND = 10;
    private static final double RESERVE = 100;
    private static final long FIRST_BACKOFF_MILLIS = 25;
    private static final long MAX_BACKOFF_MILLIS = 1_000;

    private final Recent<TokenBucket> users = new Recent<>(TokenBucket::new);
    private long draws;

    RetryBudget(long seed) {
        draws = Mixer.mix(seed);
    }

    void requested(String user) {
        users.of(user).add(FOR_EACH_REQUEST);
    }

    boolean take(long now, String user) {
        TokenBucket bucket = users.of(user);
        if (bucket.waitMillis(now, PER_SECOND, RESERVE) > 0) {
            return false;
        }
        bucket.take();
        return true;
    }

    /// {@return a time between half and all of a limit that doubles with each try}
    long backoffMillis(int tries) {
        long limit = Math.min(MAX_BACKOFF_MILLIS, FIRST_BACKOFF_MILLIS << Math.min(tries - 1, 10));
        return limit - Math.floorMod(Mixer.mix(draws++), limit / 2 + 1);
    }
}
