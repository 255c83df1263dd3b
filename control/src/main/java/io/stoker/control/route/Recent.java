package io.stoker.control.route;

import java.util.LinkedHashMap;
import java.util.function.Supplier;

/// A value for each of the callers that were seen last.
final class Recent<V> {
    private static final int MAX_CALLERS = 10_000;

    /// The caller that has been silent for longest comes first.
    final LinkedHashMap<String, V> values = new LinkedHashMap<>();

    private final Supplier<V> initial;

    Recent(Supplier<V> initial) {
        this.initial = initial;
    }

    V of(String caller) {
        V value = values.computeIfAbsent(caller, _ -> initial.get());
        values.putLast(caller, value);
        if (values.size() > MAX_CALLERS) {
            values.pollFirstEntry();
        }
        return value;
    }
}
