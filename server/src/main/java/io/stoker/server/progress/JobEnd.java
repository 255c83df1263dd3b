package io.stoker.server.progress;

import io.stoker.control.forecast.Forecast;
import io.stoker.model.JobState;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.server.view.JobProgress;
import io.stoker.server.view.Views;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// When a running job ends, by its time limit and by its steps. 0 stands for unknown.
public final class JobEnd {
    private JobEnd() {}

    public static long limitAt(JobImage job) {
        long limit = job.spec().time().limitMillis();
        return limit == 0 || startedAt(job) == 0 ? 0 : startedAt(job) + limit;
    }

    /// {@return when it reaches the last step that it has announced}
    public static long lastStepAt(JobImage job, Views views, long now) {
        long startedAt = startedAt(job);
        SortedMap<Integer, JobProgress.Worker> workers = views.progress(job.id());
        if (startedAt == 0 || workers.isEmpty() || workers.firstEntry().getValue().of() == 0) {
            return 0;
        }
        List<JobProgress.Point> steps =
                views.progressOverTime(job.id())
                        .map(progress -> progress.series().get(JobProgress.STEP))
                        .map(JobProgress.Series::points)
                        .orElse(List.of());
        return lastStepAt(steps, startedAt, workers.firstEntry().getValue().of(), now);
    }

    /// The pace is that of the second half of the attempt, because its first steps are slower.
    static long lastStepAt(List<JobProgress.Point> steps, long startedAt, long of, long now) {
        int end = steps.size() - 1;
        int begin = end;
        while (begin > 0
                && steps.get(begin - 1).at() >= startedAt
                && steps.get(begin - 1).step() <= steps.get(begin).step()) {
            begin--;
        }
        if (begin == end) {
            return 0;
        }
        int middle = (begin + end) / 2;
        JobProgress.Point from = steps.get(middle);
        JobProgress.Point last = steps.get(end);
        if (last.step() == from.step() || last.step() >= of) {
            return 0;
        }
        // Time in which the next report is overdue counts as time without a step.
        long lastAt = Math.max(last.at(), now - (last.at() - from.at()) / (end - middle));
        double stepMillis = (double) (lastAt - from.at()) / (last.step() - from.step());
        double left = stepMillis * (of - last.step());
        return left > Duration.ofDays(3_650).toMillis() ? 0 : lastAt + Math.round(left);
    }

    private static long startedAt(JobImage job) {
        return job.liveAttempt().map(AttemptImage::startedAt).orElse(0L);
    }

    /// {@return a forecast in which running jobs end when their pages say so}
    public static Forecast forecast(StateImage image, Views views, long now, long maxSteps) {
        var leftMillis = new TreeMap<Long, Long>();
        for (JobImage job : image.jobs()) {
            long at = job.state() == JobState.RUNNING ? lastStepAt(job, views, now) : 0;
            if (at > now) {
                leftMillis.put(job.id(), at - now);
            }
        }
        return Forecast.over(image, now, maxSteps).withProgress(leftMillis);
    }
}
