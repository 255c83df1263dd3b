package io.stoker.scheduler.line;

import io.stoker.scheduler.queue.Line;
import io.stoker.scheduler.queue.OrderedLine;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Gives each tier a line of its own. A lower tier has a turn only while no higher one offers a
/// job.
public sealed class TieredLine implements Line {

    private final Supplier<Line> factory;
    private final Map<Integer, Line> lines = new TreeMap<>(Comparator.reverseOrder());

    private TieredLine(Supplier<Line> factory) {
        this.factory = factory;
    }

    /// @param ordered whether the factory makes [OrderedLine]s; the result is then one too
    public static Line of(Supplier<Line> factory, boolean ordered) {
        return ordered ? new Ordered(factory) : new TieredLine(factory);
    }

    Line line(Shape shape) {
        return lines.computeIfAbsent(shape.tier(), _ -> factory.get());
    }

    @Override
    public void add(Shape shape) {
        line(shape).add(shape);
    }

    @Override
    public Optional<Shape> next() {
        for (Line line : lines.values()) {
            Optional<Shape> next = line.next();
            if (next.isPresent()) {
                return next;
            }
        }
        return Optional.empty();
    }

    /// A queue can have jobs in several tiers, so every line counts the start.
    @Override
    public void holds(Shape shape, long gpuMilli, long cpuMilli, long memoryMib) {
        lines.values().forEach(line -> line.holds(shape, gpuMilli, cpuMilli, memoryMib));
    }

    @Override
    public void again(Shape shape) {
        line(shape).again(shape);
    }

    @Override
    public void leaves(Shape shape) {
        line(shape).leaves(shape);
    }

    @Override
    public long steps() {
        return lines.values().stream().mapToLong(Line::steps).sum();
    }

    private static final class Ordered extends TieredLine implements OrderedLine {
        private Ordered(Supplier<Line> factory) {
            super(factory);
        }

        @Override
        public boolean hadTurn(QueuedJob job) {
            return ((OrderedLine) line(job.shape())).hadTurn(job);
        }

        @Override
        public void withdraw(Shape shape) {
            ((OrderedLine) line(shape)).withdraw(shape);
        }
    }
}
