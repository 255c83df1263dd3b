package io.stoker.scheduler.rule;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Level;
import io.stoker.model.pending.PendingReason;
import io.stoker.scheduler.reservation.NodeOwners;
import io.stoker.scheduler.running.Tenants;
import java.util.BitSet;
import java.util.stream.IntStream;

/// A guest takes only free room on another queue's node, and only if it can be preempted. So nobody
/// is stopped there for a guest, and no gang grows there, which the owner would then stop whole.
///
/// A job is a guest on all nodes of its exclusive domains.
///
/// A reservation goes before ownership. [BorrowRule#scope] tells the jobs apart that this does.
record GuestRule(RuleContext context) implements Rule {

    @Override
    public boolean restrictsPlaces() {
        return true;
    }

    @Override
    public void exclude(Run run, Exclusions out) {
        JobSpec job = run.spec();
        boolean yields = !context.tenants().protects(job) && !Tenants.isSlowToStop(job);
        if (job.reservation().isPresent() || yields && run.kind() == Run.Kind.START) {
            return;
        }
        context.owners()
                .byOwner()
                .forEach((owner, nodes) -> {
                    if (!NodeOwners.includes(owner, job.queue())) {
                        out.nodes(withExclusiveDomains(job, nodes), new OwnedNodes(owner));
                    }
                });
    }

    private BitSet withExclusiveDomains(JobSpec job, BitSet owned) {
        Level level = job.topology().exclusive().orElse(Level.NODE);
        if (level == Level.NODE || !context.countsExclusiveDomainsAsGuests()) {
            return owned;
        }
        var all = new BitSet();
        for (int node : owned.stream().toArray()) {
            if (!all.get(node)) {
                IntStream.of(context.free().domains().around(level, node)).forEach(all::set);
            }
        }
        return all;
    }

    record OwnedNodes(String owner) implements PendingReason.Further {
        @Override
        public String code() {
            return "OwnedNodes";
        }

        @Override
        public String message() {
            return "there is room only on nodes that queue %s owns, or in an exclusive domain with them; other queues' jobs start there only if they can be preempted, with minRun and grace together under 1h"
                    .formatted(owner);
        }
    }
}
