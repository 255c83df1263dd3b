package io.stoker.server.api.explain;

import io.stoker.model.image.JobImage;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.queue.QueueTiers;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.Progress;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.order.ServiceHistory;
import io.stoker.scheduler.state.Policies;
import io.stoker.server.view.Views;
import java.util.Map;
import java.util.stream.Collectors;

/// Who is next, by the scheduler's own order.
final class WaitingOrder {

    private final Order order;

    private final UserShares shares;
    private final Map<String, QueueSpec> queues;

    WaitingOrder(Views views, UserShares shares) {
        this.shares = shares;
        this.queues =
                views.queues().stream().collect(Collectors.toMap(QueueSpec::name, queue -> queue));
        PolicySpec policy = views.policy();
        Order fresh =
                Policies.order(policy).or(() -> Policies.order(PolicySpec.DEFAULT)).orElseThrow();
        this.order = fresh.learns() ? fresh.learned(ServiceHistory.of(views.jobs())) : fresh;
    }

    int compare(JobImage left, JobImage right) {
        PendingJob a = pending(left);
        PendingJob b = pending(right);
        int tier = QueueTiers.of(b.spec(), queues::get) - QueueTiers.of(a.spec(), queues::get);
        int ahead = tier != 0 ? tier : shares.compare(a, b);
        if (ahead != 0) {
            return ahead;
        }
        int major = Long.compare(order.major(a), order.major(b));
        if (major != 0) {
            return major;
        }
        int minor = Long.compare(order.minor(a), order.minor(b));
        return minor != 0 ? minor : Long.compare(left.id(), right.id());
    }

    private static PendingJob pending(JobImage job) {
        return new PendingJob(
                job.id(),
                job.spec(),
                job.spec().priority(),
                job.age().since(job.queuedAt()),
                job.avoidNodes(),
                Progress.of(job));
    }
}
