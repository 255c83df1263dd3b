package io.stoker.chaos.feature;

import io.stoker.chaos.Violation;
import io.stoker.control.Outcome;
import io.stoker.control.repair.Quarantine;
import io.stoker.control.repair.Repairs;
import io.stoker.control.state.Node;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.health.NodeCheck;
import io.stoker.model.image.PendingNotification;
import io.stoker.model.interactive.Notification;
import io.stoker.model.node.NodeState;
import io.stoker.model.reason.DrainSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Steps that leave work to the next leader, and check that it gets it.
record FailoverSteps(Client client, Runnable failOver) {

    private static final NodeCheck SOUND = new NodeCheck("", true, true, List.of());

    /// Nodes report a kernel error until the limit refuses one, and an operator returns the others.
    void deferredDrain() {
        List<Integer> drained = new ArrayList<>();
        for (Node node : List.copyOf(client.state().nodes())) {
            if (node.drained() || node.state() != NodeState.UP) {
                continue;
            }
            client.send(at -> Repairs.drain(at, node.id(), DrainSource.KERNEL_LOG, "SXid"));
            if (!node.drained()) {
                failOver.run();
                drained.forEach(this::undrain);
                requireRetry(node.id());
                return;
            }
            drained.add(node.id());
        }
        drained.forEach(this::undrain);
    }

    private void requireRetry(int id) {
        Repairs.of(client.state(), client.cluster().now(), id, SOUND)
                .forEach(client.cluster()::ask);
        if (client.state().node(id) instanceof Node node
                && !node.drained()
                && Quarantine.mayDrain(client.state())) {
            throw new Violation("deferred-drain-lost: node " + id + " stays in service");
        }
        undrain(id);
    }

    private void undrain(int id) {
        client.send(at -> new Command.UndrainNode(at, id, Client.BY));
    }

    /// A job ends, and its leader is lost before it has notified anybody.
    void notification() {
        var variables = new TreeMap<String, String>();
        new Notification(List.of("ended"), "", "").addTo(variables);
        JobSpec job =
                JobSpec.named("notifies").toBuilder().environment(variables).held(true).build();
        if (client.send(at -> new Command.SubmitJob(at, job, Optional.empty()))
                instanceof Outcome.Done(long _, long id, var _)) {
            client.send(at -> new Command.CancelJob(at, id, Client.BY, ""));
            failOver.run();
            List<String> ids = pending(id);
            client.send(at -> new Command.RemoveNotifications(at, ids));
            if (ids.size() != 1 || !pending(id).isEmpty()) {
                throw new Violation("notification-not-once: job %d has %s".formatted(id, ids));
            }
        }
    }

    private List<String> pending(long jobId) {
        return client.state().notifications().values().stream()
                .filter(one -> one.jobId() == jobId)
                .map(PendingNotification::id)
                .toList();
    }
}
