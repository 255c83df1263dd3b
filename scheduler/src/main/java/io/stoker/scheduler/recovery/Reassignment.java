package io.stoker.scheduler.recovery;

import io.stoker.model.Allocation;
import io.stoker.model.JobSpec;
import io.stoker.model.PolicySpec;
import io.stoker.model.recovery.Recovery;
import io.stoker.model.recovery.Recovery.Strategy;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.quota.QueueGate;
import io.stoker.scheduler.recovery.Candidates.Gang;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Chooses how gangs go on that failures interrupted at the same time.
///
/// A greedy pass serves replicas first, then the gangs that gain most from each free place.
/// [Contest] then improves on it, with the candidates that each gang would have alone.
public final class Reassignment {
    /// A replica's lost second counts so many times, which puts it before any training.
    private static final double REPLICA_WEIGHT = 1e6;

    private Reassignment() {}

    /// @param workers the place to claim; empty when the job waits or keeps its claim as it is
    public record Choice(long jobId, Recovery recovery, List<Allocation> workers) {}

    private record Entry(Gang gang, List<Candidate> alone, double weight, double gain) {}

    /// {@return a choice for each gang; the state is left as it was}
    public static List<Choice> plan(
            SchedulerState state, PolicySpec policy, List<Interrupted> interrupted, long now) {
        return plan(state, policy, interrupted, now, false);
    }

    /// @param reorder whether a claim's ranks may change, so that no held spare at risk becomes a
    ///   worker
    public static List<Choice> plan(
            SchedulerState state,
            PolicySpec policy,
            List<Interrupted> interrupted,
            long now,
            boolean reorder) {
        FreeIndex free = state.free();
        int mark = free.mark();
        var gate = new QueueGate(state.running(), state.free(), now, false);
        for (Claims.Claim claim : state.claims().all()) {
            JobSpec spec = claim.job().spec();
            gate.placed(
                    claim.job(),
                    spec.roles().isEmpty()
                            ? spec.gpuMilliOf(claim.workers().size())
                            : spec.totalGpuMilli());
            claim.workers().forEach(worker -> free.occupy(free.freePart(worker)));
        }
        var candidates = new Candidates(free, Placer.of(state, policy), policy);
        var choices = new ArrayList<Choice>();
        var gangs = new ArrayList<Gang>();
        for (Interrupted one : interrupted) {
            Optional<Claims.Claim> claim = state.claims().of(one.job().jobId());
            var gang = new Gang(one, Collections.nCopies(one.members().size(), false));
            if (claim.isPresent()) {
                choices.add(
                        choice(
                                gang,
                                candidates.claimed(gang, claim.get().workers(), reorder),
                                candidates.of(gang)));
            } else if (!admits(gate, gang, state.running().tenants().anyQuota())) {
                choices.add(choice(gang, Candidates.waiting(gang), List.of()));
            } else {
                gangs.add(
                        new Gang(
                                one,
                                one.members().stream()
                                        .map(member -> keeps(free, member))
                                        .toList()));
            }
        }
        List<Entry> entries = ranked(candidates, gangs);
        var allowed = new ArrayList<List<Candidate>>();
        for (Entry entry : entries) {
            Candidate greedy =
                    cheapest(allowed(policy, entry.gang(), candidates.of(entry.gang(), 0)));
            greedy.taken().forEach(free::occupy);
            var own = new LinkedHashSet<>(List.of(greedy));
            own.addAll(allowed(policy, entry.gang(), entry.alone()));
            allowed.add(List.copyOf(own));
        }
        free.rollback(mark);
        int[] chosen =
                Contest.choose(allowed, entries.stream().mapToDouble(Entry::weight).toArray());
        for (int i = 0; i < chosen.length; i++) {
            choices.add(
                    choice(
                            entries.get(i).gang(),
                            allowed.get(i).get(chosen[i]),
                            entries.get(i).alone()));
        }
        return choices;
    }

    /// Counts the whole gang against the limits of its queue and user, if they let it pass. Limits
    /// count its stopping workers already; quotas do not.
    private static boolean admits(QueueGate gate, Gang gang, boolean quotas) {
        long stopping =
                quotas
                        ? 0
                        : gang.from().members().stream()
                                .filter(Interrupted.Member::held)
                                .mapToLong(member -> member.place().gpuMilli())
                                .sum();
        long whole = gang.spec().gpuMilliOf(gang.size());
        long more = Math.max(Math.min(1, whole), whole - stopping);
        if (gate.refuses(gang.from().job(), more).isPresent()) {
            return false;
        }
        gate.placed(gang.from().job(), more);
        return true;
    }

    /// Takes a survivor's place, unless its worker still holds it.
    private static boolean keeps(FreeIndex free, Interrupted.Member member) {
        if (member.failed()
                || !free.takesWork(member.place())
                || !member.held() && !free.fits(member.place())) {
            return false;
        }
        if (!member.held()) {
            free.occupy(member.place());
        }
        return true;
    }

    private static List<Entry> ranked(Candidates candidates, List<Gang> gangs) {
        var entries = new ArrayList<Entry>();
        int offset = 0;
        for (Gang gang : gangs) {
            int lost = Math.max(1, gang.size() - gang.kept().size());
            // Gangs look from different offsets, so that they do not all want the same nodes.
            List<Candidate> alone = candidates.of(gang, offset, offset + lost, offset + 2 * lost);
            offset += lost;
            double without =
                    cheapest(alone.stream().filter(one -> one.taken().isEmpty()).toList())
                            .lostGpuSeconds();
            double weight = gang.from().replica() ? REPLICA_WEIGHT : 1;
            double gain = (without - cheapest(alone).lostGpuSeconds()) / (lost * gang.gpusEach());
            entries.add(new Entry(gang, alone, weight, weight * gain));
        }
        entries.sort(Comparator.comparingDouble(Entry::gain).reversed());
        return entries;
    }

    /// A fixed strategy competes only with waiting.
    private static List<Candidate> allowed(PolicySpec policy, Gang gang, List<Candidate> all) {
        if (policy.recovery().equals("auto") || gang.from().replica()) {
            return all;
        }
        return all.stream()
                .filter(one ->
                        one.strategy() == Strategy.WAIT
                                || one.strategy().word().equals(policy.recovery()))
                .toList();
    }

    private static Candidate cheapest(List<Candidate> all) {
        return Collections.min(all, Comparator.comparingDouble(Candidate::lostGpuSeconds));
    }

    private static Choice choice(Gang gang, Candidate chosen, List<Candidate> all) {
        var costs = new TreeMap<Strategy, Double>();
        all.forEach(one -> costs.merge(one.strategy(), one.lostGpuSeconds(), Math::min));
        costs.put(chosen.strategy(), chosen.lostGpuSeconds());
        var options = new ArrayList<Recovery.Option>();
        costs.forEach(
                (strategy, cost) -> options.add(new Recovery.Option(strategy, Math.round(cost))));
        return new Choice(
                gang.from().job().jobId(),
                new Recovery(chosen.strategy(), options),
                chosen.workers());
    }
}
