package io.stoker.chaos.feature;

import io.stoker.control.Effect;
import io.stoker.control.Input;
import io.stoker.control.state.Node;
import io.stoker.model.DecommissionEvent;
import io.stoker.model.Event;
import io.stoker.model.NodeState;
import io.stoker.model.Order;
import io.stoker.simulator.shell.SimulatedCluster;
import java.util.Map;
import java.util.TreeMap;

/// What real agents do and the simulated fleet does not: pull images, and repeat their soft state
/// to a new leader.
final class Agents {

    private static final long PULL_MILLIS = 20_000;

    private final Agenda agenda;
    private final Map<String, Input> softState = new TreeMap<>();

    Agents(Agenda agenda) {
        this.agenda = agenda;
    }

    void remember(Input input) {
        switch (input) {
            case Input.Vouched one -> softState.put("heard " + one.nodeId(), one);
            case Input.Silent one -> softState.remove("heard " + one.nodeId());
            case Input.HealthReported one -> softState.put("health " + one.nodeId(), one);
            case Input.ReplicaProbed one -> softState.put("probe " + one.probe().jobId(), one);
            default -> {}
        }
    }

    void answer(Effect effect, SimulatedCluster cluster) {
        if (effect instanceof Effect.Send(Order.PullImage(int node, String image))) {
            agenda.add(
                    cluster.now() + PULL_MILLIS,
                    () -> cluster.tell(new Input.ImagePulled(node, image, false)));
        } else if (effect instanceof Effect.Publish(long _, long _, Event.NodeJoined joined)) {
            cluster.tell(new Input.PullsImages(joined.nodeId(), true));
        } else if (effect instanceof Effect.Publish(long _, long _, Event event)
                && (event instanceof Event.NodeRemoved || event instanceof DecommissionEvent)) {
            // The agent of a decommissioned node is refused, and stops.
            cluster.state().decommissions().keySet().stream()
                    .filter(name -> cluster.state().nodeId(name).isEmpty())
                    .forEach(cluster.fleet()::suspend);
        }
    }

    void connect(SimulatedCluster cluster) {
        softState.values().forEach(cluster::tell);
        for (Node node : cluster.state().nodes()) {
            if (node.state() == NodeState.UP) {
                cluster.tell(new Input.Connected(node.id()));
                cluster.tell(new Input.PullsImages(node.id(), true));
            }
        }
    }
}
