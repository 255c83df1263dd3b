package io.stoker.scheduler.queue;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The reasons of the resting shapes of one demand. They lie in buckets that snapshots share, so a
/// snapshot copies only the buckets that changed. Mutable, one writer.
final class OwnReasons {

    /// Immutable.
    record Snapshot(List<Map<Shape.Key, Reasons.Own>> buckets, int size) {
        static final Snapshot EMPTY = new Snapshot(List.of(Collections.emptyMap()), 0);

        Reasons.@Nullable Own get(Shape.Key key) {
            return buckets.get(bucket(key, buckets.size())).get(key);
        }
    }

    private static final int SHAPES_PER_BUCKET = 16;

    /// In the order of their changes: a shape that is gone comes before a new one of the same key.
    private final List<Shape> changed = new ArrayList<>();

    private Snapshot last = Snapshot.EMPTY;

    /// The shape begins or ceases to rest.
    void changed(Shape shape) {
        if (!shape.reasonChanged) {
            shape.reasonChanged = true;
            changed.add(shape);
        }
    }

    Snapshot snapshot() {
        if (changed.isEmpty()) {
            return last;
        }
        int maxSize = last.size() + changed.size();
        if (maxSize > 2 * SHAPES_PER_BUCKET * last.buckets().size()) {

            spread(maxSize / SHAPES_PER_BUCKET);
        }
        var buckets = new ArrayList<>(last.buckets());
        var copied = new BitSet();
        int size = last.size();
        for (Shape shape : changed) {
            shape.reasonChanged = false;
            int at = bucket(shape.key, buckets.size());
            if (!copied.get(at)) {
                copied.set(at);
                buckets.set(at, new LinkedHashMap<>(buckets.get(at)));
            }
            Map<Shape.Key, Reasons.Own> bucket = buckets.get(at);
            size -= bucket.size();
            if (shape.rest == Shape.Rest.READY || shape.jobs.isEmpty()) {
                bucket.remove(shape.key);
            } else {
                bucket.put(
                        shape.key, new Reasons.Own(shape.reason, shape.rest != Shape.Rest.REFUSED));
            }
            size += bucket.size();
        }
        changed.clear();
        last = size == 0 ? Snapshot.EMPTY : new Snapshot(buckets, size);
        return last;
    }

    private void spread(int count) {
        List<Map<Shape.Key, Reasons.Own>> buckets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            buckets.add(new LinkedHashMap<>());
        }
        last.buckets()
                .forEach(old ->
                        old.forEach((key, own) -> buckets.get(bucket(key, count)).put(key, own)));
        last = new Snapshot(buckets, last.size());
    }

    private static int bucket(Shape.Key key, int count) {
        // Hashes of similar keys differ by multiples of 31, so they are mixed first.
        return count == 1 ? 0 : (key.hashCode() * 0x9E3779B9 >>> 8) % count;
    }
}
