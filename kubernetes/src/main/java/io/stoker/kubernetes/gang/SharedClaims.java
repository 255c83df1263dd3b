package io.stoker.kubernetes.gang;

import io.stoker.control.state.Worker;
import io.stoker.kubernetes.object.Amounts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Finds the claimed GPUs on a node that no worker is charged for. A worker does not say which
/// claims its charge is for, so a maximum flow assigns the charges to claims.
public final class SharedClaims {
    /// A pod with claims, and its worker.
    public record User(Tracked tracked, Worker worker) {
        public Amounts requests() {
            return tracked.pod.requests();
        }
    }

    /// Thousandths of a GPU that this user could be charged for.
    public record Uncharged(User user, long gpuMilli) {}

    /// By claim, and by a pod's key for its other GPUs.
    private final Map<String, Long> unpaid = new LinkedHashMap<>();

    private final Map<String, Map<User, Long>> paid = new LinkedHashMap<>();

    private SharedClaims() {}

    /// {@return alternatives: once one is charged, the others are outdated}
    ///
    /// @param gpuMilli what requests count as, with their claims
    public static List<Uncharged> uncharged(List<User> users, ToLongFunction<Amounts> gpuMilli) {
        var flow = new SharedClaims();
        for (User user : users) {
            flow.unpaid.put(
                    user.tracked().pod.key(),
                    gpuMilli.applyAsLong(new Amounts(user.requests().byName())));
            for (String claim : user.requests().claims()) {
                flow.unpaid.computeIfAbsent(
                        claim,
                        _ -> gpuMilli.applyAsLong(new Amounts(new TreeMap<>(), List.of(claim))));
            }
            long left = user.worker().allocation().gpuMilli();
            for (long step = left; step > 0; left -= step) {
                step = flow.augment(user, left, true, new LinkedHashSet<>());
            }
        }
        return users.stream()
                .map(user ->
                        new Uncharged(
                                user,
                                flow.augment(user, Long.MAX_VALUE, false, new LinkedHashSet<>())))
                .filter(one -> one.gpuMilli() > 0)
                .toList();
    }

    /// {@return how much more a user can pay, also in place of one that then pays for something
    /// else}
    private long augment(User user, long max, boolean apply, Set<String> seen) {
        List<String> keys = new ArrayList<>(user.requests().claims());
        keys.addFirst(user.tracked().pod.key());
        for (String key : keys) {
            long amount = max > 0 && seen.add(key) ? take(key, max, apply, seen) : 0;
            if (amount > 0) {
                paid.computeIfAbsent(key, _ -> new LinkedHashMap<>())
                        .merge(user, apply ? amount : 0, Long::sum);
                return amount;
            }
        }
        return 0;
    }

    private long take(String key, long max, boolean apply, Set<String> seen) {
        long open = Math.min(max, unpaid.getOrDefault(key, 0L));
        if (open > 0) {
            unpaid.merge(key, apply ? -open : 0, Long::sum);
            return open;
        }
        for (var payer : paid.getOrDefault(key, Map.of()).entrySet()) {
            long moved = augment(payer.getKey(), Math.min(max, payer.getValue()), apply, seen);
            if (moved > 0) {
                payer.setValue(payer.getValue() - (apply ? moved : 0));
                return moved;
            }
        }
        return 0;
    }
}
