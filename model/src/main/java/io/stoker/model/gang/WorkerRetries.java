package io.stoker.model.gang;

import io.stoker.model.ElasticRules;
import io.stoker.model.JobKind;
import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Realm;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The settings of a job with `retries.scope: worker`, whose failed workers are replaced while the
/// others keep running. They are stored in one label, as three numbers with spaces between.
///
/// @param group how many consecutive ranks stop and return together
/// @param replaceMillis how long the gang waits for GPUs; 0 for the default
/// @param joinMillis how long a replacement may take to join
public record WorkerRetries(int group, long replaceMillis, long joinMillis) {

    public static final String LABEL = "stoker.io/worker-retries";

    public static final long DEFAULT_REPLACE_MILLIS = 60_000;

    private static final long MAX_MILLIS = 86_400_000;

    public static final WorkerRetries DEFAULT = new WorkerRetries(1, 0, 600_000);

    public WorkerRetries {
        if (group < 1 || group > JobSpec.MAX_WORKERS) {
            throw new IllegalArgumentException(
                    "retries.group: expected 1 to %d, found %d"
                            .formatted(JobSpec.MAX_WORKERS, group));
        }
        if (replaceMillis != 0) {
            checkTimeout("replaceTimeout", replaceMillis);
        }
        checkTimeout("joinTimeout", joinMillis);
    }

    private static void checkTimeout(String key, long millis) {
        if (millis < 1_000 || millis > MAX_MILLIS) {
            throw new IllegalArgumentException(
                    "retries.%s: expected 1s to 24h, found %d ms".formatted(key, millis));
        }
    }

    /// {@return the job's settings; empty when it has none, or cannot use them}
    public static Optional<WorkerRetries> of(JobSpec job) {
        return stored(job).filter(rules -> rules.problem(job).isEmpty());
    }

    /// {@return the same, or the defaults for a job in which a role restarts alone}
    public static Optional<WorkerRetries> ofJobOrRoles(JobSpec job) {
        return RolePrograms.restartsAlone(job) ? Optional.of(DEFAULT) : of(job);
    }

    /// {@return the settings in the job's label, whether or not they suit the job}
    public static Optional<WorkerRetries> stored(JobSpec job) {
        String text = job.labels().get(LABEL);
        if (text == null) {
            return Optional.empty();
        }
        List<String> parts = List.of(text.split(" ", -1));
        try {
            return parts.size() != 3
                    ? Optional.empty()
                    : Optional.of(
                            new WorkerRetries(
                                    Integer.parseInt(parts.get(0)),
                                    Long.parseLong(parts.get(1)),
                                    Long.parseLong(parts.get(2))));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /// {@return the job with these settings}
    ///
    /// @throws IllegalArgumentException when the job cannot use them
    public JobSpec applyTo(JobSpec job) {
        Optional<String> problem = problem(job);
        if (problem.isPresent()) {
            throw new IllegalArgumentException(problem.get());
        }
        var labels = new TreeMap<>(job.labels());
        labels.put(LABEL, group + " " + replaceMillis + " " + joinMillis);
        return job.withLabels(labels);
    }

    /// {@return why a job cannot use these settings, with the remedy}
    public Optional<String> problem(JobSpec job) {
        String conflict = conflict(job);
        if (!conflict.isEmpty()) {
            return Optional.of(
                    "retries.scope: expected gang for %s, found worker".formatted(conflict));
        }
        ElasticRules elastic = job.elastic();
        int segment = job.topology().segmentWorkers();
        String expected;
        if (job.workers() % group != 0) {
            expected = "a divisor of workers = " + job.workers();
        } else if (segment > 0 && group % segment != 0) {
            expected = "a multiple of topology.segment = " + segment;
        } else if (elastic.active() && elastic.step() != group) {
            expected = "the same as elastic.step = " + elastic.step();
        } else if (elastic.minWorkers() % group != 0) {
            expected = "a divisor of elastic.min = " + elastic.minWorkers();
        } else {
            return Optional.empty();
        }
        return Optional.of("retries.group: expected %s, found %d".formatted(expected, group));
    }

    private static String conflict(JobSpec job) {
        if (job.kind() == JobKind.SERVICE) {
            return "a service";
        }
        if (job.launch().launcher() == LaunchRules.Launcher.BATCH) {
            return MpiJob.is(job) ? "launcher mpi" : "a batch script";
        }
        if (job.realm() == Realm.REAL
                && job.workload() instanceof Workload.Builtin builtin
                && builtin.executor().equals("ddp")) {
            return "the built-in executor ddp";
        }
        if (!job.roles().isEmpty()) {
            return "a job with roles (set it in a role)";
        }
        return topologyConflict(job);
    }

    /// {@return what keeps a job's workers from being placed one by one; empty for nothing}
    public static String topologyConflict(JobSpec job) {
        return job.topology().exclusive().isPresent() || !job.topology().apartKey().isEmpty()
                ? "a job with topology.exclusive or topology.apart"
                : "";
    }

    /// {@return the size below which a gang waits for its replacements} Roles go on without each
    /// other.
    public static int minWorkers(JobSpec job) {
        if (!job.programs().isEmpty()) {
            return 0;
        }
        return job.elastic().active() ? job.elastic().minWorkers() : job.workers();
    }
}
