package io.stoker.scheduler.recovery;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.gang.OnePerNode;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.recovery.Recovery.Strategy;
import io.stoker.scheduler.capacity.Domains;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.RoomTable;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.placement.GpuChoice;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.rule.Exclusions;
import io.stoker.scheduler.rule.RuleView;
import io.stoker.scheduler.rule.Run;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The first stage: what one gang could do with the room that is free, and at what cost.
/// Replacements come from the rack of the lost rank where it has room, and from nodes at risk last.
/// Serves one transaction, in which room only shrinks.
final class Candidates {
    /// Assumed time to fetch a rank's checkpoint within a rack, and from another one.
    private static final double RACK_COPY_SECONDS = 10;

    private static final double REMOTE_COPY_SECONDS = 40;

    private final FreeIndex free;
    private final Placer placer;
    private final RuleView view;
    private final PolicySpec policy;
    private final Set<Integer> risky;
    private final Map<Kind, Room> rooms = new LinkedHashMap<>();

    private record Kind(Realm realm, WorkerRequest request) {}

    /// Nodes that had room for one kind of worker when it was first asked for.
    ///
    /// @param atRisk those with a high failure risk, which the other lists leave out
    private record Room(
            List<Integer> all, Map<Integer, List<Integer>> byRack, List<Integer> atRisk) {}

    /// @param survivors for each member, whether its place is kept for it
    record Gang(Interrupted from, List<Boolean> survivors, Exclusions excluded) {
        JobSpec spec() {
            return from.job().spec();
        }

        Allocation place(int member) {
            return from.members().get(member).place();
        }

        int size() {
            return spec().mayStartWith(spec().workers())
                    ? spec().workers()
                    : spec().largestSize(spec().workers());
        }

        List<Allocation> kept() {
            return IntStream.range(0, survivors.size())
                    .filter(survivors::get)
                    .mapToObj(this::place)
                    .toList();
        }

        /// A worker without GPUs counts as one GPU.
        double gpusEach() {
            int milli = spec().worker().gpus().totalMilli();
            return milli == 0 ? 1 : milli / 1_000.0;
        }
    }

    Candidates(FreeIndex free, Placer placer, RuleView view, PolicySpec policy) {
        this.view = view;
        this.free = free;
        this.placer = placer;
        this.policy = policy;
        this.risky = new TreeSet<>(free.risky());
    }

    /// {@return waiting, which is always possible, then what else is}
    ///
    /// @param offsets where in the lists of free nodes each candidate with spares begins to look
    List<Candidate> of(Gang gang, int... offsets) {
        if (!gang.excluded().isEmpty()) {
            // The list serves other gangs too, so it is made while all nodes are shown.
            rooms.computeIfAbsent(new Kind(gang.spec().realm(), gang.spec().worker()), this::room);
        }
        return view.search(gang.excluded(), () -> allowed(gang, offsets));
    }

    private List<Candidate> allowed(Gang gang, int... offsets) {
        var all = new ArrayList<Candidate>();
        all.add(waiting(gang));
        int survivors = gang.kept().size();
        for (int i = 0; survivors > 0 && i < offsets.length; i++) {
            keep(gang, Strategy.SPARE, gang.size(), offsets[i])
                    .filter(one -> !all.contains(one))
                    .ifPresent(all::add);
        }
        int smaller = gang.spec().largestSize(survivors);
        if (smaller > 0 && smaller < gang.size()) {
            keep(gang, Strategy.SHRINK, smaller, 0).ifPresent(all::add);
        }
        restart(gang).ifPresent(all::add);
        Run run = Run.claim(gang.from().job(), 0, 0);
        all.removeIf(one -> view.rules().excludesGang(run, one.workers()).isPresent());
        return all;
    }

    static Candidate waiting(Gang gang) {
        double idleSeconds =
                gang.from().waitMillis() / 1_000.0 + restartSeconds(gang) + 2 * REMOTE_COPY_SECONDS;
        return new Candidate(
                Strategy.WAIT, gang.size() * gang.gpusEach() * idleSeconds, List.of(), List.of());
    }

    /// Survivors below `size` keep their ranks; the gaps go to the other survivors, then to free
    /// nodes.
    private Optional<Candidate> keep(Gang gang, Strategy strategy, int size, int offset) {
        var extra = new ArrayDeque<Allocation>();
        int members = gang.survivors().size();
        for (int i = size; i < members; i++) {
            if (gang.survivors().get(i)) {
                extra.add(gang.place(i));
            }
        }
        var workers = new ArrayList<Allocation>(size);
        var taken = new ArrayList<Allocation>();
        Allocation anchor = gang.kept().getFirst();
        var used = new BitSet();
        gang.kept().forEach(place -> used.set(place.nodeId()));
        int mark = free.mark();
        for (int rank = 0; rank < size; rank++) {
            Allocation place =
                    rank < members && gang.survivors().get(rank) ? gang.place(rank) : extra.poll();
            if (place == null) {
                place =
                        spare(
                                gang,
                                anchor,
                                rank < members ? gang.place(rank) : anchor,
                                offset,
                                used,
                                taken);
                if (place == null) {
                    break;
                }
                taken.add(place);
                used.set(place.nodeId());
            }
            workers.add(place.withRank(rank));
        }
        free.rollback(mark);
        return workers.size() < size
                ? Optional.empty()
                : Optional.of(new Candidate(strategy, cost(gang, workers), workers, taken));
    }

    private @Nullable Allocation spare(
            Gang gang,
            Allocation anchor,
            Allocation lost,
            int offset,
            BitSet used,
            List<Allocation> taken) {
        JobSpec spec = gang.spec();
        Room room = rooms.computeIfAbsent(new Kind(spec.realm(), spec.worker()), this::room);
        RoomTable table = free.rooms(spec.realm(), spec.worker());
        Domains domains = free.domains();
        Level level = spec.topology().required().orElse(Level.CLUSTER);
        int domain = domains.numberOf(level, anchor.nodeId());
        if (domain == Domains.NONE || table.in(level, domain) == 0) {
            return null;
        }
        for (List<Integer> nodes :
                List.of(
                        nvlinkPeers(anchor),
                        room.byRack().getOrDefault(rack(lost), List.of()),
                        room.all(),
                        room.atRisk())) {
            for (int i = 0; i < nodes.size(); i++) {
                int node = nodes.get((offset + i) % nodes.size());
                if (table.on(node) > 0
                        && domains.numberOf(level, node) == domain
                        && !(used.get(node) && OnePerNode.of(spec))
                        && isPeer(node, anchor)
                        && !gang.from().job().avoidNodes().contains(node)) {
                    long cards = used.get(node) ? otherCards(gang, taken, node) : -1;
                    if (cards != -1 && table.room(node, cards) == 0) {
                        continue;
                    }
                    Allocation place =
                            free.asTaken(0, node, table.pick(node, cards), spec.worker());
                    if (free.fits(place)) {
                        free.occupy(place);
                        return GpuChoice.arrange(
                                        free,
                                        Shape.Key.of(spec, List.of(), false),
                                        List.of(place),
                                        List.of())
                                .getFirst();
                    }
                }
            }
        }
        return null;
    }

    /// {@return the GPUs of a node on which the gang has no share yet} See [DifferentCards].
    private static long otherCards(Gang gang, List<Allocation> taken, int node) {
        return !gang.spec().worker().gpus().fractional()
                ? -1
                : ~Stream.concat(gang.kept().stream(), taken.stream())
                        .filter(one -> one.nodeId() == node)
                        .mapToLong(Allocation::gpuMask)
                        .reduce(0, (a, b) -> a | b);
    }

    private boolean isPeer(int node, Allocation anchor) {
        return free.sameClass(node, anchor.nodeId())
                && (node == anchor.nodeId() || !free.hardware().portsDown().get(node));
    }

    private List<Integer> nvlinkPeers(Allocation anchor) {
        return free.domains().nvlinkOf(anchor.nodeId()) instanceof Domains.Domain domain
                ? IntStream.of(domain.nodes())
                        .filter(node -> !risky.contains(node))
                        .boxed()
                        .toList()
                : List.of();
    }

    private Room room(Kind kind) {
        RoomTable table = free.rooms(kind.realm(), kind.request());
        var room = new Room(new ArrayList<>(), new TreeMap<>(), new ArrayList<>());
        for (int node = 0; node < free.nodeLimit(); node++) {
            if (table.on(node) > 0 && risky.contains(node)) {
                room.atRisk().add(node);
            } else if (table.on(node) > 0) {
                room.all().add(node);
                room.byRack()
                        .computeIfAbsent(
                                free.domains().numberOf(Level.RACK, node), _ -> new ArrayList<>())
                        .add(node);
            }
        }
        return room;
    }

    private Optional<Candidate> restart(Gang gang) {
        PendingJob job = gang.from().job();
        JobSpec spec = gang.spec();
        List<Allocation> kept = gang.kept();
        int mark = free.mark();
        kept.forEach(free::vacate);
        // Placement avoids risk only for large gangs; here it would undercut the spares that do.
        List<Integer> avoided = Stream.concat(job.avoidNodes().stream(), risky.stream()).toList();
        Shape.Key key = Shape.Key.of(spec, avoided, false).withWorkers(gang.size());
        List<Allocation> workers =
                placer.look(job.jobId(), key, free.target(spec.realm(), spec.worker().gpus()));
        free.rollback(mark);
        if (workers.isEmpty()) {
            return Optional.empty();
        }
        List<Allocation> taken =
                workers.stream().map(free::freePart).filter(Allocation::holdsAnything).toList();
        return Optional.of(new Candidate(Strategy.RESTART, cost(gang, workers), workers, taken));
    }

    /// The gang stands still for its restart and its slowest copy. Each copy counts once more for
    /// the network that it uses, and missing workers count until they are back.
    private double cost(Gang gang, List<Allocation> workers) {
        double slowest = 0;
        double copies = 0;
        for (int rank = 0; rank < Math.min(gang.size(), workers.size()); rank++) {
            Allocation next = workers.get(rank);
            Allocation last = gang.place(Math.min(rank, gang.survivors().size() - 1));
            if (next.nodeId() != last.nodeId()) {
                double seconds = rack(next) == rack(last) ? RACK_COPY_SECONDS : REMOTE_COPY_SECONDS;
                slowest = Math.max(slowest, seconds);
                copies += seconds;
            }
        }
        Interrupted from = gang.from();
        long missingMillis =
                policy.elastic()
                        ? Math.min(from.waitMillis(), from.remainingMillis())
                        : from.remainingMillis();
        double missing = Math.max(0, gang.size() - workers.size()) * (missingMillis / 1_000.0);
        return gang.gpusEach()
                * (gang.size() * (restartSeconds(gang) + slowest) + copies + missing);
    }

    /// {@return the cost of a place that the gang has already}
    ///
    /// @param reorder whether a replacement on a risky node changes places with a spare that is
    ///   left
    Candidate claimed(Gang gang, List<Allocation> claim, boolean reorder) {
        var next = new ArrayList<>(claim);
        int size = Math.min(gang.spec().workers(), next.size());
        int spare = size;
        for (int rank = 0; reorder && rank < size; rank++) {
            Allocation place = next.get(rank);
            boolean survivor =
                    rank < gang.survivors().size() && gang.place(rank).withRank(rank).equals(place);
            while (spare < next.size() && risky.contains(next.get(spare).nodeId())) {
                spare++;
            }
            if (!survivor && spare < next.size() && risky.contains(place.nodeId())) {
                next.set(rank, next.get(spare).withRank(rank));
                next.set(spare, place.withRank(spare));
            }
        }
        return new Candidate(
                Strategy.SPARE, cost(gang, next), next.equals(claim) ? List.of() : next, List.of());
    }

    private static double restartSeconds(Gang gang) {
        return gang.spec().checkpoint().restartMillis() / 1_000.0;
    }

    private int rack(Allocation place) {
        return free.domains().numberOf(Level.RACK, place.nodeId());
    }
}
