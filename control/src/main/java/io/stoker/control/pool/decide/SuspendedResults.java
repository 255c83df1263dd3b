package io.stoker.control.pool.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.control.state.ResultEvolver;
import io.stoker.model.pool.Pool;
import io.stoker.model.result.JobResult;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Refuses to forget a suspended node on which a pool with `disksSurvive` has left a result.
public final class SuspendedResults {
    private SuspendedResults() {}

    /// {@return why a node must not be removed now}
    public static Optional<String> loss(ClusterState state, Node node) {
        String name = node.spec().name();
        if (state.decommissions().containsKey(name)
                || !state.suspended().containsKey(node.id()) && !state.pools().suspends(name)) {
            return Optional.empty();
        }
        return state.pools().values().stream()
                .filter(pool -> pool.spec().keepsResultsOn(name))
                .findFirst()
                .flatMap(pool -> onlyOn(state, node).map(job -> message(pool, node, job)));
    }

    /// {@return why a pool must not give up its other nodes}
    ///
    /// @param stays tests the name of a node
    static Optional<String> lossWithout(ClusterState state, String pool, Predicate<String> stays) {
        if (!(state.pools().get(pool) instanceof Pool was) || !was.spec().disksSurvive()) {
            return Optional.empty();
        }
        return Stream.concat(
                        state.suspended().values().stream().map(one -> one.node().spec().name()),
                        was.status().members().stream().map(member -> member.node()))
                .filter(name -> was.spec().includes(name) && !stays.test(name))
                .flatMap(name ->
                        Optional.ofNullable(state.knownNode(name))
                                .flatMap(node -> loss(state, node))
                                .map(why -> "decommission node %s first: %s".formatted(name, why))
                                .stream())
                .findFirst();
    }

    private static Optional<Long> onlyOn(ClusterState state, Node node) {
        return state.results()
                .on(node.id())
                .filter(result ->
                        result.parts()
                                .anyMatch(part ->
                                        part.dependsOn(
                                                node.id(), id -> ResultEvolver.isUp(state, id))))
                .map(JobResult::jobId)
                .findFirst()
                .or(() ->
                        state.namedResults()
                                .versions()
                                .filter(one ->
                                        one.dependsOn(
                                                node.id(), id -> ResultEvolver.isUp(state, id)))
                                .map(one -> one.from().jobId())
                                .findFirst());
    }

    private static String message(Pool pool, Node node, long job) {
        return "it is suspended with the only copy of job %d's result; %sresume it with `%s`, or give its results up with `stoker pool update %s --disks-survive false`"
                .formatted(
                        job,
                        node.drained() && !PoolDecisions.drainedBy(pool.name(), node)
                                ? "undrain and "
                                : "",
                        pool.commandToResume(node.spec().name()),
                        pool.name());
    }
}
