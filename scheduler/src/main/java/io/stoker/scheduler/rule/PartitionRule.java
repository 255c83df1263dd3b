package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.scheduler.reservation.SelectedNodesBusy;
import io.stoker.scheduler.reservation.Selections;
import java.util.List;
import java.util.Optional;

/// A job runs only on the nodes of its [JobQueues], and not while its partition or QOS is paused.
record PartitionRule(RuleContext context) implements Rule {

    /// With the user, because those queues may limit each user.
    static String scope(JobSpec job) {
        List<String> others = JobQueues.others(job);
        return others.isEmpty() ? "" : String.join("\n", others) + "\n" + job.user();
    }

    @Override
    public Optional<PendingReason> refuses(Run run) {
        for (String queue : JobQueues.others(run.spec())) {
            if (context.tenants().isPaused(queue)) {
                return context.tenants().tree().pausedBy(queue).map(PendingReason.QueuePaused::new);
            }
        }
        return Optional.empty();
    }

    @Override
    public boolean restrictsPlaces() {
        return context.windows().selections().anyOfQueues();
    }

    @Override
    public boolean isLasting() {
        return true;
    }

    @Override
    public void exclude(Run run, Exclusions out) {
        Selections selections = context.windows().selections();
        if (selections.anyOfQueues()) {
            for (String queue : JobQueues.of(run.spec())) {
                String nodes = QueueAdmission.of(queue, context.tenants()::spec).nodes();
                out.nodes(selections.excluded(nodes), new SelectedNodesBusy(nodes, queue));
            }
        }
    }
}
