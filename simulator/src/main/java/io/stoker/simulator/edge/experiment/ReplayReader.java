package io.stoker.simulator.edge.experiment;

import io.stoker.simulator.edge.replay.Replay;
import io.stoker.simulator.recorded.JobDetails;
import io.stoker.simulator.workload.PlainRow;
import io.stoker.simulator.workload.RecordedJob;
import io.stoker.spec.document.Quantities;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Reads the keys that say how a trace is replayed, and applies them to its jobs.
final class ReplayReader {
    static final List<String> KEYS =
            List.of("details", "stalls", "maxJobsPerUser", "maxGpusPerUser");

    private ReplayReader() {}

    /// {@return the jobs that run, with the details that the cluster can honour}
    ///
    /// @param all the whole trace
    /// @param chosen those of its jobs that the experiment takes
    static <T> List<T> fitted(
            Section fields,
            Replay replay,
            List<T> all,
            List<T> chosen,
            Function<T, PlainRow> row,
            BiFunction<T, JobDetails, T> withDetails,
            List<String> notices) {
        boolean off = fields.text("stalls").flatMap(Quantities::truth).equals(Optional.of(false));
        var rules =
                new Replay.Rules(
                        fields.truth("details").orElse(true),
                        all.getFirst() instanceof RecordedJob,
                        off ? 0 : fields.duration("stalls").orElse(0));
        OptionalLong maxJobs = fields.whole("maxJobsPerUser", 0, 1_000_000);
        OptionalLong maxGpus = fields.whole("maxGpusPerUser", 0, 1_000_000);
        if (maxJobs.isPresent() || maxGpus.isPresent()) {
            replay.limitUsers(maxGpus.orElse(0), (int) maxJobs.orElse(0));
        }
        List<Optional<JobDetails>> details =
                replay.fit(chosen.stream().map(row).toList(), rules, notices);
        try {
            replay.findStalls(all.stream().map(row).toList(), rules, notices);
        } catch (IllegalArgumentException noWaits) {
            throw new ExperimentException(
                    fields.at("stalls"), String.valueOf(noWaits.getMessage()));
        }
        List<T> jobs = new ArrayList<>(chosen.size());
        for (int i = 0; i < chosen.size(); i++) {
            T job = chosen.get(i);
            details.get(i).ifPresent(own -> jobs.add(withDetails.apply(job, own)));
        }
        return jobs;
    }
}
