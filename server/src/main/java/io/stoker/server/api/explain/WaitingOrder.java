package io.stoker.server.api.explain;

import io.stoker.model.JobImage;
import io.stoker.model.PolicySpec;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.Progress;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.order.ServiceHistory;
import io.stoker.scheduler.state.Policies;
import java.util.Collection;
import java.util.Comparator;

/// Who is next, by the scheduler's own order.
final class WaitingOrder implements Comparator<JobImage> {

    private final Order order;

    /// @param jobs all jobs, for orders that learn from those that ended
    WaitingOrder(PolicySpec policy, Collection<JobImage> jobs) {
        Order fresh =
                Policies.order(policy).or(() -> Policies.order(PolicySpec.DEFAULT)).orElseThrow();
        this.order = fresh.learns() ? fresh.learned(ServiceHistory.of(jobs)) : fresh;
    }

    @Override
    public int compare(JobImage left, JobImage right) {
        PendingJob a = pending(left);
        PendingJob b = pending(right);
        int major = Long.compare(order.major(a), order.major(b));
        if (major != 0) {
            return major;
        }
        int minor = Long.compare(order.minor(a), order.minor(b));
        return minor != 0 ? minor : Long.compare(left.id(), right.id());
    }

    // Ageing counts from the submission, as in the scheduler's queue.
    private static PendingJob pending(JobImage job) {
        return new PendingJob(
                job.id(),
                job.spec(),
                job.spec().priority(),
                job.submittedAt(),
                job.avoidNodes(),
                Progress.of(job));
    }
}
