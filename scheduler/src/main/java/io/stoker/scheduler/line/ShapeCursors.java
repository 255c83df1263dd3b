package io.stoker.scheduler.line;

import io.stoker.scheduler.queue.JobCursor;
import io.stoker.scheduler.queue.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Moves the head of each shape past the jobs that had their turn in one cycle, and back at its
/// end.
public final class ShapeCursors {
    private final List<Shape> served = new ArrayList<>();

    /// Moves the head of a shape other than by one job.
    public void move(Shape shape, Consumer<JobCursor> how) {
        JobCursor cursor = shape.placed();
        boolean first = cursor.passed() == 0;
        boolean left = cursor.atEnd();
        how.accept(cursor);
        if (first && cursor.passed() > 0) {
            served.add(shape);
        }
        if (!left) {
            afterPassing(shape);
        } else if (!cursor.atEnd()) {
            shape.demand().add(shape);
        }
    }

    /// Makes the shape's next job its head; a shape without one leaves the heaps for this cycle.
    public void pass(Shape shape) {
        if (shape.placed().passed() == 0) {
            served.add(shape);
        }
        shape.placed().step();
        afterPassing(shape);
    }

    private static void afterPassing(Shape shape) {
        if (shape.placed().atEnd()) {
            shape.demand().remove(shape);
        } else {
            shape.demand().headChanged(shape);
        }
    }

    /// The same for all tasks of an array that are alike: none of them would do.
    public void skip(Shape shape) {
        if (shape.placed().passed() == 0) {
            served.add(shape);
        }
        shape.placed().skip();
        afterPassing(shape);
    }

    /// Makes each shape's first job its head again.
    public void reset() {
        for (Shape shape : served) {
            putBack(shape);
        }
    }

    private static void putBack(Shape shape) {
        boolean left = shape.placed().atEnd();
        shape.placed().reset();
        if (left) {
            shape.demand().add(shape);
        } else {
            shape.demand().headChanged(shape);
        }
    }
}
