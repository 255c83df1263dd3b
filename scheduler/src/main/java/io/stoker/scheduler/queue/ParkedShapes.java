package io.stoker.scheduler.queue;

import io.stoker.scheduler.running.Tenants;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The shapes of one demand whose user or queue is at its limit of jobs or GPUs. They are in no
/// heap and no lane, so cycles spend nothing on them until that user's or queue's use changes.
final class ParkedShapes {
    record Watch(Tenants.Held held, Runnable onChange, Lanes lanes) {}

    private final Map<String, Set<Shape>> byQueue = new LinkedHashMap<>();

    /// By queue; missing after a change. The inner maps are shared with other threads.
    private final Map<String, Map<Shape.Key, Reasons.Own>> reasons = new LinkedHashMap<>();

    boolean isEmpty() {
        return byQueue.isEmpty();
    }

    List<Shape> all() {
        return byQueue.values().stream().flatMap(Set::stream).toList();
    }

    void add(Shape shape, Watch watch) {
        shape.parked = watch;
        watch.held().watch(watch.onChange());
        watch.lanes().changed(shape);
        byQueue.computeIfAbsent(shape.key.queue(), _ -> new LinkedHashSet<>()).add(shape);
        reasons.remove(shape.key.queue());
    }

    void remove(Shape shape, Watch watch) {
        shape.parked = null;
        watch.held().unwatch(watch.onChange());
        watch.lanes().changed(shape);
        byQueue.computeIfPresent(
                shape.key.queue(),
                (_, shapes) -> shapes.remove(shape) && shapes.isEmpty() ? null : shapes);
        reasons.remove(shape.key.queue());
    }

    Map<String, Map<Shape.Key, Reasons.Own>> reasons() {
        byQueue.forEach(
                (queue, shapes) -> reasons.computeIfAbsent(queue, _ -> Reasons.own(shapes)));
        return new LinkedHashMap<>(reasons);
    }
}
