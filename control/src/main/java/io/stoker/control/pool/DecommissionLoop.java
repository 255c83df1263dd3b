package io.stoker.control.pool;

import io.stoker.control.loop.Actions;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.pool.decide.NodeIdentity;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.command.Command;
import io.stoker.model.event.DecommissionEvent;
import io.stoker.model.node.Decommission;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Requeues the jobs of decommissioned nodes where that was asked for, and removes each node once
/// it is empty and the leader has moved its results and saved its logs.
public final class DecommissionLoop implements Loop {
    private static final long CHECK_MILLIS = 500;

    private final TreeSet<String> leaving = new TreeSet<>();
    private long checkAt;
    private transient @Nullable IntPredicate logsSaved;

    public void awaitLogs(IntPredicate saved) {
        logsSaved = saved;
    }

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        leaving.clear();
        checkAt = now;
        state.decommissions().values().forEach(one -> start(now, one, state, actions));
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(
                DecommissionEvent.DecommissionStarted.class,
                (at, e, state, actions) -> start(at, e.decommission(), state, actions));
    }

    /// A service replaces the replicas of a drained node by itself, without cutting requests.
    private void start(long now, Decommission one, ClusterState state, Actions actions) {
        Node node = state.knownNode(one.node());
        if (node == null) {
            return;
        }
        leaving.add(one.node());
        actions.wakeAt(now);
        if (one.requeue()) {
            var jobs = new TreeSet<Long>();
            node.holders().stream()
                    .filter(worker -> worker.attempt().live())
                    .forEach(worker -> jobs.add(worker.job().id()));
            state.services()
                    .values()
                    .forEach(service ->
                            service.status()
                                    .replicas()
                                    .forEach(replica -> jobs.remove(replica.jobId())));
            jobs.forEach(id ->
                    actions.propose(
                            new Command.RequeueJob(
                                    now,
                                    id,
                                    one.by(),
                                    "node %s is decommissioned".formatted(one.node()))));
        }
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        if (!leaving.isEmpty() && now >= checkAt) {
            checkAt = now + CHECK_MILLIS;
            for (String name : List.copyOf(leaving)) {
                Node node = state.knownNode(name);
                Decommission one = state.decommissions().get(name);
                if (node == null || one == null) {
                    leaving.remove(name);
                } else if (node.holders().isEmpty()
                        && state.results().onlyOn(state, node).isEmpty()
                        && (logsSaved == null || logsSaved.test(node.id()))) {
                    removal(now, state, node, one.by()).forEach(actions::propose);
                }
            }
        }
        if (!leaving.isEmpty()) {
            actions.wakeAt(checkAt);
        }
    }

    /// {@return the commands that remove a node} At older feature levels the removal closes no
    /// faults.
    static List<Command> removal(long now, ClusterState state, Node node, String by) {
        var commands = new ArrayList<Command>();
        state.openFaults().values().stream()
                .filter(fault -> !NodeIdentity.kept(state) && fault.nodeId() == node.id())
                .forEach(fault -> commands.add(new Command.ClearFault(now, fault.id(), by)));
        commands.add(new Command.RemoveNode(now, node.id(), by));
        return commands;
    }
}
