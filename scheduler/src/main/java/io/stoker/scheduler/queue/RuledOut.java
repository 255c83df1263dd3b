package io.stoker.scheduler.queue;

/// Jobs of one [Lane] for which preemption finds no room: those with no higher priority and no less
/// CPU and memory than an earlier job for which it found none.
public final class RuledOut {
    /// Must stay empty.
    static final RuledOut NOTHING = new RuledOut();

    /// With CPU and memory negated, these are upper bounds too.
    private final Openings bounds = new Openings();

    public void add(long priority, long cpuMilli, long memoryMib) {
        bounds.add(priority, -cpuMilli, -memoryMib);
    }

    boolean covers(long priority, long cpuMilli, long memoryMib) {
        return bounds.admits(priority, -cpuMilli, -memoryMib);
    }
}
