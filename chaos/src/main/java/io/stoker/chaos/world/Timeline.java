package io.stoker.chaos.world;

import java.util.PriorityQueue;

/// Virtual time: what is to happen, in order. Two things of one moment happen in the order in which
/// they were asked for. One writer.
public final class Timeline {

    /// More than can happen in one millisecond unless somebody never rests.
    private static final int MOST_AT_ONCE = 100_000;

    private record Task(long at, long order, Runnable what) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private long now;
    private long nextOrder;
    private int atOnce;

    /// {@return milliseconds since this world began}
    public long now() {
        return now;
    }

    /// Has something happen at a time; at once when it has passed.
    public void at(long at, Runnable what) {
        tasks.add(new Task(Math.max(at, now), nextOrder++, what));
    }

    /// Has something happen later.
    public void after(long millis, Runnable what) {
        at(now + millis, what);
    }

    /// Lets everything happen that is due by then.
    public void runUntil(long until) {
        while (!tasks.isEmpty() && tasks.peek().at() <= until) {
            Task next = tasks.poll();
            atOnce = next.at() == now ? atOnce + 1 : 0;
            if (atOnce > MOST_AT_ONCE) {
                throw new IllegalStateException("somebody goes round in circles without end");
            }
            now = next.at();
            next.what().run();
        }
        now = Math.max(now, until);
    }
}
