package io.stoker.bench.rig;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.dist.recovery.CountingJobs;
import io.stoker.dist.recovery.CountingJobs.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Real jobs that count, submitted over HTTP and watched through what they write down.
public final class CountingWork implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(120);
    private static final long LOOK_MILLIS = 2;

    private final Path folder;
    private final CountingJobs jobs;
    private final String body;

    /// After Ctrl-C nobody closes this; without their folder the jobs end by themselves.
    private final Thread interrupted;

    /// How jobs count.
    ///
    /// @param steps how many steps
    /// @param stepMillis what each takes at least
    /// @param saveEvery steps between two checkpoints
    /// @param retries how often one that failed is tried again
    public record Pace(int steps, int stepMillis, int saveEvery, int retries) {}

    public CountingWork(Pace pace) throws IOException {
        this.folder = Files.createTempDirectory("stoker-bench-count-");
        this.jobs = CountingJobs.in(folder);
        Map<String, Object> job = new LinkedHashMap<>();
        job.put("name", "count");
        job.put("gpus", 1);
        job.put("run", jobs.argv());
        job.put("env", jobs.environment(pace.steps(), pace.stepMillis(), pace.saveEvery()));
        job.put("retries", pace.retries());
        this.body = JSON.writeValueAsString(job);
        this.interrupted =
                new Thread(() -> {
                    try {
                        LiveCluster.delete(folder);
                    } catch (IOException stays) {
                        // It lies in the temporary directory, where the system clears up.
                    }
                });
        Runtime.getRuntime().addShutdownHook(interrupted);
    }

    public CountingJobs jobs() {
        return jobs;
    }

    /// {@return the number of a new job}
    public long submit(HttpLink link) throws IOException {
        JsonNode job = LiveCluster.json(link.post("/api/v1/jobs?fields=metadata.id", body));
        return job.at("/metadata/id").asLong();
    }

    /// Waits until a job has an attempt as wanted.
    public Run await(long jobId, String what, Predicate<Run> wanted)
            throws IOException, InterruptedException {
        long until = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            Optional<Run> run = jobs.newest(jobId).filter(wanted);
            if (run.isPresent()) {
                return run.get();
            }
            if (System.nanoTime() > until) {
                throw new IOException(
                        "job %d: %s did not happen within %d s; its newest attempt is %s"
                                .formatted(
                                        jobId,
                                        what,
                                        TimeUnit.NANOSECONDS.toSeconds(PATIENCE_NANOS),
                                        jobs.newest(jobId)));
            }
            Thread.sleep(LOOK_MILLIS);
        }
    }

    /// Waits until an attempt has done some steps of its own.
    public void awaitSteps(Run run, long steps) throws IOException, InterruptedException {
        await(
                run.jobId(),
                "step " + (run.fromStep() + steps),
                newest -> {
                    try {
                        return newest.epoch() != run.epoch()
                                || jobs.lastStep(run) >= run.fromStep() + steps;
                    } catch (IOException unreadable) {
                        throw new UncheckedIOException(unreadable);
                    }
                });
    }

    /// {@return steps of `before` that `after` has to repeat}
    ///
    /// @param done the last step that `before` had done
    /// @param most how many may be lost
    /// @throws IllegalStateException when more are lost, or `after` claims steps that were not done
    public static long lost(Run before, long done, Run after, long most) {
        long lost = done - after.fromStep();
        if (lost < 0 || lost > most) {
            throw new IllegalStateException(
                    "expected 0 to %d lost steps, found %d: %s had done step %d, then came %s"
                            .formatted(most, lost, before, done, after));
        }
        return lost;
    }

    @Override
    public void close() throws IOException {
        Runtime.getRuntime().removeShutdownHook(interrupted);
        LiveCluster.delete(folder);
    }
}
