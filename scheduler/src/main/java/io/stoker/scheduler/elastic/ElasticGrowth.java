package io.stoker.scheduler.elastic;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.Realm;
import io.stoker.model.plan.Resize;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.job.CutOff;
import io.stoker.scheduler.job.CutOffCounts;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.DifferentCards;
import io.stoker.scheduler.placement.GpuChoice;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.running.ElasticGangs;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Lets running elastic gangs grow into what a cycle left idle.
///
/// ```
/// who        gangs below their most workers whose pause is over, the longest unchanged first
/// not while  any job waits that could use nodes the gang could use
/// how        one step each in turn, until nothing fits, inside the gang's required domain
/// never      against a rule, such as onto a reserved or promised place
/// ```
///
/// It looks at [CutOff#GROWTH_GANGS] gangs and tries [CutOff#GROWTH_TRIES] steps a cycle at most,
/// so its cost has a bound whatever runs.
///
/// Worked example: six GPUs are idle and nobody waits. Gang 1 has 2 of at most 8 workers and grows
/// by 2, gang 2 has 4 of at most 6: both take two, then gang 1 two more.
public final class ElasticGrowth {

    private final FreeIndex free;
    private final ElasticGangs gangs;
    private final Placer placer;
    private final RuleView view;
    private final PendingQueue queue;
    private final long now;

    public ElasticGrowth(
            FreeIndex free,
            ElasticGangs gangs,
            Placer placer,
            RuleView view,
            PendingQueue queue,
            long now) {
        this.free = free;
        this.gangs = gangs;
        this.placer = placer;
        this.queue = queue;
        this.view = view;
        this.now = now;
    }

    /// One gang at work.
    private static final class Growing {
        private final RunningGang gang;
        private final JobSpec spec;
        private final Target target;
        private final List<Allocation> joining = new ArrayList<>();

        private Growing(RunningGang gang, Target target) {
            this.gang = gang;
            this.spec = gang.job().spec();
            this.target = target;
        }

        private int size() {
            return gang.size() + joining.size();
        }

        /// {@return the workers of the smallest step up; 0 when it may not grow}
        private int step() {
            int most = spec.elastic().mostWorkers();
            for (int size = size() + 1; size <= most; size++) {
                if (spec.allowsSize(size)) {
                    return gang.nextRank() + joining.size() + size - size() > JobSpec.MAX_WORKERS
                            ? 0
                            : size - size();
                }
            }
            return 0;
        }
    }

    /// {@return how the realm's gangs grow; what they take stays taken}
    ///
    /// @param all whether all may grow, or only those that a person wants larger
    /// @param waiting the nodes that waiting jobs could use
    /// @param resized gangs that the cycle resizes or stops already
    public List<Resize> grow(
            Realm realm, boolean all, Supplier<BitSet> waiting, Set<RunningGang> resized) {
        ArrayDeque<Growing> line = new ArrayDeque<>();
        int looked = 0;
        CutOffCounts limits = free.listing().cutOffs();
        for (RunningGang gang : all ? gangs.growable(realm) : gangs.asked(realm)) {
            if (gang.mayResizeAt() > now || limits.exceeds(CutOff.GROWTH_GANGS, ++looked)) {
                break;
            }
            Target target = free.target(realm, gang.job().spec().worker().gpus());
            if (!resized.contains(gang) && !queue.isSetAside(gang.job()) && target.fitting() > 0) {
                line.add(new Growing(gang, target));
            }
        }
        BitSet wanted = line.isEmpty() ? new BitSet() : waiting.get();
        if (!wanted.isEmpty()) {
            line.removeIf(one -> couldUse(one, wanted));
        }
        List<Growing> grown = new ArrayList<>(line);
        for (int tries = 1;
                !line.isEmpty() && !limits.exceeds(CutOff.GROWTH_TRIES, tries);
                tries++) {
            Growing next = line.removeFirst();

            if (takesStep(next)) {
                line.addLast(next);
            }
        }

        return grown.stream()
                .filter(one -> !one.joining.isEmpty())
                .map(one -> new Resize(one.gang.jobId(), one.gang.epoch(), one.joining, List.of()))
                .toList();
    }

    private boolean couldUse(Growing one, BitSet nodes) {
        BitSet own = free.idle().nodesFor(one.spec.realm(), one.spec.worker());
        own.andNot(view.rules().exclusions(Run.growth(one.gang, 1, now)).nodesOf(""));
        return own.intersects(nodes);
    }

    private boolean takesStep(Growing one) {
        int step = one.step();
        Run run = Run.growth(one.gang, step, now);
        if (step == 0 || one.target.fitting() < step || view.rules().refuses(run).isPresent()) {
            return false;
        }
        List<Allocation> places =
                view.search(
                        run,
                        () ->
                                place(
                                        placer,
                                        one.gang,
                                        run,
                                        one.gang.job().avoidNodes(),
                                        one.target));
        for (Allocation place : places) {
            one.joining.add(place.withRank(one.gang.nextRank() + one.joining.size()));
        }
        if (!places.isEmpty()) {
            view.rules().count(run);
        }
        return !places.isEmpty();
    }

    /// {@return places for more workers of a running gang, which stay taken; empty when there are
    /// none}
    public static List<Allocation> place(
            Placer placer, RunningGang gang, Run growth, List<Integer> avoided, Target target) {
        Shape.Key key = Shape.Key.of(growth.spec(), avoided, false).withoutSpares(growth.places());
        List<Allocation> members = gang.members();
        List<Allocation> places =
                GpuChoice.arrange(
                        placer.free(),
                        key,
                        placeBeside(placer, gang, members.getFirst(), key, target),
                        members);
        return DifferentCards.concerns(key) && !places.isEmpty()
                ? new DifferentCards(placer, gang.jobId(), key).separate(places, members)
                : places;
    }

    private static List<Allocation> placeBeside(
            Placer placer, RunningGang gang, Allocation beside, Shape.Key key, Target target) {
        JobSpec spec = gang.job().spec();
        Optional<Level> required = spec.topology().required();
        if (required.isPresent()) {
            return placer.placeBeside(beside, required.get(), key).workers();
        }
        Optional<Level> preferred = spec.topology().preferred();
        if (preferred.isPresent()) {
            List<Allocation> near = placer.placeBeside(beside, preferred.get(), key).workers();
            if (!near.isEmpty()) {
                return near;
            }
        }
        List<Allocation> linked =
                placer.free().domains().nvlinkOf(beside.nodeId()) == null
                        ? List.of()
                        : placer.placeBeside(beside, Level.CLUSTER, key.inNvlinkDomain()).workers();
        return linked.isEmpty() ? placer.place(gang.jobId(), key, target).workers() : linked;
    }
}
