package io.stoker.control.loop;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.Checkpoints;
import io.stoker.model.Order;
import io.stoker.model.Realm;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What all workers of an attempt are told at their start: where their gang is, and what it goes on
/// from.
record Muster(Order.Gang gang, Order.Recovery recovery) {

    static final Muster NONE = new Muster(new Order.Gang(List.of(), "", 0), Order.Recovery.NONE);

    /// Ports for rank 0 to listen on: below the kernel's ephemeral range (32768), above the
    /// registered ones in common use. Two gangs on one node get the same port only 12,000 epochs
    /// apart.
    private static final int GANG_PORT_FIRST = 20_000;

    private static final int GANG_PORTS = 12_000;

    // Ranks of one node share its name; the list is long only for gangs that are.
    static Muster of(ClusterState state, Attempt attempt) {
        Worker first = attempt.workers().getFirst();
        List<String> names = List.of(nameOf(state, first.allocation().nodeId()));
        List<Integer> ranks = List.of();
        if (attempt.workers().size() > 1) {
            names = new ArrayList<>(attempt.size());
            boolean gaps =
                    attempt.left() > 0 || attempt.workers().getLast().rank() >= attempt.size();
            ranks = new ArrayList<>(gaps ? attempt.size() : 0);
            for (Worker worker : attempt.workers()) {
                if (!worker.left()) {
                    names.add(nameOf(state, worker.allocation().nodeId()));
                    if (gaps) {
                        ranks.add(worker.rank());
                    }
                }
            }
        }
        Node host = state.node(first.allocation().nodeId());
        String address = host == null ? "" : host.spec().address();
        int port = GANG_PORT_FIRST + (int) (attempt.epoch() % GANG_PORTS);
        return new Muster(
                new Order.Gang(names, address, port, ranks), recovery(state, first.job(), attempt));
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
        Optional<Checkpoints.Saved> newest = job.checkpoints().newest();
        return new Order.Recovery(
                newest.map(Checkpoints.Saved::path).orElse(""),
                newest.map(saved -> nameOf(state, saved.nodeId())).orElse(""),
                newest.map(Checkpoints.Saved::step).orElse(-1L),
                job.checkpoints().saveMillis(),
                meanMillisToFailure(state, job, nodes.size()));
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
