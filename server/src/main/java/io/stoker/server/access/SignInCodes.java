package io.stoker.server.access;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Soft state: codes that open a dashboard once, so that no token ever stands in a link. Safe for
/// any thread.
public final class SignInCodes {

    /// How long a code is good for.
    private static final long GOOD_MILLIS = 5 * 60_000;

    private static final int MOST = 1_000;
    private static final int MAX_PER_USER = 20;

    private final SecureRandom random = new SecureRandom();
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, Pending> codes = new LinkedHashMap<>();

    private record Pending(Identity who, long until) {}

    /// {@return a code that lets its holder in as `who`, once}
    ///
    /// @param now epoch ms
    public String make(Identity who, long now) {
        byte[] bits = new byte[16];
        random.nextBytes(bits);
        String code = HexFormat.of().formatHex(bits);
        lock.lock();
        try {
            codes.values().removeIf(one -> one.until() <= now);
            List<String> own =
                    codes.entrySet().stream()
                            .filter(one -> one.getValue().who().user().equals(who.user()))
                            .map(Map.Entry::getKey)
                            .toList();
            if (own.size() == MAX_PER_USER) {
                codes.remove(own.getFirst());
            } else if (codes.size() == MOST) {
                codes.remove(codes.keySet().iterator().next());
            }
            codes.put(code, new Pending(who, now + GOOD_MILLIS));
        } finally {
            lock.unlock();
        }
        return code;
    }

    /// {@return whom a code lets in, empty when it was used, is over, or never was}
    public Optional<Identity> take(String code, long now) {
        lock.lock();
        try {
            return Optional.ofNullable(codes.remove(code))
                    .filter(one -> one.until() > now)
                    .map(Pending::who);
        } finally {
            lock.unlock();
        }
    }
}
