package io.stoker.control.loop;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.command.Command;
import io.stoker.model.command.RecoveryCommand.ExcludeSilentWorkers;
import io.stoker.model.event.Event;
import io.stoker.model.node.NodeLease;
import io.stoker.model.node.NodeState;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Predicate;

/// Notices nodes that fall silent: suspected first, lost when the lease ran out. A brain that was
/// itself paused doubts itself first: it gives every node a fresh lease before it declares one
/// dead.
///
/// Soft state: when each node last spoke. A new leader grants every node one full lease and the
/// time that agents need to come to it: long after a restart of everything, short where they know
/// other controllers. Neither is needed for safety. A leader acknowledges a heartbeat only once it
/// has proved that it still led when the heartbeat came, and a node counts its lease from the
/// moment it sent that one: before anybody else led, and so before the lease counted here.
///
/// A node that has witnesses and workers is lost only when [WitnessQueries] has confirmed it.
///
/// A check looks only at nodes that somebody must look at: those with a lease that are not lost and
/// that nobody vouches for. Checks come at the same times whoever is vouched for, so that a node
/// which falls silent is suspected and lost in the same millisecond either way.
public final class LeaseLoop implements Loop {

    private final Timings config;
    private final NodeContact contact;
    private final WitnessQueries queries;

    /// Notices shorter gaps than [#contact]: an outage that only some nodes overcome in time.
    private final NodeContact steady;

    private long[] heardAt = new long[16];
    private long nextCheckAt;

    /// Nodes with a lease that are not lost and that nobody vouches for.
    private final BitSet watched = new BitSet();

    private long graceMillis;

    /// Whether any node has a lease: without one there is nothing to look at, and simulated
    /// clusters of many nodes cost nothing here.
    private boolean leased;

    public LeaseLoop(Timings config) {
        this.config = config;
        this.graceMillis = config.reconnectGraceMillis();
        this.contact = new NodeContact(config.suspectAfterMillis());
        this.steady = new NodeContact(config.suspectAfterMillis() * 2 / 3);
        this.queries = new WitnessQueries(contact);
    }

    public NodeContact contact() {
        return contact;
    }

    /// Sets what a new leader adds to every node's lease.
    ///
    /// @param others whether nodes know other controllers
    public void grace(boolean others) {
        graceMillis = others ? config.suspectAfterMillis() : config.reconnectGraceMillis();
    }

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        watched.clear();
        contact.clear();
        steady.clear();
        for (Node node : state.nodes()) {
            heard(now + graceMillis, node.id());
            leased |= node.spec().leaseMillis() != 0;
            watched.set(
                    node.id(), node.spec().leaseMillis() != 0 && node.state() != NodeState.LOST);
        }
        nextCheckAt = now + config.leaseCheckMillis();
        askForNextCheck(actions);
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(
                Event.NodeJoined.class,
                (at, e, _, actions) -> {
                    contact.joined(at, e.nodeId());
                    steady.joined(at, e.nodeId());
                    joined(at, e.nodeId(), e.spec().leaseMillis(), actions);
                });
        on.event(
                Event.NodeReturned.class,
                (at, e, _, actions) -> joined(at, e.nodeId(), e.spec().leaseMillis(), actions));
        on.event(Event.NodeLeaseChanged.class, (at, e, _, _) -> heard(at, e.lease().nodeId()));
        on.event(Event.NodeLost.class, (_, e, _, _) -> unwatch(e.nodeId()));
        on.event(Event.NodeRemoved.class, (_, e, _, _) -> unwatch(e.nodeId()));
    }

    private void unwatch(int nodeId) {
        watched.clear(nodeId);
        queries.forget(nodeId);
    }

    private void joined(long at, int nodeId, long leaseMillis, Actions actions) {
        heard(at, nodeId);
        if (leaseMillis != 0 && !leased) {
            leased = true;
            nextCheckAt = at + config.leaseCheckMillis();
        }
        if (leaseMillis != 0) {
            watch(at, nodeId, actions);
        } else {
            watched.clear(nodeId);
        }
    }

    /// Somebody must look at a node. While nobody had to, no checks were made: the next one comes
    /// when it would have come anyway.
    private void watch(long now, int nodeId, Actions actions) {
        if (watched.isEmpty() && nextCheckAt < now) {
            long missed = Math.ceilDiv(now - nextCheckAt, config.leaseCheckMillis());
            nextCheckAt += missed * config.leaseCheckMillis();
        }
        watched.set(nodeId);
        askForNextCheck(actions);
    }

    /// A node spoke.
    public void heartbeat(long now, int nodeId, ClusterState state, Actions actions) {
        Node node = state.node(nodeId);
        if (node == null || node.state() == NodeState.LOST) {
            return; // A lost node must register again: its workers were given away.
        }
        heard(now, nodeId);
        contact.heartbeat(now, nodeId);
        steady.heartbeat(now, nodeId);
        NodeLease lease = state.leases().get(nodeId);
        if (lease != null) {
            heardAt[nodeId] = now; // It is back, so a new leader's grace for it is over.
        }
        if (lease != null && lease.stopMillis() > 0) {
            if (lease.stoppedIn().equals(node.incarnation())) {
                return; // The heartbeat was sent before the stop was announced.
            }
            // An agent gives up the long lease before its first heartbeat.
            actions.propose(new Command.AnnounceStop(now, nodeId, node.incarnation(), 0));
        }
        if (node.state() == NodeState.SUSPECT) {
            actions.propose(new Command.ClearSuspicion(now, nodeId));
        }
    }

    public void answered(long now, WitnessAnswer answer, ClusterState state, Actions actions) {
        queries.answered(now, answer, state, actions);
    }

    /// Somebody vouches for a node.
    public void vouched(long now, int nodeId, ClusterState state, Actions actions) {
        heartbeat(now, nodeId, state, actions);
        watched.clear(nodeId);
    }

    /// Nobody vouches for a node any more.
    public void silent(long now, int nodeId, long heardAt, ClusterState state, Actions actions) {
        Node node = state.node(nodeId);
        if (node != null && node.spec().leaseMillis() != 0 && node.state() != NodeState.LOST) {
            heard(heardAt, nodeId);
            watch(now, nodeId, actions);
        }
    }

    private void heard(long now, int nodeId) {
        if (nodeId >= heardAt.length) {
            heardAt = Arrays.copyOf(heardAt, Math.max(nodeId + 1, heardAt.length * 2));
        }
        heardAt[nodeId] = Math.max(heardAt[nodeId], now);
        queries.forget(nodeId);
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        if (!leased || watched.isEmpty() || now < nextCheckAt) {
            askForNextCheck(actions);
            return;
        }
        boolean wasPaused = now - nextCheckAt > config.suspectAfterMillis() / 2;
        nextCheckAt = now + config.leaseCheckMillis();
        for (int id = watched.nextSetBit(0); id >= 0; id = watched.nextSetBit(id + 1)) {
            Node node = state.node(id);
            if (node == null) {
                continue;
            }
            if (wasPaused) {
                heardAt[id] = Math.max(heardAt[id], now);
                queries.forgetUnconfirmed(id);
                continue;
            }
            long silence = now - heardAt[id];
            NodeLease lease = state.leases().get(id);
            boolean expired = silence >= node.spec().leaseMillis();
            // A suspected node gets no new workers, so an idle one has nothing to keep running.
            if (expired && lease != null && node.state() == NodeState.UP) {
                actions.propose(new Command.SuspectNode(now, node.id()));
            } else if (expired && lease != null && !node.holders().isEmpty()) {
                if (silence >= lease.stopMillis()) {
                    queries.overdue(now, node, lease, state, actions);
                }
            } else if (expired) {
                actions.propose(
                        new Command.LoseNode(now, node.id(), "no heartbeat", node.incarnation()));
            } else if (silence >= config.suspectAfterMillis() && node.state() == NodeState.UP) {
                actions.propose(new Command.SuspectNode(now, node.id()));
            }
            if (silence >= config.suspectAfterMillis() && !expired) {
                excludeWorkers(now, node, state, actions);
            }
        }
        askForNextCheck(actions);
    }

    /// Takes a silent node's workers out of the gangs that can go on without them, unless the
    /// silence may be this leader's own fault.
    private void excludeWorkers(long now, Node node, ClusterState state, Actions actions) {
        Predicate<Integer> heard = id -> isHeard(now, id, node.id(), state);
        // Without these witnesses the node is never found lost, and its ranks would stay vacant.
        if (state.leases().get(node.id()) instanceof NodeLease lease
                && (lease.stopMillis() > 0
                        || lease.witnesses().stream().filter(heard).count()
                                < NodeLease.denialsNeeded(lease.witnesses().size()))) {
            return;
        }
        node.holders().stream()
                .filter(one -> !one.left() && !one.spare() && one.attempt().lostAfterMillis() == 0)
                .map(Worker::attempt)
                .filter(one -> one.live() && one.workerRetries().isPresent())
                .distinct()
                .filter(one ->
                        one.members().stream()
                                .anyMatch(peer -> heard.test(peer.allocation().nodeId())))
                .forEach(one ->
                        actions.propose(
                                new ExcludeSilentWorkers(
                                        now, one.job().id(), one.epoch(), node.id())));
    }

    private boolean isHeard(long now, int id, int silentId, ClusterState state) {
        return state.node(id) instanceof Node node
                && node.state() == NodeState.UP
                && (!watched.get(id) || steady.outlasted(now, id, silentId));
    }

    private void askForNextCheck(Actions actions) {
        if (leased && !watched.isEmpty()) {
            actions.wakeAt(nextCheckAt);
        }
    }
}
