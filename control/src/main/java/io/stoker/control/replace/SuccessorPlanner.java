package io.stoker.control.replace;

import io.stoker.control.decide.ReplacementDecisions;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Worker;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.command.RecoveryCommand.ReplaceWorkers;
import io.stoker.model.reason.MoveCause;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.elastic.ElasticGrowth;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.ClaimedPlaces;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds places for the successors of groups, in one transaction of the free index.
final class SuccessorPlanner {

    private final ClusterState state;
    private final long now;
    private final FreeIndex free;
    private final int mark;
    private final RuleView view;
    private final Placer placer;
    private final ClaimedPlaces claimed;
    private final Set<Worker> reused = new LinkedHashSet<>();
    private final List<Command> commands = new ArrayList<>();
    private final Map<Map.Entry<Realm, GpuRequest>, Boolean> hasSafeNode = new LinkedHashMap<>();

    SuccessorPlanner(ClusterState state, long now) {
        SchedulerState scheduling = state.scheduling();
        this.state = state;
        this.now = now;
        this.free = state.free();
        this.mark = free.mark();
        this.view =
                new RuleView(
                        scheduling.rules(state.policy(), now).counting(scheduling.claims()), free);
        this.placer = Placer.of(scheduling, state.policy());
        this.claimed = new ClaimedPlaces(scheduling);
        scheduling
                .claims()
                .all()
                .forEach(claim -> claimed.keep(claim.workers(), claim.job().spec().topology()));
        claimed.reservePower();
    }

    /// {@return what was planned} Ends the transaction.
    List<Command> finish() {
        claimed.releasePower();
        free.rollback(mark);
        return commands;
    }

    /// {@return false when a search for this gang is sure to fail} Reads none of its running
    /// workers.
    boolean mayFit(Attempt attempt, int member) {
        JobSpec spec = attempt.job().spec();
        return attempt.holding() > attempt.size()
                || free.target(spec.realm(), ReplacementDecisions.needs(attempt, member).gpus())
                                .fitting()
                        > 0;
    }

    /// {@return false when only nodes at risk have room, as is usual in a full cluster}
    boolean mayFitWithoutRisk(Attempt attempt) {
        JobSpec spec = attempt.job().spec();
        return !attempt.spares().isEmpty()
                || hasSafeNode.computeIfAbsent(
                        Map.entry(spec.realm(), spec.worker().gpus()),
                        key -> mayHaveSafeNode(free.target(key.getKey(), key.getValue())));
    }

    private boolean mayHaveSafeNode(Target target) {
        if (!target.wholeGpus()) {
            return true;
        }
        var nodes = new BitSet();
        target.forEachNode(nodes::set);
        free.risky().forEach(nodes::clear);
        return !nodes.isEmpty();
    }

    /// {@return the nodes that this gang's successors take last} Spares often wait on a repaired
    /// node, and a cold start costs more than the risk of its probation.
    static List<Integer> takenLast(Attempt attempt, ClusterState state) {
        List<Integer> risky = state.free().risky();
        if (risky.isEmpty()
                || state.policy().actsOnHealth()
                || !ReplacementDecisions.prefersSpares(state, attempt)) {
            return risky;
        }
        List<Integer> spares =
                attempt.spares().stream()
                        .filter(Worker::holding)
                        .map(one -> one.allocation().nodeId())
                        .toList();
        return risky.stream().filter(node -> !spares.contains(node)).toList();
    }

    /// Plans the successors of one group.
    ///
    /// @param avoided nodes that no successor may use
    /// @return whether there is room
    boolean place(
            Attempt attempt,
            List<Integer> members,
            List<Integer> avoided,
            MoveCause cause,
            String moveReason) {
        Run run = growth(attempt, members, members.size());
        JobSpec spec = run.spec();
        Exclusions excluded = view.rules().exclusions(run);
        var released = new TreeSet<>(ReplacementDecisions.kept(attempt, members));
        boolean sparesFirst = ReplacementDecisions.prefersSpares(state, attempt);
        List<Allocation> held =
                heldBy(attempt, released, sparesFirst)
                        .filter(one ->
                                free.takesWork(one)
                                        && !avoided.contains(one.nodeId())
                                        && excluded.reason(spec, List.of(one)).isEmpty())
                        .filter(one -> view.rules().excludesGang(run, List.of(one)).isEmpty())
                        .limit(members.size())
                        .toList();
        // Places from different sources may not form a segment.
        boolean usable =
                spec.topology().segmentWorkers() == 0
                        || held.stream().map(Allocation::rank).toList().equals(members);
        var places = new ArrayList<>(usable ? held : List.<Allocation>of());
        places.forEach(one -> released.add(one.rank()));
        int missing = members.size() - places.size();
        if (missing > 0) {
            int before = free.mark();
            take(attempt, released, places);
            RunningGang gang = state.scheduling().running().find(attempt.epoch()).orElseThrow();
            Target target = free.target(spec.realm(), spec.worker().gpus());
            Run rest = growth(attempt, members, missing);
            // A new place must not look like a held one.
            view.search(excluded, () -> ElasticGrowth.place(placer, gang, rest, avoided, target))
                    .forEach(one -> places.add(one.withRank(attempt.nextRank())));
            free.rollback(before);
        }
        var command =
                new ReplaceWorkers(
                        now,
                        attempt.job().id(),
                        attempt.epoch(),
                        members,
                        places,
                        List.copyOf(released),
                        moveReason,
                        cause);
        if (places.stream().anyMatch(one -> avoided.contains(one.nodeId()))
                || ReplacementDecisions.refusal(state, view.rules(), attempt, command)
                        .isPresent()) {
            return false;
        }
        // The GPUs that a warm spare is exchanged for stay with the gang.
        if (!sparesFirst || missing > 0) {
            take(attempt, released, places);
        }
        released.forEach(member -> reused.add(attempt.at(member)));
        if (places.size() > released.size()) {
            view.rules().count(growth(attempt, members, places.size() - released.size()));
        }
        return commands.add(command);
    }

    private Run growth(Attempt attempt, List<Integer> members, int workers) {
        return ReplacementDecisions.growth(state, attempt, members.getFirst(), workers, now);
    }

    private Stream<Allocation> heldBy(Attempt attempt, Set<Integer> kept, boolean sparesFirst) {
        return Stream.concat(kept.stream().map(attempt::at), attempt.spares().stream())
                .filter(one -> one.holding() && !reused.contains(one))
                .sorted(Comparator.comparing(one -> one.spare() != sparesFirst))
                .map(Worker::allocation);
    }

    private void take(Attempt attempt, Set<Integer> released, List<Allocation> places) {
        released.forEach(member -> free.vacate(attempt.at(member).allocation()));
        places.forEach(free::occupy);
    }
}
