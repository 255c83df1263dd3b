package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.scheduler.reservation.SelectedNodesBusy;
import io.stoker.scheduler.reservation.Selections;
import io.stoker.scheduler.running.TenantTree;
import java.util.List;
import java.util.Optional;

/// A job runs only on the nodes of its [JobQueues]. While one of them is paused, it neither starts
/// nor grows as an elastic gang, but may replace the workers that it loses.
record PartitionRule(RuleContext context) implements Rule {

    /// With the user, because those queues may limit each user.
    static String scope(JobSpec job) {
        List<String> others = JobQueues.others(job);
        return others.isEmpty() ? "" : String.join("\n", others) + "\n" + job.user();
    }

    @Override
    public Optional<PendingReason> refuses(Run run) {
        return context.tenants().anyPaused()
                ? pausedBy(run).map(PendingReason.QueuePaused::new)
                : Optional.empty();
    }

    /// At older levels, only the planner knew the pause of a job's own queue.
    private Optional<String> pausedBy(Run run) {
        TenantTree tree = context.tenants().tree();
        if (!tree.isNested()) {
            return tree.pausedBy(JobQueues.others(run.spec()));
        }
        return run.kind() != Run.Kind.GROWTH || run.spec().elastic().active()
                ? tree.pausedBy(run.spec())
                : Optional.empty();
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
