package io.stoker.scheduler.queue;

import io.stoker.scheduler.running.Held;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The shapes of one demand whose user or queue is at its limit of jobs or GPUs. They are in no
/// heap and no lane, so cycles spend nothing on them until that user's or queue's use changes.
final class ParkedShapes {
    record Watch(Held held, Runnable onChange, Lanes lanes) {}

    private final Set<Shape> shapes = new LinkedHashSet<>();

    boolean isEmpty() {
        return shapes.isEmpty();
    }

    List<Shape> all() {
        return List.copyOf(shapes);
    }

    void add(Shape shape, Watch watch) {
        shape.parked = watch;
        watch.held().watch(watch.onChange());
        watch.lanes().changed(shape);
        shapes.add(shape);
    }

    void remove(Shape shape, Watch watch) {
        shape.parked = null;
        watch.held().unwatch(watch.onChange());
        watch.lanes().changed(shape);
        shapes.remove(shape);
    }
}
