package io.stoker.server.progress;

import io.stoker.control.watch.Slowest;
import io.stoker.server.view.JobProgress;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// How long the workers of a gang take for their own parts of a step, where they say so. In a gang
/// that waits for all in each step the slowest sets the pace.
public final class StepTimes {

    /// Name of the number by which workers tell it, in seconds.
    public static final String NAME = "step_seconds";

    private StepTimes() {}

    /// {@return the slowest worker; empty when fewer than two have said what they take}
    public static Optional<Slowest> slowest(SortedMap<Integer, JobProgress.Worker> workers) {
        SortedMap<Integer, Double> seconds = new TreeMap<>();
        workers.forEach(
                (rank, worker) -> seconds.put(rank, worker.scalars().getOrDefault(NAME, 0.0)));
        return Slowest.among(seconds);
    }
}
