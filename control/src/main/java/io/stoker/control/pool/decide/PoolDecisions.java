package io.stoker.control.pool.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.command.Command;
import io.stoker.model.command.PoolCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.event.PoolEvent;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.pool.PoolStatus;
import io.stoker.model.pool.PoolStatus.Backoff;
import io.stoker.model.pool.PoolStatus.Member;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.text.HostList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Decisions about pools.
public final class PoolDecisions {
    private PoolDecisions() {}

    /// {@return the command by which a pool drains a node that it will suspend}
    public static Command drain(long at, int nodeId, String pool) {
        return new Command.DrainNode(
                at,
                nodeId,
                actor(pool),
                "pool %s suspends it".formatted(pool),
                DrainSource.ofPool(pool));
    }

    public static boolean drainedBy(String pool, Node node) {
        return node.drainSource().equals(DrainSource.ofPool(pool));
    }

    /// {@return who gives the commands of a pool}
    public static String actor(String pool) {
        return "pool " + pool;
    }

    public static boolean isPool(ClusterState state, String by) {
        return state.pools().keySet().stream().anyMatch(pool -> actor(pool).equals(by));
    }

    public static boolean drainedByPool(ClusterState state, Node node) {
        return state.pools().keySet().stream().anyMatch(pool -> drainedBy(pool, node));
    }

    public static Optional<Rejection> refusal(ClusterState state, PoolCommand command) {
        Pool pool = state.pools().get(command.name());
        if (command instanceof PoolCommand.PutPool put && (put.create() || pool != null)) {
            return conflict(state, put)
                    .or(() -> SuspendedResults.lossWithout(state, put.name(), put.spec()::includes))
                    .map(Rejection.PoolRefused::new);
        }
        if (pool == null) {
            return Optional.of(new Rejection.UnknownPool(command.name()));
        }
        if (command instanceof PoolCommand.DeletePool) {
            return SuspendedResults.lossWithout(state, pool.name(), _ -> false)
                    .map(Rejection.PoolRefused::new);
        }
        boolean stale =
                command instanceof PoolCommand.UpdatePool update
                                && update.version() != pool.version()
                        || command instanceof PoolCommand.ReportPoolCall report
                                && pool.status().members().stream()
                                        .noneMatch(report.call()::concerns);
        return stale
                ? Optional.of(
                        new Rejection.NothingToDo(
                                "pool %s has changed since".formatted(pool.name())))
                : Optional.empty();
    }

    private static Optional<String> conflict(ClusterState state, PoolCommand.PutPool put) {
        if (put.create() && state.pools().containsKey(put.name())) {
            return Optional.of(
                    "pool %s exists; change it with `stoker pool update`".formatted(put.name()));
        }
        if (put.create() && state.pools().size() >= Pool.MAX_POOLS) {
            return Optional.of(
                    "the cluster has the maximum of %d pools; delete one"
                            .formatted(Pool.MAX_POOLS));
        }
        var names = new TreeSet<>(put.spec().nodeNames());
        return state.pools().values().stream()
                .filter(other -> !other.name().equals(put.name()))
                .flatMap(other ->
                        Stream.concat(
                                        other.spec().nodeNames().stream(),
                                        other.status().members().stream().map(Member::node))
                                .filter(names::contains)
                                .map(node ->
                                        "nodes: %s belongs to pool %s; choose other names"
                                                .formatted(node, other.name())))
                .findFirst();
    }

    /// {@return the events of a command that [#refusal] accepts}
    public static List<Event> events(ClusterState state, PoolCommand command) {
        Pool pool = state.pools().get(command.name());
        if (pool == null) {
            var put = (PoolCommand.PutPool) command;
            return List.of(
                    new PoolEvent.PoolChanged(
                            new Pool(put.spec(), 1, PoolStatus.NEW),
                            "was created",
                            false,
                            put.by()));
        }
        return switch (command) {
            case PoolCommand.PutPool c -> {
                List<PoolSpec> pools = others(state, pool);
                pools.add(c.spec());
                yield Stream.concat(
                                Stream.of(changed(pool, c)),
                                NodeIdentity.removeUnnamed(state, pools, c.by()).stream())
                        .toList();
            }
            case PoolCommand.DeletePool c -> deleted(state, pool, c.by());
            case PoolCommand.NumberPoolNodes c ->
                    NodeIdentity.assignNumbers(state, pool, c.nodes());
            case PoolCommand.ReportPoolCall c -> List.of(reported(pool, c));
            case PoolCommand.UpdatePool c -> {
                boolean failure =
                        c.status().resume().failures() > pool.status().resume().failures()
                                || c.status().suspend().failures()
                                        > pool.status().suspend().failures();
                yield List.of(
                        new PoolEvent.PoolChanged(pool.with(c.status()), c.summary(), failure, ""));
            }
        };
    }

    private static Event changed(Pool pool, PoolCommand.PutPool c) {
        PoolStatus was = pool.status();
        boolean sameShape = c.spec().shape().equals(pool.spec().shape());
        var status =
                new PoolStatus(
                        was.members(),
                        was.learned().filter(_ -> sameShape),
                        Backoff.NONE,
                        Backoff.NONE,
                        was.jobs(),
                        PoolStatus.Skipped.NONE,
                        was.decisions());
        return new PoolEvent.PoolChanged(
                new Pool(c.spec(), pool.version() + 1, status), "was changed", false, c.by());
    }

    private static List<Event> deleted(ClusterState state, Pool pool, String by) {
        var events = new ArrayList<Event>(List.of(new PoolEvent.PoolDeleted(pool, by)));
        for (String name : pool.status().nodes(PoolStatus.Phase.DRAINING)) {
            if (state.nodesByName().get(name) instanceof Node node
                    && drainedBy(pool.name(), node)) {
                events.add(new Event.NodeUndrained(node.id(), by));
            }
        }
        events.addAll(NodeIdentity.removeUnnamed(state, others(state, pool), by));
        return events;
    }

    private static List<PoolSpec> others(ClusterState state, Pool pool) {
        return new ArrayList<>(
                state.pools().values().stream()
                        .filter(one -> !one.name().equals(pool.name()))
                        .map(Pool::spec)
                        .toList());
    }

    private static Event reported(Pool pool, PoolCommand.ReportPoolCall c) {
        PoolStatus was = pool.status();
        Pool.Call call = c.call();
        boolean failed = !c.error().isEmpty();
        PoolStatus.Call result = failed ? PoolStatus.Call.FAILED : PoolStatus.Call.SUCCEEDED;
        List<Member> members =
                was.members().stream()
                        .map(one ->
                                call.concerns(one)
                                        ? new Member(
                                                one.node(),
                                                one.phase(),
                                                one.since(),
                                                result,
                                                one.callsLeft())
                                        : one)
                        .toList();
        String summary =
                "the %s command for %s %s"
                        .formatted(
                                call.action(),
                                HostList.of(call.nodes()),
                                failed ? c.error() : "succeeded");
        Backoff backoff = call.resume() ? was.resume() : was.suspend();
        if (failed) {
            backoff = backoff.failed(c.at(), call.nodes(), summary, c.output());
        }
        PoolStatus status =
                call.resume()
                        ? was.withCalls(members, backoff, was.suspend())
                        : was.withCalls(members, was.resume(), backoff);
        return new PoolEvent.PoolChanged(pool.with(status), summary, failed, "");
    }
}
