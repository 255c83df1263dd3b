package io.stoker.scheduler.learned;

import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.queue.Shape;
import java.util.PriorityQueue;

/// The waiting jobs of one size, or of one queue with an order of its own. The first is offered.
final class Candidate implements Comparable<Candidate> {
    private final PriorityQueue<Shape> shapes =
            new PriorityQueue<>((a, b) -> a == b ? 0 : a.before(b) ? -1 : 1);
    private final Order order;
    private int waiting;
    private long major;

    Candidate(Order order) {
        this.order = order;
    }

    void add(Shape shape) {
        shapes.add(shape);
        waiting += shape.waiting();
        major = order.major(job());
    }

    Shape take() {
        Shape shape = shapes.remove();
        waiting -= shape.waiting();
        major = isEmpty() ? 0 : order.major(job());
        return shape;
    }

    boolean isEmpty() {
        return shapes.isEmpty();
    }

    Shape shape() {
        return shapes.element();
    }

    PendingJob job() {
        return shape().head().job();
    }

    /// {@return how many jobs it stands for}
    int waiting() {
        return waiting;
    }

    @Override
    public int compareTo(Candidate other) {
        if (this == other) {
            return 0;
        }
        int majors = Long.compare(major, other.major);
        return majors != 0 ? majors : order.before(job(), other.job()) ? -1 : 1;
    }
}
