package io.stoker.scheduler.queue;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Shapes that rest, and times from which on they may fit although nothing has changed. Soft state.
public final class Alarms {

    private final TreeMap<Long, Set<Shape>> byTime = new TreeMap<>();
    private final TreeSet<Long> wakeTimes = new TreeSet<>();

    /// Lets a shape that rests be tried again from a time on.
    public void set(Shape shape, long at) {
        wakeTimes.add(at);
        setWithoutWake(shape, at);
    }

    /// The same, but only in a cycle that runs anyway. A periodic retry must use this, or a
    /// forecast never runs out of work.
    public void setWithoutWake(Shape shape, long at) {
        byTime.computeIfAbsent(at, _ -> new LinkedHashSet<>()).add(shape);
    }

    /// {@return when the next one is due, epoch ms}
    OptionalLong next() {
        return wakeTimes.isEmpty() ? OptionalLong.empty() : OptionalLong.of(wakeTimes.first());
    }

    /// Lets the shapes that are due be tried again.
    ///
    /// @return whether any was due
    boolean ring(long now) {
        if (byTime.isEmpty() || byTime.firstKey() > now) {
            return false;
        }
        Map<Long, Set<Shape>> due = byTime.headMap(now, true);
        for (Set<Shape> shapes : due.values()) {
            for (Shape shape : shapes) {
                if (rests(shape) && !shape.jobs.isEmpty()) {
                    shape.demand.move(shape, Shape.Rest.READY);
                }
            }
        }
        due.clear();
        wakeTimes.headSet(now, true).clear();
        return true;
    }

    private static boolean rests(Shape shape) {
        return shape.stamp != 0
                || shape.rest == Shape.Rest.REFUSED
                || shape.rest == Shape.Rest.LIMITED;
    }
}
