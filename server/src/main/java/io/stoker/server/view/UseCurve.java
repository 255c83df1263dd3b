package io.stoker.server.view;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A job's resource use over its whole run. When it is full, neighbouring points are merged,
/// keeping the mean of utilization and the peak of memory.
public final class UseCurve {
    static final int MAX_POINTS = 200;

    /// The sum over a job's workers, from `at` until the next point.
    ///
    /// @param gpu null where no GPU was measured
    public record Point(long at, float cores, float memoryMib, @Nullable Gpu gpu) {
        private Point merged(Point next, int weight) {
            return new Point(
                    at,
                    mean(cores, weight, next.cores),
                    Math.max(memoryMib, next.memoryMib),
                    Gpu.merged(gpu, weight, next.gpu));
        }
    }

    /// The mean utilization of the workers' GPUs, and the memory in use on the fullest one.
    public record Gpu(float utilizationRatio, float memoryMib) {
        static @Nullable Gpu merged(@Nullable Gpu first, int weight, @Nullable Gpu next) {
            if (first == null || next == null) {
                return first == null ? next : first;
            }
            return new Gpu(
                    mean(first.utilizationRatio, weight, next.utilizationRatio),
                    Math.max(first.memoryMib, next.memoryMib));
        }
    }

    private final List<Point> points = new ArrayList<>();
    private int samplesPerPoint = 1;
    private int samplesInLast = 1;

    void add(Point sample) {
        if (samplesInLast < samplesPerPoint) {
            points.add(points.removeLast().merged(sample, samplesInLast++));
            return;
        }
        if (points.size() == MAX_POINTS) {
            for (int i = 0; i < MAX_POINTS / 2; i++) {
                points.set(i, points.get(2 * i).merged(points.get(2 * i + 1), 1));
            }
            points.subList(MAX_POINTS / 2, MAX_POINTS).clear();
            samplesPerPoint *= 2;
        }
        points.add(sample);
        samplesInLast = 1;
    }

    /// Puts stored points in place of those that are not newer.
    void restore(List<Point> stored) {
        List<Point> newer =
                points.stream().filter(one -> one.at() > stored.getLast().at()).toList();
        points.clear();
        points.addAll(stored.subList(0, Math.min(stored.size(), MAX_POINTS)));
        long spanMillis = stored.getLast().at() - stored.getFirst().at();
        // Nodes measure every 2 s.
        samplesPerPoint = Math.clamp(spanMillis / 2_000 / stored.size(), 1, 1 << 20);
        samplesInLast = samplesPerPoint;
        newer.forEach(this::add);
    }

    List<Point> points() {
        return List.copyOf(points);
    }

    private static float mean(float first, int weight, float next) {
        return (first * weight + next) / (weight + 1);
    }
}
