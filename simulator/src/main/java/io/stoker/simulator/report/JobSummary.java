package io.stoker.simulator.report;

import io.stoker.model.JobState;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;

/// What all jobs of a run add up to, found in one pass: a million of them lie far apart in memory,
/// and to fetch one costs more than all that is asked of it.
///
/// Counts are of the whole run; times, deadlines and shares of the jobs that were submitted in its
/// measured part.
final class JobSummary {

    /// What a large job wants at least, thousandths of GPUs: as many as most nodes have.
    private static final long LARGE_GPU_MILLI = 8_000;

    int completed;
    int failed;
    int unplaced;
    int rejected;
    int waiting;

    /// Rejected jobs of the measured part, which are below no threshold of waiting.
    int rejectedMeasured;

    /// Thousandths of GPUs times milliseconds since jobs first ran, and the part in which they
    /// recovered from failures.
    double sinceStartArea;

    double downArea;
    double downOrStoppedArea;

    int promised;
    int promisesBroken;

    /// Jobs with a deadline that came to an end, and those of them that missed it.
    int due;

    int missed;

    long firstSubmittedAt = Long.MAX_VALUE;
    long lastFinishedAt = JobLine.NEVER;

    final Seconds completions = new Seconds();
    final Seconds waits = new Seconds();
    final Seconds firstWaits = new Seconds();
    final Seconds recordedWaits = new Seconds();
    final Map<String, Seconds> waitsByQueue = new TreeMap<>();
    final Map<String, Double> gpuHoursByQueue = new TreeMap<>();
    final Map<String, Seconds> waitsByPriority = classes("low", "normal", "high");
    final Map<String, Seconds> waitsBySize = classes("small", "large");

    /// By user, useful time over completion time of each completed job.
    final Map<String, Mean> shares = new TreeMap<>();

    JobSummary(Totals run) {
        rejected = run.refused;
        rejectedMeasured = run.refused;
        for (JobLine line : run.jobs()) {
            count(line);
            if (run.measures(line.submittedAt)) {
                waits(line, run.endAt());
                downTime(line, run.endAt());
                time(line);
            }
        }
    }

    private void count(JobLine line) {
        if (line.state == JobState.COMPLETED) {
            completed++;
        } else if (line.state.terminal() && line.state != JobState.REJECTED) {
            failed++;
        }
        unplaced += line.attempts == 0 ? 1 : 0;
        rejected += line.state == JobState.REJECTED ? 1 : 0;
        waiting += line.state == JobState.PENDING ? 1 : 0;
        if (line.promised) {
            promised++;
            promisesBroken += line.state.terminal() && !line.inTime() ? 1 : 0;
        }
        firstSubmittedAt = Math.min(firstSubmittedAt, line.submittedAt);
        lastFinishedAt = Math.max(lastFinishedAt, line.finishedAt);
    }

    private void waits(JobLine line, long endAt) {
        rejectedMeasured += line.state == JobState.REJECTED ? 1 : 0;
        long waited = line.waitMillis(endAt);
        if (waited != JobLine.NEVER) {
            firstWaits.add(line.firstWaitMillis(endAt));
            waitsByQueue.computeIfAbsent(line.queue, _ -> new Seconds()).add(waited);
            long ran =
                    line.ranMillis
                            + (line.runningSince == JobLine.NEVER ? 0 : endAt - line.runningSince);
            gpuHoursByQueue.merge(line.queue, line.gpuMilli / 3.6e9 * ran, Double::sum);
            if (line.recordedWaitMillis >= 0) {
                recordedWaits.add(line.recordedWaitMillis);
            }
            String size = line.gpuMilli >= LARGE_GPU_MILLI ? "large" : "small";
            waits.add(waited);
            Objects.requireNonNull(waitsByPriority.get(Measures.priorityClass(line.priority)))
                    .add(waited);
            Objects.requireNonNull(waitsBySize.get(size)).add(waited);
        }
    }

    private void downTime(JobLine line, long endAt) {
        if (line.firstStartedAt == JobLine.NEVER) {
            return;
        }
        long until = line.finishedAt == JobLine.NEVER ? endAt : line.finishedAt;
        double down = line.interruptedAt == JobLine.NEVER ? 0 : until - line.interruptedAt;
        for (double seconds : line.recoveries) {
            down += 1_000 * seconds + line.checkpoint.restartMillis();
        }
        sinceStartArea += (double) line.gpuMilli * (until - line.firstStartedAt);
        downArea += line.gpuMilli * Math.min(down, until - line.firstStartedAt);
        downOrStoppedArea +=
                line.gpuMilli * Math.min(down + line.stoppedMillis, until - line.firstStartedAt);
    }

    private void time(JobLine line) {
        if (line.state == JobState.COMPLETED) {
            long took = line.finishedAt - line.submittedAt;
            completions.add(took);
            if (took > 0) {
                shares.computeIfAbsent(line.user, _ -> new Mean())
                        .add(line.usefulMillis / (double) took);
            }
        }
        if (line.deadlineAt != 0 && line.state.terminal()) {
            due++;
            missed += line.inTime() ? 0 : 1;
        }
    }

    private static Map<String, Seconds> classes(String... names) {
        Map<String, Seconds> classes = new LinkedHashMap<>();
        for (String name : names) {
            classes.put(name, new Seconds());
        }
        return classes;
    }

    /// Spans of time.
    static final class Seconds {
        private double[] values = new double[16];
        private Optional<Distribution> known = Optional.empty();
        private int count;

        private void add(long millis) {
            if (count == values.length) {
                values = Arrays.copyOf(values, 2 * count);
            }
            values[count++] = millis / 1_000.0;
        }

        Optional<Distribution> distribution() {
            if (count > 0 && known.isEmpty()) {
                known = Optional.of(Distribution.of(Arrays.copyOf(values, count)));
            }
            return known;
        }

        /// @param others further values, which are not below any threshold
        OptionalDouble shareBelow(double seconds, int others) {
            double below = Arrays.stream(values, 0, count).filter(value -> value < seconds).count();
            return count + others == 0
                    ? OptionalDouble.empty()
                    : OptionalDouble.of(below / (count + others));
        }
    }

    /// Of one value at least.
    static final class Mean {
        private double sum;
        private int count;

        private void add(double value) {
            sum += value;
            count++;
        }

        double value() {
            return sum / count;
        }
    }
}
