package io.stoker.control.state;

import io.stoker.model.JobSpec;
import io.stoker.model.image.JobImage;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// How many jobs each user has waiting in each queue. Counted only while a queue limits that.
public final class WaitingCounts {

    private final TreeMap<String, Long> counts = new TreeMap<>();
    private boolean needed;

    /// {@return the waiting jobs that have this job's queue and user}
    public long beside(JobSpec job) {
        return counts.getOrDefault(key(job), 0L);
    }

    /// {@return a user's waiting jobs in the queues that pass a test}
    public long of(String user, Predicate<String> queues) {
        return counts.subMap(user + '\n', user + (char) ('\n' + 1)).entrySet().stream()
                .filter(one -> queues.test(one.getKey().substring(user.length() + 1)))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /// {@return [JobImage#waitingCount()], without the cost of an image}
    public static int of(Job job) {
        return JobImage.waitingCount(
                job.state, Optional.ofNullable(job.tasks).map(ArrayProgress::count));
    }

    void queuesChanged(ClusterState state) {
        boolean before = needed;
        needed =
                state.queues.values().stream()
                        .anyMatch(queue -> queue.admission().maxWaitingPerUser() > 0);
        if (needed != before) {
            counts.clear();
            state.jobs.forEach(job -> count(job, 1));
        }
    }

    /// @param sign -1 before a job changes, 1 after
    void count(Job job, int sign) {
        if (needed) {
            String key = key(job.spec);
            if (counts.merge(key, (long) sign * of(job), Long::sum) == 0) {
                counts.remove(key);
            }
        }
    }

    private static String key(JobSpec job) {
        return job.user() + "\n" + job.queue();
    }
}
