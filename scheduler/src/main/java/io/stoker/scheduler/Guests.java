package io.stoker.scheduler;

import io.stoker.model.JobSpec;
import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.scheduler.capacity.SetAside;
import io.stoker.scheduler.job.GangOrder;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.reservation.NodeOwners;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.running.Tenants;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The gangs that an owner's job may stop: those on its own nodes, and those that block its nodes
/// from elsewhere. Jobs that cannot be preempted run to their end.
final class Guests {
    private final PlanDraft draft;
    private final RunningJobs running;
    private final NodeOwners owners;
    private final JobSpec job;
    private final BitSet own;

    Guests(PlanDraft draft, JobSpec job) {
        this.draft = draft;
        this.running = draft.state.running();
        this.owners = draft.state.owners();
        this.job = job;
        this.own = owners.nodesOf(job.queue());
    }

    /// {@return them in the order in which they are stopped}
    ///
    /// @param ownNodesOnly whether the job stays on its own nodes. Otherwise it could take the
    ///   common nodes of gangs that only share a power budget or a key of `apart` with it
    List<RunningGang> find(boolean ownNodesOnly) {
        Set<RunningGang> inside = new TreeSet<>(GangOrder.FIRST_TO_GIVE);
        long roomMilli = 0;
        boolean fenced = false;
        for (int node = own.nextSetBit(0); node >= 0; node = own.nextSetBit(node + 1)) {
            draft.budget.count(1);
            roomMilli += (long) Long.bitCount(draft.free.gpusOf(node)) * GpuRequest.WHOLE_MILLI;
            fenced |= running.on(node).isEmpty() && draft.free.neighbours().isFenced(node);
            for (RunningJobs.Holding holding : running.on(node)) {
                if (isGuest(holding.gang(), node)) {
                    inside.add(holding.gang());
                } else if (holding.gang().live()) {
                    roomMilli -= holding.allocation().gpuMilli();
                }
            }
        }
        boolean hasRoom = ownNodesOnly && roomMilli >= job.gpuMilliOf(job.leastWorkers());
        BitSet shortOfPower = hasRoom ? shortOfPower() : new BitSet();
        boolean apart = hasRoom && !job.topology().apartKey().isEmpty();
        Set<RunningGang> found = new LinkedHashSet<>(inside);
        if (fenced || apart || !shortOfPower.isEmpty()) {
            found.addAll(elsewhere(apart, shortOfPower));
        }
        draft.claimed.victims().forEach(found::remove);
        return List.copyOf(found);
    }

    /// {@return the own nodes whose power budgets may lack room for the job}
    private BitSet shortOfPower() {
        var nodes = new BitSet();
        if (draft.free.power().active()) {
            own.stream().filter(this::mayLackPower).forEach(nodes::set);
        }
        return nodes;
    }

    private boolean mayLackPower(int node) {
        long most =
                job.places() * draft.free.milliwattsOf(node, draft.free.gpusOf(node), job.worker());
        return draft.free.power().blocking(node, most).isPresent();
    }

    private List<RunningGang> elsewhere(boolean apart, BitSet shortOfPower) {
        BitSet sharePower = draft.free.power().sharing(shortOfPower);
        draft.budget.count(running.size());
        return running.byExpectedEnd().stream()
                .filter(gang ->
                        closesOwnNode(gang, TopologyRules.NONE)
                                || yieldsElsewhere(gang)
                                        && (apart && closesOwnNode(gang, job.topology())
                                                || drawsPower(gang, sharePower, shortOfPower)))
                .sorted(GangOrder.FIRST_TO_GIVE)
                .toList();
    }

    /// A job on its own nodes does not, or two owners would stop each other's jobs for ever.
    private boolean yieldsElsewhere(RunningGang gang) {
        JobSpec spec = gang.job().spec();
        return !owners.holdsAll(spec.queue(), gang.held()) && !Tenants.isSlowToStop(spec);
    }

    private boolean closesOwnNode(RunningGang gang, TopologyRules rules) {
        return SetAside.closedTo(draft.free, gang.held(), gang.job().spec().topology(), rules)
                .stream()
                .anyMatch(closed -> own.get(closed.nodeId()) && isGuest(gang, closed.nodeId()));
    }

    private boolean drawsPower(RunningGang gang, BitSet sharePower, BitSet shortOfPower) {
        return gang.held().stream().anyMatch(held -> sharePower.get(held.nodeId()))
                && shortOfPower.stream().allMatch(node -> isGuest(gang, node));
    }

    private boolean isGuest(RunningGang gang, int node) {
        JobSpec spec = gang.job().spec();
        return owners.foreignTo(spec.queue()).get(node)
                && gang.live()
                && gang.leaving().isEmpty()
                && spec.reservation().isEmpty()
                && running.tenants().isPreemptible(spec);
    }
}
