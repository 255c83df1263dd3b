package io.stoker.server.view;

import io.stoker.server.view.JobProgress.Point;
import io.stoker.server.view.JobProgress.Series;
import io.stoker.server.view.JobProgress.StepValue;
import io.stoker.server.view.JobProgress.Words;
import io.stoker.server.view.JobProgress.Worker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Progress of jobs over time. Bounded: a series that is full is thinned, and the job that was
/// silent longest is forgotten first. Safe for use by several threads.
final class ProgressHistory {

    static final int MOST_POINTS = 600;

    /// The steps, and as many metrics as an agent takes from a worker.
    static final int MOST_SERIES = 65;

    private static final int MOST_WORKERS = 4_096;
    private static final int MOST_JOBS = 2_000;

    /// Jobs whose last values stay after their series, so that a whole sweep has them.
    private static final int MAX_JOBS_WITH_VALUES = 20_000;

    private static final int MOST_POINTS_IN_ALL = 2_000_000;

    /// One metric over a job's whole run. When it is full, time is divided into intervals, and each
    /// keeps its lowest value, its highest, and its first that is not finite. The first point and
    /// the newest always stay.
    private static final class Line {
        final List<Point> points = new ArrayList<>();
        long everyMillis;

        /// {@return by how many points the curve grew}
        int add(Point point) {
            int before = points.size();
            if (everyMillis > 0 && before > 0) {
                thinIntervalBefore(before);
            }
            points.add(point);
            while (points.size() > MOST_POINTS) {
                long spanMillis = point.at() - points.getFirst().at();
                everyMillis = Math.max(2 * everyMillis, 1 + 4 * spanMillis / MOST_POINTS);
                for (int end = points.size() - 1; end > 1; ) {
                    end = thinIntervalBefore(end);
                }
            }
            return points.size() - before;
        }

        /// {@return the index at which that interval begins}
        private int thinIntervalBefore(int end) {
            long number = points.get(end - 1).at() / everyMillis;
            int begin = end;
            while (begin > 1 && points.get(begin - 1).at() / everyMillis == number) {
                begin--;
            }
            List<Point> interval = points.subList(begin, end);
            List<Point> finite =
                    interval.stream().filter(one -> Double.isFinite(one.value())).toList();
            List<Point> kept =
                    Stream.of(
                                    finite.stream().min(Comparator.comparingDouble(Point::value)),
                                    finite.stream().max(Comparator.comparingDouble(Point::value)),
                                    interval.stream()
                                            .filter(one -> !Double.isFinite(one.value()))
                                            .findFirst())
                            .flatMap(Optional::stream)
                            .toList();
            List<Point> inOrder = interval.stream().filter(kept::contains).distinct().toList();
            interval.clear();
            interval.addAll(inOrder);
            return begin;
        }
    }

    private static final class Job {
        final TreeMap<Integer, Worker> workers = new TreeMap<>();
        final TreeMap<String, Line> lines = new TreeMap<>();
        long epoch;
        int points;
        long workerBytes;
    }

    /// Least recently heard first.
    private final LinkedHashMap<Long, Job> jobs = new LinkedHashMap<>();

    /// Those that have series, in the same order.
    private final LinkedHashMap<Long, Job> drawn = new LinkedHashMap<>();

    private int points;
    private long workerBytes;
    private final LongSupplier maxWorkerBytes;

    ProgressHistory() {
        this(HeapUse.limit(Runtime.getRuntime().maxMemory() / 8));
    }

    /// @param maxWorkerBytes for the newest values of all jobs' workers
    ProgressHistory(LongSupplier maxWorkerBytes) {
        this.maxWorkerBytes = maxWorkerBytes;
    }

    /// Takes what a worker said.
    synchronized void hear(long at, Words words) {
        Job job = Optional.ofNullable(jobs.remove(words.jobId())).orElseGet(Job::new);
        jobs.putLast(words.jobId(), job);
        if (words.epoch() < job.epoch) {
            return;
        }
        if (words.epoch() > job.epoch) {
            job.epoch = words.epoch();
            job.workers.clear();
            count(job, -job.workerBytes);
        }
        if (job.workers.size() >= MOST_WORKERS && !job.workers.containsKey(words.rank())) {
            return;
        }
        TreeMap<String, Double> values = new TreeMap<>();
        words.scalars().forEach((name, one) -> values.put(name, one.value()));
        long before = bytes(job.workers.get(words.rank()));
        job.workers.merge(
                words.rank(),
                new Worker(words.epoch(), at, words.step(), words.of(), values, 0),
                Worker::with);
        count(job, bytes(job.workers.get(words.rank())) - before);
        if (job.workers.firstKey() == words.rank()) {
            draw(at, job, words);
            drawn.putLast(words.jobId(), job);
        }
        trim();
    }

    private void trim() {
        while (drawn.size() > MOST_JOBS || points > MOST_POINTS_IN_ALL) {
            Job oldest = drawn.pollFirstEntry().getValue();
            points -= oldest.points;
            oldest.points = 0;
            oldest.lines.clear();
        }
        while (jobs.size() > MAX_JOBS_WITH_VALUES || workerBytes > maxWorkerBytes.getAsLong()) {
            Map.Entry<Long, Job> oldest = jobs.pollFirstEntry();
            drawn.remove(oldest.getKey());
            points -= oldest.getValue().points;
            workerBytes -= oldest.getValue().workerBytes;
        }
    }

    private void count(Job job, long bytes) {
        job.workerBytes += bytes;
        workerBytes += bytes;
    }

    private static long bytes(@Nullable Worker worker) {
        return worker == null ? 0 : 150 + 100L * worker.scalars().size();
    }

    /// A worker that has left must not stay the first or the slowest.
    synchronized void forget(long jobId, int rank) {
        if (jobs.get(jobId) instanceof Job job) {
            count(job, -bytes(job.workers.remove(rank)));
        }
    }

    private void draw(long at, Job job, Words words) {
        int grown = 0;
        if (words.step() >= 0) {
            grown += add(job, JobProgress.STEP, new Point(at, words.step(), words.step()));
        }
        for (Map.Entry<String, StepValue> one : words.scalars().entrySet()) {
            StepValue value = one.getValue();
            grown += add(job, one.getKey(), new Point(at, value.step(), value.value()));
        }
        job.points += grown;
        points += grown;
    }

    private static int add(Job job, String name, Point point) {
        if (job.lines.size() >= MOST_SERIES && !job.lines.containsKey(name)) {
            return 0;
        }
        return job.lines.computeIfAbsent(name, _ -> new Line()).add(point);
    }

    /// Adds stored points to those that were heard since.
    synchronized void restore(long jobId, JobProgress stored) {
        Job job = jobs.computeIfAbsent(jobId, _ -> new Job());
        stored.workers()
                .forEach((rank, worker) -> {
                    Worker heard = job.workers.get(rank);
                    if (worker.epoch() > job.epoch
                            || worker.epoch() == job.epoch
                                    && (heard == null || heard.at() < worker.at())) {
                        job.epoch = worker.epoch();
                        count(job, bytes(worker) - bytes(job.workers.put(rank, worker)));
                    }
                });
        stored.series()
                .forEach((name, series) -> {
                    List<Point> heard =
                            job.lines.remove(name) instanceof Line line ? line.points : List.of();
                    int grown = -heard.size();
                    for (Point point :
                            Stream.concat(series.points().stream(), heard.stream())
                                    .distinct()
                                    .sorted(Comparator.comparingLong(Point::at))
                                    .toList()) {
                        grown += add(job, name, point);
                    }
                    if (job.lines.get(name) instanceof Line line) {
                        line.everyMillis = Math.max(line.everyMillis, series.everyMillis());
                    }
                    job.points += grown;
                    points += grown;
                });
        if (job.points > 0) {
            drawn.put(jobId, job);
        }
        trim();
    }

    synchronized List<Long> jobIds() {
        return List.copyOf(jobs.keySet());
    }

    synchronized Optional<JobProgress> of(long jobId) {
        return Optional.ofNullable(jobs.get(jobId))
                .map(job -> {
                    SortedMap<String, Series> series = new TreeMap<>();
                    job.lines.forEach((name, line) ->
                            series.put(name, new Series(line.everyMillis, line.points)));
                    return new JobProgress(job.workers, series);
                });
    }

    /// {@return the newest words of a job's workers, without its series}
    synchronized SortedMap<Integer, Worker> workers(long jobId) {
        Job job = jobs.get(jobId);
        return job == null ? new TreeMap<>() : new TreeMap<>(job.workers);
    }
}
