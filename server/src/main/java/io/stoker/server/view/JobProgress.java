package io.stoker.server.view;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a running job says about itself, now and since it began to speak.
///
/// @param workers the newest words of each worker of its newest attempt, by rank
/// @param series numbers by name, as the worker with the lowest rank said them
public record JobProgress(SortedMap<Integer, Worker> workers, SortedMap<String, Series> series) {

    /// The series of steps.
    public static final String STEP = "step";

    /// The scalar by which a training reports its protection. It is no metric.
    public static final String PROTECTION = "stoker.protection";

    public JobProgress {
        workers = new TreeMap<>(workers);
        series = new TreeMap<>(series);
    }

    JobProgress ofFirstWorker() {
        return workers.isEmpty()
                ? this
                : new JobProgress(workers.headMap(workers.firstKey() + 1), series);
    }

    /// What one worker said last.
    ///
    /// @param epoch the attempt
    /// @param at when it was heard, epoch milliseconds
    /// @param step the step it is at, -1 when it did not say
    /// @param of steps in all, 0 when it did not say
    /// @param scalars its numbers by name
    /// @param steppedAt when its step was last heard to rise towards the same total; 0 for never
    public record Worker(
            long epoch,
            long at,
            long step,
            long of,
            SortedMap<String, Double> scalars,
            long steppedAt) {
        public Worker {
            scalars = new TreeMap<>(scalars);
        }

        /// {@return the same and what is newer}
        Worker with(Worker newer) {
            SortedMap<String, Double> all = new TreeMap<>(scalars);
            all.putAll(newer.scalars);
            boolean stepped = step >= 0 && newer.step > step && newer.of == of;
            return new Worker(
                    newer.epoch,
                    newer.at,
                    newer.step < 0 ? step : newer.step,
                    newer.of == 0 && newer.step <= of ? of : newer.of,
                    all,
                    stepped ? newer.at : steppedAt);
        }
    }

    /// Numbers over time, oldest first. Of each interval of `everyMillis`, only the extremes stay.
    public record Series(long everyMillis, List<Point> points) {
        public Series {
            points = List.copyOf(points);
        }
    }

    /// One number.
    ///
    /// @param at when it was heard, epoch milliseconds
    /// @param step the step it belongs to, -1 when nobody said
    public record Point(long at, long step, double value) {}

    /// Words of one worker as they arrive.
    ///
    /// @param scalars its numbers by name, each with its step
    @RecordBuilder
    public record Words(
            long jobId, long epoch, int rank, long step, long of, Map<String, StepValue> scalars) {}

    /// A number and the step it belongs to.
    public record StepValue(long step, double value) {}
}
