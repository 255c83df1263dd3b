package io.stoker.scheduler.queue;

import java.util.Arrays;

/// Upper bounds on what a job may ask for and still start: a set of (run time, CPU, memory), of
/// which a job must stay within one. Bounds that another one covers are dropped, so there are few.
///
/// Example: one node has 4 cores and 512 GiB free, another 60 cores and 16 GiB. A worker of 8 cores
/// and 64 GiB is not admitted.
public final class Openings {
    /// No bound.
    public static final long ANY = Long.MAX_VALUE;

    private long[] bounds = new long[3];
    private int size;

    /// {@return openings for all jobs that run no longer than this}
    public static Openings within(long runMillis) {
        Openings openings = new Openings();
        openings.add(runMillis, ANY, ANY);
        return openings;
    }

    public void add(long runMillis, long cpuMilli, long memoryMib) {
        if (admits(runMillis, cpuMilli, memoryMib)) {
            return;
        }
        int kept = 0;
        for (int i = 0; i < size; i += 3) {
            if (bounds[i] > runMillis || bounds[i + 1] > cpuMilli || bounds[i + 2] > memoryMib) {
                System.arraycopy(bounds, i, bounds, kept, 3);
                kept += 3;
            }
        }
        if (kept == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * kept);
        }
        bounds[kept] = runMillis;
        bounds[kept + 1] = cpuMilli;
        bounds[kept + 2] = memoryMib;
        size = kept + 3;
    }

    /// Adds the bounds of others, none of them for longer than `runMillis`.
    public void addAll(Openings others, long runMillis) {
        for (int i = 0; i < others.size; i += 3) {
            add(Math.min(runMillis, others.bounds[i]), others.bounds[i + 1], others.bounds[i + 2]);
        }
    }

    boolean admits(long runMillis, long cpuMilli, long memoryMib) {
        for (int i = 0; i < size; i += 3) {
            if (runMillis <= bounds[i] & cpuMilli <= bounds[i + 1] & memoryMib <= bounds[i + 2]) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether these admit every job that the others do}
    public boolean cover(Openings others) {
        for (int i = 0; i < others.size; i += 3) {
            if (!admits(others.bounds[i], others.bounds[i + 1], others.bounds[i + 2])) {
                return false;
            }
        }
        return true;
    }
}
