package io.stoker.scheduler.queue;

import java.util.Optional;

/// The line in which the queue's order alone decides.
public final class PlainLine implements OrderedLine {

    private final ShapeHeap shapes = new ShapeHeap();

    @Override
    public void add(Shape shape) {
        shapes.add(shape);
    }

    @Override
    public Optional<Shape> next() {
        return shapes.isEmpty() ? Optional.empty() : Optional.of(shapes.take());
    }

    @Override
    public boolean hadTurn(QueuedJob job) {
        return shapes.hadTurn(job);
    }

    @Override
    public void withdraw(Shape shape) {
        shapes.remove(shape);
    }

    @Override
    public void holds(Shape shape, long gpuMilli, long cpuMilli, long memoryMib) {}

    @Override
    public void again(Shape shape) {
        shapes.add(shape);
    }

    @Override
    public void leaves(Shape shape) {}
}
