package io.stoker.model.edge;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The one rule for what is deleted before its time, when files exceed their limit.
///
/// Caches go before results, the account that uses most before the others, and an account's oldest
/// first. Whatever need not go to reach the limit stays. If the limit cannot be reached, only as
/// much goes as the disk lacks.
public final class Eviction {

    /// In the order of deletion.
    public enum Kind {
        /// Can be made again.
        CACHE,
        RESULT,
        /// Counts, but is never deleted early.
        PINNED
    }

    /// What is deleted as a whole.
    ///
    /// @param blocks bytes on the disk. Items that share a key, as hard links do, share its bytes:
    ///   these count once, and are free when all those items are gone
    public record Item<T>(T subject, String account, Kind kind, long usedAt, Map<?, Long> blocks) {}

    /// How many items that stay hold each key.
    private final Map<Object, Integer> holders = new HashMap<>();

    private long freedBytes;

    private Eviction(List<? extends Item<?>> items) {
        items.forEach(
                one -> one.blocks().keySet().forEach(key -> holders.merge(key, 1, Integer::sum)));
    }

    /// {@return what the items take together}
    public static long bytes(List<? extends Item<?>> items) {
        Map<Object, Long> all = new HashMap<>();
        items.forEach(one -> all.putAll(one.blocks()));
        return all.values().stream().mapToLong(Long::longValue).sum();
    }

    /// {@return the items to delete, in that order}
    ///
    /// @param lackingBytes what their disk lacks to have room, 0 if it has
    public static <T> List<Item<T>> choose(
            List<Item<T>> items, long limitBytes, long lackingBytes) {
        long excessBytes = bytes(items) - limitBytes;
        if (excessBytes <= 0) {
            return List.of();
        }
        List<Item<T>> order = inOrder(items);
        var all = new Eviction(items);
        order.forEach(all::delete);
        long goalBytes =
                all.freedBytes >= excessBytes
                        ? excessBytes
                        : Math.min(all.freedBytes, lackingBytes);
        return all.keepWhatFits(order, goalBytes);
    }

    private static <T> List<Item<T>> inOrder(List<Item<T>> items) {
        Map<String, List<Item<T>>> accounts = new HashMap<>();
        items.forEach(
                one -> accounts.computeIfAbsent(one.account(), _ -> new ArrayList<>()).add(one));
        Map<String, Long> used = new HashMap<>();
        accounts.forEach((account, own) -> used.put(account, bytes(own)));
        return items.stream()
                .filter(one -> one.kind() != Kind.PINNED)
                .sorted(
                        Comparator.comparing((Item<T> one) -> one.kind())
                                .thenComparingLong(one -> -used.getOrDefault(one.account(), 0L))
                                .thenComparingLong(Item::usedAt))
                .toList();
    }

    /// Begins with everything deleted, and takes back each item that the goal allows, last first.
    private <T> List<Item<T>> keepWhatFits(List<Item<T>> order, long goalBytes) {
        List<Item<T>> chosen = new ArrayList<>();
        long floorBytes = goalBytes;
        for (Item<T> one : order.reversed()) {
            if (one.kind() == Kind.CACHE
                    && !chosen.isEmpty()
                    && chosen.getFirst().kind() == Kind.RESULT) {
                // No cache that takes room outlasts a result.
                floorBytes = freedBytes;
            }
            restore(one);
            if (freedBytes < floorBytes) {
                delete(one);
                chosen.add(one);
            }
        }
        return chosen.reversed();
    }

    private void delete(Item<?> item) {
        item.blocks()
                .forEach((key, bytes) ->
                        freedBytes += holders.merge(key, -1, Integer::sum) == 0 ? bytes : 0);
    }

    private void restore(Item<?> item) {
        item.blocks()
                .forEach((key, bytes) ->
                        freedBytes -= holders.merge(key, 1, Integer::sum) == 1 ? bytes : 0);
    }
}
