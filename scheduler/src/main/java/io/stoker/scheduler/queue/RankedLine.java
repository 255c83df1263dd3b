package io.stoker.scheduler.queue;

import io.stoker.scheduler.quota.SharePoints;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Turns by rank: each queue offers the first of its jobs by its own order, and of these the one
/// goes that the cluster's order, with the points its queue has for its share, puts first.
///
/// A turn costs O(log shapes + log queues); all queues are ranked again when what they use together
/// has grown by a part of it.
public final class RankedLine implements OrderedLine {

    /// A queue with shapes in line; its rank stays as it is while it stands in the set.
    private static final class Queue implements Comparable<Queue> {
        private final String name;
        private final ShapeHeap shapes = new ShapeHeap();
        private long major;
        private long lead;

        /// Its jobs up to this one had their turn, whatever its points are now.
        private @Nullable Turn reached;

        private Queue(String name) {
            this.name = name;
        }

        private QueuedJob offer() {
            return shapes.first().head();
        }

        @Override
        public int compareTo(Queue other) {
            if (this == other) {
                return 0;
            }
            int majors = Long.compare(major, other.major);
            return majors != 0 ? majors : offer().beforeAcross(other.offer()) ? -1 : 1;
        }
    }

    /// A place in the cluster's order: that of a job, were its major this one.
    private record Turn(long major, QueuedJob job) {
        boolean covers(QueuedJob other, long lead) {
            long others = other.acrossMajor() - lead;
            return others != major ? others < major : !job.beforeBetweenEquals(other);
        }
    }

    private final Optional<SharePoints> points;
    private final Map<String, Queue> queues = new LinkedHashMap<>();
    private final TreeSet<Queue> inLine = new TreeSet<>();

    /// The last turn since all queues were ranked.
    private @Nullable Turn last;

    /// @param points what queues have for their shares; empty when shares do not count
    public RankedLine(Optional<SharePoints> points) {
        this.points = points;
    }

    @Override
    public long steps() {
        return points.isPresent() ? points.get().steps() : 0;
    }

    /// {@return the queue whose turn is next}
    public Optional<String> nextQueue() {
        return inLine.isEmpty() ? Optional.empty() : Optional.of(inLine.first().name);
    }

    @Override
    public void add(Shape shape) {
        again(shape);
    }

    @Override
    public Optional<Shape> next() {
        Queue first = inLine.pollFirst();
        if (first == null) {
            return Optional.empty();
        }
        Shape shape = first.shapes.take();
        last = new Turn(first.major, shape.head());
        enter(first);
        return Optional.of(shape);
    }

    /// Ranks a queue that is not in the set, and puts it there if it offers a job.
    private void enter(Queue queue) {
        if (!queue.shapes.isEmpty()) {
            queue.major = queue.offer().acrossMajor() - queue.lead;
            inLine.add(queue);
        }
    }

    private void leave(Queue queue) {
        if (!queue.shapes.isEmpty()) {
            inLine.remove(queue);
        }
    }

    @Override
    public void holds(Shape shape, long gpuMilli, long cpuMilli, long memoryMib) {
        if (points.isEmpty()) {
            return;
        }
        Queue queue = queue(shape);
        leave(queue);
        points.get().hold(shape.key.queue(), gpuMilli);
        rank(queue);
        enter(queue);
        if (points.get().recount()) {
            inLine.clear();
            queues.values().forEach(this::rank);
            queues.values().forEach(this::enter);
            last = null;
        }
    }

    /// Gives a queue that is not in the set the points that it has now.
    private void rank(Queue queue) {
        if (last != null && (queue.reached == null || !covers(queue.reached, last, queue.lead))) {
            queue.reached = new Turn(last.major() + queue.lead, last.job());
        }
        queue.lead = lead(queue);
    }

    private static boolean covers(Turn reached, Turn turn, long lead) {
        return reached.covers(turn.job(), turn.job().acrossMajor() - turn.major() - lead);
    }

    /// Only where no queue has an order of its own.
    @Override
    public boolean hadTurn(QueuedJob job) {
        Queue queue = queue(job.shape);
        if (job.shape.isShared()) {
            return queue.shapes.hadTurn(job);
        }
        return last != null && last.covers(job, queue.lead)
                || queue.reached != null && queue.reached.covers(job, 0);
    }

    @Override
    public void withdraw(Shape shape) {
        Queue queue = queue(shape);
        leave(queue);
        queue.shapes.remove(shape);
        enter(queue);
    }

    @Override
    public void again(Shape shape) {
        Queue queue = queue(shape);
        if (!shape.isShared() && !queue.shapes.isEmpty() && queue.shapes.first().before(shape)) {
            queue.shapes.add(shape);
            return;
        }
        leave(queue);
        queue.shapes.add(shape);
        enter(queue);
    }

    private Queue queue(Shape shape) {
        Queue queue = queues.get(shape.key.queue());
        if (queue == null) {
            queue = new Queue(shape.key.queue());
            queue.lead = lead(queue);
            queues.put(queue.name, queue);
        }
        return queue;
    }

    private long lead(Queue queue) {
        return points.isEmpty() ? 0 : points.get().lead(queue.name);
    }

    @Override
    public void leaves(Shape shape) {
        // It is out of its line already.
    }
}
