package io.stoker.model;

import io.soabase.recordbuilder.core.RecordBuilder;

/// Between which sizes a gang may start, grow and shrink.
///
/// @param minWorkers least workers; 0 for a gang of fixed size
/// @param maxWorkers most workers
/// @param step workers of one replica group: sizes are `minWorkers` plus a multiple of it
/// @param pauseMillis least time between two resizes of the gang, against flapping; a size that a
///   person asks for does not wait for it
/// @param wantedWorkers the size a person asked for, which it does not grow beyond; 0 for none
@RecordBuilder
public record ElasticRules(
        int minWorkers, int maxWorkers, int step, long pauseMillis, int wantedWorkers) {

    /// A fixed size.
    public static final ElasticRules NONE = new ElasticRules(0, 0, 1, 0);

    /// Rules for a gang whose size nobody chose.
    public ElasticRules(int minWorkers, int maxWorkers, int step, long pauseMillis) {
        this(minWorkers, maxWorkers, step, pauseMillis, 0);
    }

    public ElasticRules {
        if (minWorkers < 0 || minWorkers > maxWorkers || maxWorkers > JobSpec.MAX_WORKERS) {
            throw new IllegalArgumentException(
                    "elastic: expected 1 <= min <= max <= %d, found min %d, max %d"
                            .formatted(JobSpec.MAX_WORKERS, minWorkers, maxWorkers));
        }
        if (minWorkers == 0 && maxWorkers > 0) {
            throw new IllegalArgumentException("elastic.min: expected 1 or more, found 0");
        }
        if (step < 1 || (maxWorkers - minWorkers) % step != 0) {
            throw new IllegalArgumentException(
                    "elastic.step: expected a divisor of max - min = %d, found %d"
                            .formatted(maxWorkers - minWorkers, step));
        }
        if (pauseMillis < 0) {
            throw new IllegalArgumentException(
                    "elastic.pause: expected 0 or more ms, found " + pauseMillis);
        }
        if (wantedWorkers != 0
                && (wantedWorkers < minWorkers
                        || wantedWorkers > maxWorkers
                        || (wantedWorkers - minWorkers) % step != 0)) {
            throw new IllegalArgumentException(
                    "workers: expected %s, found %d"
                            .formatted(sizes(minWorkers, maxWorkers, step), wantedWorkers));
        }
    }

    /// {@return whether the gang's size may differ from its `workers`}
    public boolean active() {
        return maxWorkers > 0;
    }

    private static String sizes(int min, int max, int step) {
        return step == 1
                ? "%d to %d".formatted(min, max)
                : "%d to %d in steps of %d".formatted(min, max, step);
    }

    /// {@return the sizes it allows by itself, for people: `2 to 8 in steps of 2`}
    public String sizes() {
        return sizes(minWorkers, maxWorkers, step);
    }

    /// {@return the same rules with the size that a person wants; 0 for none}
    public ElasticRules withWanted(int workers) {
        return ElasticRulesBuilder.builder(this).wantedWorkers(workers).build();
    }

    /// {@return the most workers that the gang grows to}
    public int mostWorkers() {
        return wantedWorkers > 0 ? wantedWorkers : maxWorkers;
    }

    /// {@return when a gang may be resized again, epoch ms; 0 for at any time}
    ///
    /// @param resizedAt when it was resized last, 0 for never
    public long mayResizeAt(long resizedAt) {
        return resizedAt == 0 || wantedWorkers > 0 ? 0 : resizedAt + pauseMillis;
    }

    /// {@return whether a gang may have this many workers: `minWorkers` plus a multiple of `step`,
    /// up to [#mostWorkers]}
    public boolean allows(int workers) {
        return workers > 0 && floor(workers) == workers;
    }

    /// {@return the largest allowed size not above `workers`; 0 when that is below the least}
    public int floor(int workers) {
        if (workers < minWorkers) {
            return 0;
        }
        return minWorkers + (Math.min(workers, mostWorkers()) - minWorkers) / step * step;
    }
}
