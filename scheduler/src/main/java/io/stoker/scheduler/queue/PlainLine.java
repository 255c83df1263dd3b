package io.stoker.scheduler.queue;

import java.util.Optional;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// The line in which the queue's order alone decides.
public final class PlainLine implements OrderedLine {

    private final PriorityQueue<Shape> shapes =
            new PriorityQueue<>((a, b) -> a == b ? 0 : a.before(b) ? -1 : 1);
    private @Nullable QueuedJob last;

    @Override
    public void add(Shape shape) {
        shapes.add(shape);
    }

    @Override
    public Optional<Shape> next() {
        Shape first = shapes.poll();
        if (first != null) {
            last = first.head();
        }
        return Optional.ofNullable(first);
    }

    @Override
    public boolean hadTurn(QueuedJob job) {
        return last != null && !last.before(job);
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
