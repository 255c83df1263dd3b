package io.stoker.server.view;

import java.util.ArrayList;
import java.util.List;

/// A job's CPU and memory over its whole run. When it is full, neighbouring points are merged,
/// keeping the mean of CPU and the peak of memory.
public final class UseCurve {
    static final int MAX_POINTS = 200;

    /// The sum over a job's workers, from `at` until the next point.
    public record Point(long at, float cores, float memoryMib) {
        private Point merged(Point next, int weight) {
            return new Point(
                    at,
                    (cores * weight + next.cores) / (weight + 1),
                    Math.max(memoryMib, next.memoryMib));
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
}
