package io.stoker.simulator.fleet;

import java.util.List;
import java.util.Optional;

/// Sends the heartbeats of simulated nodes, or vouches for the nodes instead.
final class Heartbeats {

    private final List<SimulatedNode> nodes;
    private final long intervalMillis;
    private final Timers timers;
    private final FleetPort port;
    private final Optional<FleetPort.Vouching> vouching;

    Heartbeats(List<SimulatedNode> nodes, long intervalMillis, Timers timers, FleetPort port) {
        this.nodes = nodes;
        this.intervalMillis = intervalMillis;
        this.timers = timers;
        this.port = port;
        this.vouching = port.vouching();
    }

    /// The node speaks at once, and again with every heartbeat of this life.
    void speak(int index, SimulatedNode node) {
        boolean first = !node.beating;
        if (first) {
            node.beating = true;
            node.beatsFrom = timers.now();
        }
        if (vouching.isPresent()) {
            vouching.get().vouched(node.nodeId);
        } else if (first) {
            beat(index, node.life & TimerCode.GENERATION_MASK);
        } else {
            port.heartbeat(node.nodeId);
        }
    }

    /// The node goes down or falls silent: says when its last heartbeat was, had it sent any. One
    /// that is due in this very millisecond counts as sent, whichever timer comes first.
    void unheard(SimulatedNode node) {
        if (!node.registered || node.spec.leaseMillis() == 0) {
            return;
        }
        long now = timers.now();
        long heardAt = now - (now - node.beatsFrom) % intervalMillis;
        if (vouching.isPresent()) {
            vouching.get().silent(node.nodeId, heardAt);
        } else if (heardAt == now) {
            port.heartbeat(node.nodeId);
        }
    }

    void beat(int index, int life) {
        SimulatedNode node = nodes.get(index);
        if (life != (node.life & TimerCode.GENERATION_MASK) || !node.up) {
            return;
        }
        if (node.reachable && node.registered) {
            port.heartbeat(node.nodeId);
        }
        timers.callAt(
                timers.now() + intervalMillis, TimerCode.of(TimerCode.BEAT, node.life, index));
    }
}
