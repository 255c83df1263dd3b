package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import io.stoker.model.QueueSpec;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a job inherits from its [JobQueues] and the queues above them. A higher tier goes first,
/// and preempts a lower one.
public final class QueueTiers {

    /// As for Slurm's `PriorityTier`.
    public static final int MAX = 65_533;

    private QueueTiers() {}

    /// {@return the highest tier among the job's queues}
    public static int of(JobSpec job, Function<String, @Nullable QueueSpec> queues) {
        int tier = 0;
        for (String queue : JobQueues.of(job)) {
            tier = Math.max(tier, of(queue, queues));
        }
        return tier;
    }

    public static int of(String queue, Function<String, @Nullable QueueSpec> queues) {
        return nearest(queue, queues, one -> one.tier() > 0).map(QueueSpec::tier).orElse(0);
    }

    public static boolean isProtected(JobSpec job, Function<String, @Nullable QueueSpec> queues) {
        return JobQueues.of(job).stream().anyMatch(queue -> isProtected(queue, queues));
    }

    public static boolean isProtected(String queue, Function<String, @Nullable QueueSpec> queues) {
        return nearest(queue, queues, QueueSpec::protectsJobs).isPresent();
    }

    /// {@return the queue, or else the nearest above it, that has a setting}
    public static Optional<QueueSpec> nearest(
            String queue,
            Function<String, @Nullable QueueSpec> queues,
            Predicate<QueueSpec> isSet) {
        for (int end = queue.length(); end > 0; end = queue.lastIndexOf('/', end - 1)) {
            if (queues.apply(queue.substring(0, end)) instanceof QueueSpec spec
                    && isSet.test(spec)) {
                return Optional.of(spec);
            }
        }
        return Optional.empty();
    }

    /// {@return the same for the first of a job's queues that has one}
    public static Optional<QueueSpec> nearest(
            JobSpec job, Function<String, @Nullable QueueSpec> queues, Predicate<QueueSpec> isSet) {
        for (String queue : JobQueues.of(job)) {
            Optional<QueueSpec> found = nearest(queue, queues, isSet);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }
}
