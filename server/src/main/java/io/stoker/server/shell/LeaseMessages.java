package io.stoker.server.shell;

import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.decide.Registration;
import io.stoker.model.Command;
import io.stoker.model.NodeLease;
import io.stoker.model.Order;
import io.stoker.protocol.WitnessContact;
import io.stoker.protocol.proto.AcceptWitnesses;
import io.stoker.protocol.proto.PlannedStop;
import io.stoker.protocol.proto.ToAgent;
import io.stoker.protocol.proto.WitnessAnswer;
import java.util.List;
import java.util.function.Consumer;

/// Handles one agent's messages about witnesses and planned stops.
final class LeaseMessages {
    private final LiveShell shell;
    private final Consumer<ToAgent> toAgent;
    private volatile int nodeId = -1;
    private volatile String registration = "";

    /// The leader assigns witnesses only once all controllers understand the commands for them.
    private volatile boolean assigned;

    LeaseMessages(LiveShell shell, Consumer<ToAgent> toAgent) {
        this.shell = shell;
        this.toAgent = toAgent;
    }

    void registered(int id, Registration as) {
        nodeId = id;
        registration = as.text();
        shell.tell(new Input.WitnessReady(id));
    }

    void ordered(Order order) {
        if (order instanceof Order.AssignWitnesses) {
            assigned = true;
        }
    }

    void accept(AcceptWitnesses m) {
        List<Integer> witnesses = m.getWitnessesList();
        if (WitnessContact.parse(m.getContact()).isEmpty()
                || witnesses.size() > NodeLease.MAX_WITNESSES
                || witnesses.stream().filter(id -> id >= 0 && id != nodeId).distinct().count()
                        < witnesses.size()) {
            throw new IllegalArgumentException(
                    "witnesses: expected a contact and at most %d different other nodes, found %d nodes"
                            .formatted(NodeLease.MAX_WITNESSES, witnesses.size()));
        }
        if (assigned) {
            shell.propose(at ->
                    new Command.SetWitnesses(
                            at, nodeId, m.getReplaces(), m.getContact(), witnesses));
        }
    }

    void answer(WitnessAnswer m) {
        if (nodeId >= 0) {
            shell.tell(
                    new Input.WitnessAnswered(
                            nodeId, m.getSubject(), m.getAskedAt(), m.getLeftMillis()));
        }
    }

    void plannedStop() {
        if (!assigned) {
            return;
        }
        shell.propose(at ->
                        new Command.AnnounceStop(
                                at, nodeId, registration, NodeLease.PLANNED_STOP_MILLIS))
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Done) {
                        toAgent.accept(
                                ToAgent.newBuilder()
                                        .setPlannedStopSeen(PlannedStop.getDefaultInstance())
                                        .build());
                    }
                });
    }
}
