package io.stoker.scheduler;

import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.model.capacity.Realm;
import io.stoker.scheduler.queue.Lane;
import io.stoker.scheduler.queue.QueuedJob;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// The jobs that wait within their queues' quotas, whatever their place in the order. A borrower
/// must not keep them waiting. One instance serves one realm in one cycle.
final class QuotaOwners {

    /// A borrower that yields within this time may use GPUs that an owner waits for.
    private static final long QUICK_YIELD_MILLIS = 600_000;

    private final PlanDraft draft;
    private final List<Lane> lanes;
    private final List<Owner> owners = new ArrayList<>();
    private int nextLane;

    private record Owner(QueuedJob job, BitSet nodes) {}

    QuotaOwners(PlanDraft draft, Realm realm) {
        this.draft = draft;
        boolean reclaims =
                draft.preemption.isPresent()
                        && draft.rules.quota().isPresent()
                        && !draft.policy.strict();
        this.lanes = reclaims ? draft.queue.lanes().of(realm, draft.queue.shapes()) : List.of();
    }

    /// {@return an owner that this job must not start before} Otherwise borrowers with a minimum
    /// run time could take turns for ever.
    Optional<QueuedJob> delayedByStartOf(QueuedJob job) {
        JobSpec spec = job.job().spec();
        return !lanes.isEmpty()
                        && spec.preemption().minRunMillis() + StopRules.stopMillis(spec)
                                > QUICK_YIELD_MILLIS
                ? competingWith(job)
                : Optional.empty();
    }

    /// {@return an owner of another queue that could use the nodes on which this job would borrow}
    Optional<QueuedJob> competingWith(QueuedJob job) {
        if (lanes.isEmpty() || isOwner(job)) {
            return Optional.empty();
        }
        String queue = job.job().spec().queue();
        BitSet wanted = null;
        for (int i = 0; i < owners.size() || findsAnother(); i++) {
            Owner owner = owners.get(i);
            if (owner.job().job().spec().queue().equals(queue)) {
                continue;
            }
            wanted = wanted == null ? draft.idleNodes(job) : wanted;
            if (owner.nodes().intersects(wanted) && waits(owner.job())) {
                return Optional.of(owner.job());
            }
        }
        return Optional.empty();
    }

    /// Lanes are read only as far as needed, and an owner's nodes once.
    private boolean findsAnother() {
        while (nextLane < lanes.size()) {
            QueuedJob first = lanes.get(nextLane++).first();
            if (waits(first)) {
                owners.add(new Owner(first, draft.idleNodes(first)));
                return true;
            }
        }
        return false;
    }

    /// {@return whether the job is an owner that the rules let start}
    boolean waits(QueuedJob job) {
        return isOwner(job) && draft.isCandidate(job.job()) && draft.sizes.refuses(job).isEmpty();
    }

    private boolean isOwner(QueuedJob job) {
        return draft.preemption.orElseThrow().mayReclaim(job.job());
    }
}
