package io.stoker.scheduler.placement;

import io.stoker.model.ElasticRules;
import io.stoker.model.Role;
import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.gang.SharedCards;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.queue.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Gives the shares and MIG slices of one gang different cards, because NCCL refuses two ranks on
/// one. It never changes what fits.
///
/// The policy places the gang first. Each worker whose card is in use by an earlier one then moves
/// to another card of that type: on its node, or else within the smallest domain that its job
/// names.
public final class DifferentCards {
    private static final int MAX_DOMAINS_TRIED = 8;

    private final Placer placer;
    private final FreeIndex free;
    private final long jobId;
    private final Shape.Key gang;

    public DifferentCards(Placer placer, long jobId, Shape.Key gang) {
        this.placer = placer;
        this.free = placer.free();
        this.jobId = jobId;
        this.gang = gang;
    }

    /// {@return whether a card could hold two of its workers}
    public static boolean concerns(Shape.Key gang) {
        return gang.roles().isEmpty()
                ? gang.worker().gpus().fractional()
                : gang.roles().stream().anyMatch(role -> role.worker().gpus().fractional());
    }

    /// The tightest domain may have too few cards, so the search is repeated without those that
    /// stayed shared.
    Placer.Outcome place(Supplier<Placer.Outcome> search) {
        var closed = new TreeMap<Integer, Long>();
        int mark = free.mark();
        Placer.Outcome first = separated(search.get());
        Placer.Outcome last = first;
        for (int tries = gang.topology().isNone() && !gang.nvlink() ? 0 : MAX_DOMAINS_TRIED;
                tries > 0 && !SharedCards.of(last.workers()).isEmpty();
                tries--) {
            SharedCards.of(last.workers()).forEach((node, cards) -> close(closed, node, cards));
            free.rollback(mark);
            mark = free.mark();
            last = separated(search.get());
        }
        closed.forEach(free.listing()::exclude);
        if (last == first
                || !last.workers().isEmpty() && SharedCards.of(last.workers()).isEmpty()) {
            free.commit(mark);
            return last;
        }
        free.rollback(mark);
        first.workers().forEach(free::occupy);
        return first;
    }

    private Placer.Outcome separated(Placer.Outcome found) {
        return SharedCards.of(found.workers()).isEmpty()
                ? found
                : new Placer.Outcome(
                        found.fitted(), separate(found.workers(), List.of()), found.why());
    }

    /// {@return the workers with the places that they have taken now}
    ///
    /// @param workers taken in the index
    /// @param running workers that the gang has already
    public List<Allocation> separate(List<Allocation> workers, List<Allocation> running) {
        var closed = new TreeMap<Integer, Long>();
        Stream.concat(running.stream(), workers.stream())
                .forEach(one -> close(closed, one.nodeId(), one.gpuMask()));
        free.hardware().outsiders().forEach((node, cards) -> close(closed, node, cards));
        var used = new TreeMap<Integer, Long>();
        running.forEach(one -> used.merge(one.nodeId(), one.gpuMask(), (a, b) -> a | b));
        var separated = new ArrayList<Allocation>();
        for (Allocation worker : workers) {
            boolean shares = (used.getOrDefault(worker.nodeId(), 0L) & worker.gpuMask()) != 0;
            Allocation place = shares ? move(worker, closed) : worker;
            close(closed, place.nodeId(), place.gpuMask());
            used.merge(place.nodeId(), place.gpuMask(), (a, b) -> a | b);
            separated.add(place);
        }
        closed.forEach(free.listing()::exclude);
        return separated;
    }

    /// @param closed gets what was left out of each node before
    private void close(Map<Integer, Long> closed, int node, long cards) {
        if ((free.gpusOf(node) & cards) != 0) {
            long before = free.table().faulty()[node];
            closed.putIfAbsent(node, before);
            free.listing().exclude(node, before | cards);
        }
    }

    private Allocation move(Allocation worker, Map<Integer, Long> closed) {
        Level level = smallestLevel();
        free.vacate(worker);
        List<Allocation> found =
                placer.placeBeside(
                                worker,
                                level == Level.ISLAND ? level : Level.NODE,
                                alone(worker, List.of()))
                        .workers();
        // A node that has lost ports holds a whole gang or none of it.
        if (found.isEmpty()
                && level.compareTo(Level.NODE) > 0
                && !free.hardware().portsDown().get(worker.nodeId())) {
            free.hardware().portsDown().stream().forEach(node -> close(closed, node, -1));
            Shape.Key one = alone(worker, gang.avoidNodes());
            found =
                    (level == Level.CLUSTER && free.domains().nvlinkOf(worker.nodeId()) == null
                                    ? placer.place(
                                            jobId,
                                            one,
                                            free.target(one.realm(), one.worker().gpus()))
                                    : placer.placeBeside(worker, level, one))
                            .workers();
        }
        if (found.isEmpty()) {
            free.occupy(worker);
            return worker;
        }
        return found.getFirst().withRank(worker.rank());
    }

    /// A move within such a domain keeps all of the job's rules.
    private Level smallestLevel() {
        TopologyRules rules = gang.topology();
        return Stream.of(
                        rules.required(),
                        rules.preferred(),
                        rules.exclusive(),
                        Optional.of(rules.segmentLevel()).filter(_ -> rules.segmentWorkers() > 0),
                        Optional.of(rules.apartLevel()).filter(_ -> !rules.apartKey().isEmpty()))
                .flatMap(Optional::stream)
                .min(Level::compareTo)
                .orElse(Level.CLUSTER);
    }

    /// {@return one worker as a gang that wants the type of card that it has} It keeps its role,
    /// which may have a selector.
    private Shape.Key alone(Allocation worker, List<Integer> avoided) {
        Optional<Role> role = GpuChoice.roleOf(gang, worker.rank());
        WorkerRequest asked = role.map(Role::worker).orElse(gang.worker());
        GpuRequest card =
                free.classes().byCard(gang.realm(), asked.gpus()).stream()
                        .filter(one ->
                                (free.target(gang.realm(), one).gpusOn(worker.nodeId())
                                                & worker.gpuMask())
                                        != 0)
                        .findFirst()
                        .orElse(asked.gpus());
        WorkerRequest request = asked.withGpus(card);
        return new Shape.Key(
                gang.realm(),
                1,
                request,
                gang.queue(),
                gang.user(),
                avoided,
                TopologyRules.NONE,
                role.map(one -> new Role(one.name(), 1, request)).stream().toList(),
                0,
                ElasticRules.NONE,
                "",
                false,
                gang.nvlink());
    }
}
