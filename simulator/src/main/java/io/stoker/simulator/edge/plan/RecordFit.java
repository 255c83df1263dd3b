package io.stoker.simulator.edge.plan;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.simulator.edge.experiment.Experiment;
import io.stoker.simulator.edge.experiment.ExperimentBuilder;
import io.stoker.simulator.edge.experiment.ExperimentException;
import io.stoker.simulator.edge.replay.Replay;
import io.stoker.simulator.edge.table.JobColumns;
import io.stoker.simulator.plan.BackTest;
import io.stoker.simulator.plan.Plain;
import io.stoker.simulator.recorded.History;
import io.stoker.simulator.recorded.JobDetails;
import io.stoker.simulator.recorded.Stall;
import io.stoker.simulator.report.JobRow;
import io.stoker.simulator.shell.SimulatedCluster;
import io.stoker.simulator.workload.Arrivals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Adds to a plan the settings that its record shows and that nobody has given.
public final class RecordFit {
    private static final int MAX_PRIORITY_CLASSES = 10;
    private static final String NODES = "cluster.nodes";

    private RecordFit() {}

    /// {@return the source with the recorded period and limits per user}
    ///
    /// @param given the keys that the user sets
    public static PlanSource rules(PlanSource source, Set<String> given) {
        Optional<Experiment> written = written(source);
        if (written.isEmpty() || written.get().repack().isPresent()) {
            return source;
        }
        Experiment experiment = written.get();
        var history = new History(jobs(experiment));
        PlanSource fitted = source;
        long begin = history.beginsAt();
        if (begin > 0
                && experiment.warmUpMillis() == 0
                && experiment.world().horizonMillis() == 0
                && !given.contains("warmUp")) {
            fitted =
                    with(
                            fitted,
                            "warmUp",
                            begin / 1_000 + "s",
                            "a few jobs are older than the recorded period");
        }
        if (experiment.world().queues().stream()
                .anyMatch(queue -> queue.limitsUsers() || queue.name().equals(Replay.PER_USER))) {
            return fitted;
        }
        History.UserLimits limits = history.userLimits(1_000 * PlanRun.gpus(experiment));
        String why = "jobs waited at this limit per user beside free GPUs";
        if (limits.jobs() > 0) {
            fitted = with(fitted, "workload.maxJobsPerUser", limits.jobs(), why);
        }
        return limits.gpus() > 0
                ? with(fitted, "workload.maxGpusPerUser", limits.gpus(), why)
                : fitted;
    }

    /// {@return the source with fair shares among users, if that is closer to the first half's
    /// waits}
    public static PlanSource policy(PlanSource source, PlanRun.Watcher watcher) {
        Optional<Experiment> written =
                written(source)
                        .filter(one ->
                                jobs(one).stream().map(History.Job::user).distinct().count() > 1);
        if (written.isEmpty()) {
            return source;
        }
        Map<String, String> sharing = sharing(written.get());
        PlanSource shared = with(source, sharing, "closer to the first half's waits than FIFO");
        Fit plain = sized(source, watcher);
        Fit fair = sized(shared, watcher);
        return (fair.distance() < plain.distance() ? fair : plain).source();
    }

    private record Fit(PlanSource source, double distance) {}

    /// A full cluster leaves some GPUs unused, so its load is only a lower bound of its size. Nodes
    /// are added while the first half's waits come closer.
    private static Fit sized(PlanSource source, PlanRun.Watcher watcher) {
        Experiment written = source.load();
        var best = new Fit(source, distance(written, watcher));
        int from = written.world().nodes().size();
        long peak =
                new History(jobs(written)).peakMilli()
                        * from
                        / Math.max(1, 1_000 * PlanRun.gpus(written));
        var others = new ArrayList<>(source.assumptions());
        if (!others.remove(inferred(NODES, from, TraceCluster.WHEN_FULL))) {
            return best;
        }
        int step = Math.max(1, from / 100);
        for (int nodes = from + step; nodes <= peak; nodes += step) {
            PlanSource larger =
                    with(
                            new PlanSource(source.reader(), source.loader(), others),
                            NODES,
                            nodes,
                            "closest to the first half's waits");
            double distance = distance(larger.load(), watcher);
            if (distance >= best.distance()) {
                break;
            }
            best = new Fit(larger, distance);
        }
        return best;
    }

    /// {@return the settings under which users share fairly} They do so only within one priority,
    /// and Slurm records another for nearly every job.
    static Map<String, String> sharing(Experiment experiment) {
        var settings = new TreeMap<>(Map.of("order", "priority", "userShare", "on"));
        Arrivals all = arrivals(experiment);
        if (IntStream.range(0, all.count()).map(i -> all.spec(i, 0).priority()).distinct().count()
                > MAX_PRIORITY_CLASSES) {
            settings.put("workload.columns.priority", JobColumns.NONE);
        }
        return settings;
    }

    private static double distance(Experiment experiment, PlanRun.Watcher watcher) {
        var half = new FirstHalf(arrivals(experiment));
        if (half.atMillis(half.count() - 1) <= experiment.warmUpMillis()) {
            return 0;
        }
        List<JobRow> jobs =
                RecordCheck.replayed(
                        ExperimentBuilder.builder(experiment).workload((_, _) -> half).build(),
                        watcher);
        // By week, so that too long waits in one cannot make up for too short ones in another.
        return jobs.isEmpty()
                ? 0
                : BackTest.of(jobs).byWeek().stream()
                        .mapToDouble(week -> week.recorded().count() * week.distance())
                        .sum();
    }

    private record FirstHalf(Arrivals all) implements Arrivals {
        @Override
        public int count() {
            return all.count() / 2;
        }

        @Override
        public long atMillis(int index) {
            return all.atMillis(index);
        }

        @Override
        public JobSpec spec(int index, long startAt) {
            return all.spec(index, startAt);
        }
    }

    private static Arrivals arrivals(Experiment experiment) {
        return experiment
                .workload()
                .arrivals(experiment.world().seed(), 1_000 * PlanRun.gpus(experiment));
    }

    /// {@return the experiment, unless it runs only with the values that the plan varies}
    static Optional<Experiment> written(PlanSource source) {
        try {
            return Optional.of(source.load());
        } catch (ExperimentException reportedByTheSearch) {
            return Optional.empty();
        }
    }

    /// {@return the jobs that have a recorded wait}
    static List<History.Job> jobs(Experiment experiment) {
        Arrivals all = arrivals(experiment);
        List<History.Job> jobs = new ArrayList<>();
        for (int i = 0; i < all.count(); i++) {
            JobSpec job = all.spec(i, SimulatedCluster.START_AT);
            long wait = JobDetails.recordedWaitMillis(job);
            if (wait >= 0 && job.workload() instanceof Workload.Builtin work) {
                long eligibleAt =
                        Math.max(all.atMillis(i), job.time().beginAt() - SimulatedCluster.START_AT);
                long startedAt = eligibleAt + wait;
                jobs.add(
                        new History.Job(
                                job.user(),
                                all.atMillis(i),
                                new Stall.Run(
                                        eligibleAt,
                                        startedAt,
                                        startedAt + work.number("duration_ms", 0),
                                        job.totalGpuMilli())));
            }
        }
        return jobs;
    }

    private static PlanSource with(PlanSource source, String key, Object value, String why) {
        return with(source, Map.of(key, value.toString()), why);
    }

    private static PlanSource with(PlanSource source, Map<String, String> settings, String why) {
        return new PlanSource(
                source.reader(),
                source.with(settings).loader(),
                Stream.concat(source.assumptions().stream(), Stream.of(inferred(settings, why)))
                        .toList());
    }

    static String inferred(String key, Object value, String why) {
        return inferred(Map.of(key, value.toString()), why);
    }

    private static String inferred(Map<String, String> settings, String why) {
        return "From the record, %s: %s.".formatted(Plain.settings(settings), why);
    }
}
