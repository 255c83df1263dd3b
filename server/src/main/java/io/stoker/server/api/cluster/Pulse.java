package io.stoker.server.api.cluster;

import io.stoker.api.cluster.Cluster;
import io.stoker.model.JobState;
import io.stoker.model.event.Event;
import io.stoker.server.view.Views;
import io.stoker.server.view.Views.Recorded;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Soft state: how much happened in the last minute and how long the last jobs waited. Written by
/// the brain's thread, read by requests.
public final class Pulse implements Views.EventListener {

    private static final int SECONDS = 60;
    private static final int MOST_WAITS = 1_000;
    private static final int MOST_QUEUED = 200_000;

    private enum Kind {
        SUBMITTED,
        STARTED,
        FINISHED,
        FAILED
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final long[] secondOf = new long[SECONDS];
    private final int[][] counts = new int[SECONDS][Kind.values().length];
    private final long[] waits = new long[MOST_WAITS];
    private int waitCount;
    private final Map<Long, Long> queuedAt = new HashMap<>();

    @Override
    public void onEvent(Recorded recorded) {
        switch (recorded.event()) {
            case Event.JobSubmitted _ -> note(recorded.at(), Kind.SUBMITTED);
            case Event.GangPlaced e -> queued(e.jobId(), e.queuedAt());
            case Event.JobStarted e -> {
                note(recorded.at(), Kind.STARTED);
                started(e.jobId(), recorded.at());
            }
            case Event.JobFinished e -> {
                note(recorded.at(), Kind.FINISHED);
                if (e.state() != JobState.COMPLETED && e.state() != JobState.CANCELLED) {
                    note(recorded.at(), Kind.FAILED);
                }
                forget(e.jobId());
            }
            default -> {
                // Nothing else is counted here.
            }
        }
    }

    private void note(long at, Kind kind) {
        long second = at / 1000;
        int slot = (int) (second % SECONDS);
        lock.lock();
        try {
            if (secondOf[slot] != second) {
                secondOf[slot] = second;
                Arrays.fill(counts[slot], 0);
            }
            counts[slot][kind.ordinal()]++;
        } finally {
            lock.unlock();
        }
    }

    private void queued(long jobId, long at) {
        lock.lock();
        try {
            if (queuedAt.size() < MOST_QUEUED) {
                queuedAt.put(jobId, at);
            }
        } finally {
            lock.unlock();
        }
    }

    private void forget(long jobId) {
        lock.lock();
        try {
            queuedAt.remove(jobId);
        } finally {
            lock.unlock();
        }
    }

    private void started(long jobId, long at) {
        lock.lock();
        try {
            Long since = queuedAt.remove(jobId);
            if (since != null) {
                waits[waitCount++ % MOST_WAITS] = Math.max(0, at - since);
            }
        } finally {
            lock.unlock();
        }
    }

    /// {@return the rates over the last minute}
    Cluster.Rates rates(long now) {
        int[] sums = new int[Kind.values().length];
        lock.lock();
        try {
            for (int slot = 0; slot < SECONDS; slot++) {
                if (secondOf[slot] > now / 1000 - SECONDS) {
                    for (int kind = 0; kind < sums.length; kind++) {
                        sums[kind] += counts[slot][kind];
                    }
                }
            }
        } finally {
            lock.unlock();
        }
        return new Cluster.Rates(
                sums[Kind.SUBMITTED.ordinal()],
                sums[Kind.STARTED.ordinal()],
                sums[Kind.FINISHED.ordinal()],
                sums[Kind.FAILED.ordinal()]);
    }

    /// {@return the waits of the last starts}
    Cluster.Waits waits() {
        long[] sample;
        lock.lock();
        try {
            sample = Arrays.copyOf(waits, Math.min(waitCount, MOST_WAITS));
        } finally {
            lock.unlock();
        }
        Arrays.sort(sample);
        return new Cluster.Waits(
                sample.length, seconds(sample, 50), seconds(sample, 90), seconds(sample, 99));
    }

    private static @Nullable Double seconds(long[] sorted, int percent) {
        int rank = (int) Math.ceil(sorted.length * percent / 100.0);
        return rank == 0 ? null : sorted[rank - 1] / 1000.0;
    }
}
