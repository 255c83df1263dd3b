package io.stoker.control.loop;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.image.Roster;
import io.stoker.model.interactive.Interactive;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.result.JobResult;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.ResultStart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// What all workers of an attempt are told at their start: where their gang is, and what it goes on
/// from.
///
/// @param afterMoves the gang as the new workers of a move see it
/// @param bySpan where roles have programs, the gang of each program
record Muster(
        Order.Gang gang,
        Order.Gang afterMoves,
        Map<Integer, Order.Gang> bySpan,
        Order.Recovery recovery,
        long refusedStarts) {

    private static final Order.Gang NOBODY = new Order.Gang(List.of(), "", 0);

    static final Muster NONE =
            new Muster(NOBODY, NOBODY, Collections.emptySortedMap(), Order.Recovery.NONE, 0);

    /// Ports for rank 0 to listen on: below the kernel's ephemeral range (32768), above the
    /// registered ones in common use. Two gangs on one node get the same port only 12,000 epochs
    /// apart.
    private static final int GANG_PORT_FIRST = 20_000;

    private static final int GANG_PORTS = 12_000;

    /// Each member has its own port, because a frozen one may still hold its. Coprime with
    /// [#GANG_PORTS].
    private static final long MEMBER_PORT_STEP = 1_009;

    static Muster of(ClusterState state, Attempt attempt) {
        List<Worker> members = attempt.resizedAt() == 0 ? attempt.workers() : attempt.members();
        if (attempt.hasPrograms()) {
            return ofPrograms(state, attempt, members);
        }
        Membership membership = membership(state, attempt);
        Order.Gang gang = gang(state, members, membership);
        Roster roster = attempt.roster();
        Order.Gang afterMoves =
                members.size() == attempt.size()
                        ? gang
                        : gang(
                                state,
                                members.stream()
                                        .map(one ->
                                                roster.openAt(one.rank())
                                                        .map(open -> attempt.at(open.successor()))
                                                        .orElse(one))
                                        .toList(),
                                membership);
        return new Muster(
                gang,
                afterMoves,
                Collections.emptySortedMap(),
                recovery(state, attempt.job(), attempt),
                refusedStarts(attempt));
    }

    private static Muster ofPrograms(ClusterState state, Attempt attempt, List<Worker> members) {
        JobSpec job = attempt.job().spec();
        var spans = new TreeMap<Integer, List<Worker>>();
        var addresses = new ArrayList<Membership.Address>();
        List<List<String>> ports =
                IntStream.range(0, job.roles().size())
                        .mapToObj(role -> RolePrograms.ports(job, role))
                        .toList();
        for (Worker worker : members) {
            int rank = worker.gangRank();
            spans.computeIfAbsent(RolePrograms.spanOf(job, rank), _ -> new ArrayList<>())
                    .add(worker);
            int role = RolePrograms.indexOf(job, rank);
            List<String> names = ports.get(role);
            for (int i = 0; i < names.size(); i++) {
                addresses.add(
                        new Membership.Address(
                                job.roles().get(role).name(),
                                names.get(i),
                                rank,
                                addressOf(state, worker),
                                rolePort(worker, i + 1)));
            }
        }
        List<Membership.Address> shared = List.copyOf(addresses);
        var gangs = new TreeMap<Integer, Order.Gang>();
        spans.forEach((span, own) ->
                gangs.put(
                        span,
                        gang(
                                state,
                                own,
                                new Membership(
                                        attempt.generation(),
                                        job.workers(),
                                        0,
                                        0,
                                        false,
                                        own.stream().map(one -> peer(state, one)).toList(),
                                        shared))));
        // A worker that has left may be the last of its program, and learns that it is no member.
        Order.Gang any = gangs.firstEntry().getValue();
        return new Muster(
                any, any, gangs, recovery(state, attempt.job(), attempt), refusedStarts(attempt));
    }

    /// The state keeps only the last attempts. The older ones count as restarts if any has started.
    private static long refusedStarts(Attempt attempt) {
        if (attempt.number() == 1) {
            return 0;
        }
        List<Attempt> kept = attempt.job().attempts();
        long refused =
                kept.stream().filter(one -> one.cause() == Cause.NODE && one.wasRefused()).count();
        return refused == kept.size() - 1 && attempt.job().firstStartedAt() == 0
                ? attempt.number() - 1
                : refused;
    }

    Order.Gang seenBy(Worker worker) {
        if (!bySpan.isEmpty()) {
            return bySpan.getOrDefault(
                    RolePrograms.spanOf(worker.job().spec(), worker.gangRank()), gang);
        }
        return worker.attempt().isIncoming(worker.rank()) ? afterMoves : gang;
    }

    private static Order.Gang gang(
            ClusterState state, List<Worker> members, Membership membership) {
        Worker first = members.getFirst();
        var names = new String[members.size()];
        boolean gaps = first.attempt().left() > 0;
        for (int place = 0; place < names.length; place++) {
            names[place] = nameOf(state, members.get(place).allocation().nodeId());
            gaps |= members.get(place).rank() != place;
        }
        List<Integer> ranks = gaps ? members.stream().map(Worker::rank).toList() : List.of();
        return new Order.Gang(
                List.of(names), addressOf(state, first), portOf(first), ranks, membership);
    }

    private static Membership membership(ClusterState state, Attempt attempt) {
        if (attempt.workerRetries().isEmpty()) {
            return attempt.resizedAt() == 0
                    ? Membership.FIRST
                    : Membership.of(attempt.generation());
        }
        var peers = new ArrayList<Membership.Peer>(attempt.size());
        for (Worker worker : attempt.workers()) {
            if (!worker.left()) {
                peers.add(peer(state, worker));
            }
        }
        peers.sort(Comparator.comparingInt(Membership.Peer::rank));
        return new Membership(
                attempt.generation(),
                attempt.width(),
                WorkerRetries.minWorkers(attempt.job().spec()),
                attempt.workerRetries().get().group(),
                attempt.exited() > 0,
                peers);
    }

    private static Membership.Peer peer(ClusterState state, Worker worker) {
        Roster.Joiner entry = worker.attempt().roster().entry(worker.rank());
        return new Membership.Peer(
                worker.rank(),
                entry.rank(),
                addressOf(state, worker),
                portOf(worker),
                entry.replaces());
    }

    private static String addressOf(ClusterState state, Worker worker) {
        Node host = state.node(worker.allocation().nodeId());
        return host == null ? "" : host.spec().address();
    }

    private static int portOf(Worker worker) {
        return worker.attempt().hasPrograms() ? rolePort(worker, 0) : port(worker, worker.rank());
    }

    /// By rank, so that a server which restarts on its node keeps its address.
    ///
    /// @param slot 0 for the port on which its program meets, then its named ports
    private static int rolePort(Worker worker, int slot) {
        return port(worker, worker.gangRank() * (Interactive.MAX_PORTS + 1) + slot);
    }

    private static int port(Worker worker, int number) {
        return GANG_PORT_FIRST
                + (int) ((worker.attempt().epoch() + number * MEMBER_PORT_STEP) % GANG_PORTS);
    }

    private static String nameOf(ClusterState state, int nodeId) {
        Node node = state.node(nodeId);
        return node == null ? "" : node.spec().name();
    }

    /// Simulated workers save nothing.
    private static Order.Recovery recovery(ClusterState state, Job job, Attempt attempt) {
        if (job.spec().realm() != Realm.REAL) {
            return Order.Recovery.NONE;
        }
        Set<Integer> nodes = new LinkedHashSet<>();
        for (Worker worker : attempt.workers()) {
            if (!worker.left()) {
                nodes.add(worker.allocation().nodeId());
            }
        }
        // A program that reports joins takes the state from its peers.
        boolean fromPeers = attempt.roster().reportsJoins() && attempt.resizedAt() != 0;
        Optional<Checkpoints.Saved> newest = job.checkpoints().newest().filter(_ -> !fromPeers);
        return new Order.Recovery(
                newest.map(Checkpoints.Saved::path).orElse(""),
                newest.map(saved -> nameOf(state, saved.nodeId())).orElse(""),
                newest.map(Checkpoints.Saved::step).orElse(-1L),
                job.checkpoints().saveMillis(),
                meanMillisToFailure(state, job, outlivesNodes(attempt) ? 1 : nodes.size()),
                job.submittedAt(),
                job.checkpoints().discardedEpoch(),
                result(state, job));
    }

    private static ResultStart result(ClusterState state, Job job) {
        JobResult own = state.results().get(job.id());
        if (own == null && job.spec().inputs().isEmpty()
                || !state.has(ClusterFeature.SEALED_RESULTS)) {
            return ResultStart.FIRST;
        }
        return new ResultStart(
                own == null ? 1 : own.current().number(),
                own != null && !own.current().parts().isEmpty(),
                job.spec().inputs().stream()
                        .filter(id ->
                                state.results().input(state, job.spec(), id).sources().isEmpty())
                        .toList());
    }

    /// Survivors keep the state, and save it if the attempt ends. The rate of one node then stands
    /// for the faults that hit all replicas at once. A gang that has failed as a whole may have no
    /// such survivors.
    private static boolean outlivesNodes(Attempt attempt) {
        return attempt.workerRetries().filter(rules -> rules.group() < attempt.size()).isPresent()
                && !attempt.hasPrograms()
                && attempt.job().maySave()
                && attempt.job().attempts().stream()
                        .map(Attempt::cause)
                        .allMatch(cause -> cause == null || cause.withNotice());
    }

    /// Its nodes fail at the rate of all nodes; its own failures of late come on top.
    private static long meanMillisToFailure(ClusterState state, Job job, int nodes) {
        long ofNodes = state.tally().meanMillis(nodes, state.lastAt());
        long ranMillis = 0;
        int failures = 0;
        for (Attempt attempt : job.attempts()) {
            if (attempt.startedAt() != 0 && !attempt.live()) {
                ranMillis += attempt.endedAt() - attempt.startedAt();
                boolean own = attempt.cause() != null && attempt.cause().blame() == Cause.Blame.JOB;
                failures += own ? 1 : 0;
            }
        }
        if (failures == 0 || ranMillis == 0) {
            return ofNodes;
        }
        double rate = 1.0 / ofNodes + (double) failures / ranMillis;
        return Math.max(1, (long) (1 / rate));
    }
}
