package io.stoker.control.forecast;

import io.stoker.model.JobSpec;
import io.stoker.model.generator.Draws;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// How long jobs run while a cluster is run ahead: known, or drawn once. With the same seed a job
/// has the same work to do whatever else changes, and however often it is stopped and starts again.
/// Mutable, for one thread.
public final class RunTimeDraws {

    private final RunTimeHistory history;
    private final long seed;
    private final Map<Long, Long> runMillis = new LinkedHashMap<>();
    private final Map<Long, RunTimeBasis> bases = new LinkedHashMap<>();

    private Map<Long, Long> leftMillis = new TreeMap<>();

    public RunTimeDraws(RunTimeHistory history, long seed) {
        this.history = history;
        this.seed = seed;
    }

    /// Sets how long a job runs in all, instead of drawing it.
    public void know(long jobId, long millis) {
        runMillis.put(jobId, millis);
    }

    /// Sets how long running jobs still need, instead of drawing it.
    void knowRest(Map<Long, Long> millisByJob) {
        leftMillis = millisByJob;
    }

    /// Draws for a job that has run for some time already: it runs longer than that.
    public void takeUp(JobImage job, long now) {
        long ranMillis =
                job.liveAttempt()
                        .filter(live -> live.startedAt() != 0)
                        .map(live -> ranMillis(job.spec(), live, now))
                        .orElse(0L);
        if (ranMillis > 0 || job.keptMillis() > 0) {
            long worked = RunTimeHistory.workedMillis(job.spec(), job.keptMillis(), ranMillis);
            runMillis(job.id(), job.spec(), worked);
        }
    }

    /// {@return how long an attempt has run; of an elastic gang, how long it would have taken with
    /// the workers that its job names}
    private static long ranMillis(JobSpec spec, AttemptImage attempt, long now) {
        return spec.elastic().active()
                ? attempt.workerMillis(now) / spec.workers()
                : Math.max(0, now - attempt.startedAt());
    }

    /// {@return how long the job runs in all, ms; the highest number for a job that never ends}
    ///
    /// @param workedMillis how much of that is behind it: the result is more
    public long runMillis(long jobId, JobSpec spec, long workedMillis) {
        Long told = runMillis.get(jobId);
        if (told == null && leftMillis.get(jobId) instanceof Long left) {
            bases.put(jobId, RunTimeBasis.PROGRESS);
            told = workedMillis + left;
            runMillis.put(jobId, told);
        } else if (told == null) {
            Draws draws = Draws.stream((seed << 24) + jobId, "forecast");
            RunTimeHistory.Drawn drawn = history.draw(spec, workedMillis, draws);
            bases.put(jobId, drawn.basis());
            told = drawn.millis();
            runMillis.put(jobId, told);
        }
        return Math.max(workedMillis + 1, told);
    }

    /// {@return what each drawn run time came from, by job}
    public Map<Long, RunTimeBasis> bases() {
        return bases;
    }
}
