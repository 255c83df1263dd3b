package io.stoker.server.api.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Values over time: all of the last hour, and the first of each minute for a day. Safe for any
/// thread.
final class Samples<T> {
    private static final long MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;

    private final NavigableMap<Long, T> recent = new TreeMap<>();
    private final NavigableMap<Long, T> older = new TreeMap<>();

    synchronized void add(long at, T value) {
        recent.put(at, value);
        // Stored values come after newer ones.
        long newestAt = recent.lastKey();
        while (recent.firstKey() < newestAt - HOUR_MILLIS) {
            Map.Entry<Long, T> oldest = recent.pollFirstEntry();
            long minuteAt = oldest.getKey() / MINUTE_MILLIS * MINUTE_MILLIS;
            if (older.subMap(minuteAt, minuteAt + MINUTE_MILLIS).isEmpty()) {
                older.put(oldest.getKey(), oldest.getValue());
            }
        }
        older.headMap(newestAt - 24 * HOUR_MILLIS).clear();
    }

    /// {@return the values from a time on, oldest first}
    synchronized List<T> since(long at) {
        List<T> values = new ArrayList<>(older.tailMap(at).values());
        values.addAll(recent.tailMap(at).values());
        return values;
    }
}
