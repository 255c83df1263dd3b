package io.stoker.scheduler.queue;

import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The shapes that stand in one line. Where users share it, each priority offers its first shape by
/// [UserRank], and the order chooses among those offers. So shares never decide between priorities.
final class ShapeHeap {

    /// The shapes of one priority, or all shapes where users have no shares.
    private static final class Group implements Comparable<Group> {
        private final PriorityQueue<Shape> shapes = new PriorityQueue<>(Group::compare);
        private @Nullable QueuedJob last;
        private long lastRank;

        private static int compare(Shape one, Shape other) {
            if (one.turnRank != other.turnRank) {
                return Long.compare(one.turnRank, other.turnRank);
            }
            return one == other ? 0 : one.before(other) ? -1 : 1;
        }

        @Override
        public int compareTo(Group other) {
            return this == other ? 0 : shapes.element().before(other.shapes.element()) ? -1 : 1;
        }
    }

    private final Map<Integer, Group> groups = new TreeMap<>();

    /// The groups that have a shape.
    private final PriorityQueue<Group> offers = new PriorityQueue<>(1);

    boolean isEmpty() {
        return offers.isEmpty();
    }

    Shape first() {
        return offers.element().shapes.element();
    }

    void add(Shape shape) {
        Group group = groups.computeIfAbsent(shape.sharedPriority, _ -> new Group());
        group.shapes.add(shape);
        if (group.shapes.size() == 1) {
            offers.add(group);
        } else if (offers.size() > 1 && group.shapes.element() == shape) {
            offerAgain(group);
        }
    }

    /// Takes the first shape out for its turn.
    Shape take() {
        Group group = offers.element();
        Shape shape = group.shapes.remove();
        group.last = shape.head();
        group.lastRank = shape.turnRank;
        offerAgain(group);
        return shape;
    }

    void remove(Shape shape) {
        if (groups.get(shape.sharedPriority) instanceof Group group && group.shapes.remove(shape)) {
            offerAgain(group);
        }
    }

    private void offerAgain(Group group) {
        offers.remove(group);
        if (!group.shapes.isEmpty()) {
            offers.add(group);
        }
    }

    boolean hadTurn(QueuedJob job) {
        return groups.get(job.shape.sharedPriority) instanceof Group group
                && group.last != null
                && !job.after(group.lastRank, group.last);
    }
}
