package io.stoker.chaos;

import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.AgentInput;
import io.stoker.chaos.world.Network;
import io.stoker.chaos.world.Program;
import java.util.List;
import java.util.function.Consumer;

/// A stream between an agent and a controller: gRPC's promises over two wires.
final class Connection {

    private final Network network;
    private final int agentHost;
    private final Program agent;
    private final Replica replica;
    private final AgentSession session;
    private final Network.Wire toController;
    private final Network.Wire toAgent;
    private final Consumer<AgentInput> hears;
    private boolean closed;

    /// @param hears takes what arrives at the agent
    Connection(
            Network network,
            int agentHost,
            Program agent,
            Replica replica,
            AgentSession.Sender sender,
            List<String> controllers,
            Consumer<AgentInput> hears) {
        this.network = network;
        this.agentHost = agentHost;
        this.agent = agent;
        this.replica = replica;
        this.hears = hears;
        this.toController = network.wire(agentHost, replica.id);
        this.toAgent = network.wire(replica.id, agentHost);
        this.session = new AgentSession(replica, sender, controllers, toAgent, this::arrive);
    }

    private void arrive(AgentInput word) {
        agent.run(() -> hears.accept(word));
    }

    /// The agent says something.
    void say(Message message) {
        Runnable delivery = () -> replica.program.run(() -> session.heard(message));
        // The handshake relies on the order that a stream keeps.
        if (message instanceof Message.Hello) {
            toController.send(delivery);
        } else {
            toController.sendLoosely(delivery);
        }
    }

    /// The agent gives it up; the controller hears of that behind everything that was said.
    void close() {
        if (!closed) {
            closed = true;
            toController.send(() -> replica.program.run(session::broken));
            toAgent.close();
        }
    }

    /// Something between them, or one of them, is gone. Who can be reached hears of it soon.
    void breaks() {
        if (closed) {
            return;
        }
        closed = true;
        toController.close();
        toAgent.close();
        if (network.open(agentHost, replica.id)) {
            replica.program.after(network.delayMillis(), session::broken);
        }
        if (network.open(replica.id, agentHost)) {
            agent.after(
                    network.delayMillis(),
                    () -> hears.accept(new AgentInput.Disconnected("the connection broke")));
        }
    }

    /// {@return the orders to start that were sent on it}
    List<AgentInput.Heard> starts() {
        return session.starts();
    }

    /// {@return the controller at its other end}
    Replica replica() {
        return replica;
    }
}
