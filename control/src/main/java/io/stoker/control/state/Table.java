package io.stoker.control.state;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A map of the state. Other packages can read it; only the evolvers can write it.
public class Table<K, V> {

    private final Map<K, V> rows;

    Table(Map<K, V> rows) {
        this.rows = rows;
    }

    public @Nullable V get(K key) {
        return rows.get(key);
    }

    public V getOrDefault(K key, V otherwise) {
        return rows.getOrDefault(key, otherwise);
    }

    public boolean containsKey(K key) {
        return rows.containsKey(key);
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    public int size() {
        return rows.size();
    }

    public Set<K> keySet() {
        return Collections.unmodifiableSet(rows.keySet());
    }

    public Collection<V> values() {
        return Collections.unmodifiableCollection(rows.values());
    }

    void put(K key, V value) {
        rows.put(key, value);
    }

    void remove(K key) {
        rows.remove(key);
    }

    void removeIf(Predicate<V> test) {
        rows.values().removeIf(test);
    }

    void clear() {
        rows.clear();
    }
}
