package io.stoker.server.api.job;

import io.stoker.api.job.JobProfile;
import io.stoker.server.view.JobProgress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// One training step of a gang, from the newest times that its ranks reported.
///
/// Ranks wait for each other in the collective, so a step is as long as the slowest rank's own
/// part, plus the shortest communication: that of the rank that waited least.
record StepPhases(SortedMap<Integer, JobProgress.Worker> ranks) {
    private static final String DATA = "data";
    private static final String COMPUTE = "compute";
    private static final String COMMUNICATION = "communication";

    /// {@return each rank's time before the collective}
    SortedMap<Integer, Double> ownSeconds() {
        SortedMap<Integer, Double> own = new TreeMap<>();
        ranks.forEach((rank, worker) -> {
            double seconds = seconds(worker, DATA) + compute(worker);
            if (seconds > 0) {
                own.put(rank, seconds);
            }
        });
        return own;
    }

    List<JobProfile.PathPart> criticalPath() {
        List<JobProfile.PathPart> path = new ArrayList<>();
        ownSeconds().entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .ifPresent(slowest -> {
                    JobProgress.Worker worker = Objects.requireNonNull(ranks.get(slowest.getKey()));
                    path.add(
                            new JobProfile.PathPart(DATA, slowest.getKey(), seconds(worker, DATA)));
                    path.add(new JobProfile.PathPart(COMPUTE, slowest.getKey(), compute(worker)));
                    ranks.entrySet().stream()
                            .map(one ->
                                    new JobProfile.PathPart(
                                            COMMUNICATION,
                                            one.getKey(),
                                            seconds(one.getValue(), COMMUNICATION)))
                            .filter(part -> part.seconds() > 0)
                            .min(Comparator.comparingDouble(JobProfile.PathPart::seconds))
                            .ifPresent(path::add);
                });
        path.removeIf(part -> part.seconds() == 0);
        return path;
    }

    private static double compute(JobProgress.Worker worker) {
        double reported = seconds(worker, COMPUTE);
        return reported > 0
                ? reported
                : Math.max(0, seconds(worker, "step") - seconds(worker, DATA));
    }

    /// {@return the reported time; 0 for none, and for one that no step can take}
    private static double seconds(JobProgress.Worker worker, String phase) {
        double value = worker.scalars().getOrDefault(phase + "_seconds", 0.0);
        return value > 0 && value < 1e7 ? value : 0;
    }
}
