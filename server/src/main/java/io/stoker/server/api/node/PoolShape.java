package io.stoker.server.api.node;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.NamedMetadata;
import io.stoker.api.pool.AutoscalerStatus;
import io.stoker.api.pool.NodePool;
import io.stoker.api.pool.PoolDecision;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.pool.PoolStatus;
import io.stoker.model.pool.PoolStatus.Phase;
import io.stoker.model.text.HostList;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.http.Json;
import io.stoker.server.view.Views;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Pools as the API shows them.
///
/// @param administrator whether the caller may read commands and their output, which may hold
///   credentials
record PoolShape(Views views, boolean administrator) {
    NodePool of(Pool pool) {
        PoolSpec spec = pool.spec();
        PoolStatus status = pool.status();
        PoolSpec.Times times = spec.times();
        var awake = new TreeSet<>(status.members().stream().map(PoolStatus.Member::node).toList());
        return new NodePool(
                V1,
                "NodePool",
                new NamedMetadata(pool.name(), ChangeScope.version(views)),
                new NodePool.Spec(
                        spec.min(),
                        spec.max(),
                        HostList.of(spec.nodeNames()),
                        administrator ? spec.resume() : null,
                        administrator ? spec.suspend() : null,
                        times.idleMillis() / 1000.0,
                        times.cooldownMillis() / 1000.0,
                        times.bootTimeoutMillis() / 1000.0,
                        times.commandTimeoutMillis() / 1000.0,
                        spec.disksSurvive()),
                new NodePool.Status(
                        status.nodes(Phase.UP).size(),
                        status.nodes(Phase.RESUMING).size(),
                        awake.size() - status.target(),
                        (int)
                                spec.nodeNames().stream()
                                        .filter(name -> !awake.contains(name))
                                        .count(),
                        status.learned()
                                .map(PoolShape::learned)
                                .or(() -> spec.shape().map(PoolShape::declared))
                                .orElse(null),
                        status.members().stream()
                                .map(one ->
                                        new NodePool.Member(
                                                one.node(),
                                                Json.lower(one.phase()),
                                                Json.time(one.since())))
                                .toList(),
                        Stream.of(
                                        failure("resume", status.resume()),
                                        failure("suspend", status.suspend()))
                                .filter(one -> one.count() > 0)
                                .toList(),
                        status.decisions().reversed().stream()
                                .map(one -> decision(pool, one))
                                .toList()));
    }

    private static NodePool.Shape learned(NodeSpec node) {
        return new NodePool.Shape(
                node.gpus().size(),
                node.gpus().isEmpty() ? null : node.gpus().getFirst().type(),
                node.cpuMilli() / 1000.0,
                node.memoryMib(),
                true);
    }

    private static NodePool.Shape declared(PoolSpec.Shape shape) {
        return new NodePool.Shape(
                shape.gpus(),
                shape.gpuType().isEmpty() ? null : shape.gpuType(),
                shape.cpuMilli() == 0 ? null : shape.cpuMilli() / 1000.0,
                shape.memoryMib() == 0 ? null : shape.memoryMib(),
                false);
    }

    private NodePool.Failure failure(String action, PoolStatus.Backoff backoff) {
        return new NodePool.Failure(
                action,
                backoff.failures(),
                backoff.error(),
                Json.time(backoff.retryAt()),
                administrator ? backoff.output() : null);
    }

    private static PoolDecision decision(Pool pool, PoolStatus.Decision one) {
        return new PoolDecision(
                pool.name(),
                Json.time(one.at()),
                one.to() > one.from() ? "up" : "down",
                one.from(),
                one.to(),
                one.reason(),
                one.demandGpuMilli() / 1000.0);
    }

    AutoscalerStatus autoscaler(long now) {
        List<Pool> decided =
                views.pools().stream()
                        .filter(pool -> !pool.status().decisions().isEmpty())
                        .sorted(
                                Comparator.comparingLong((Pool pool) ->
                                                pool.status().decisions().getLast().at())
                                        .reversed())
                        .toList();
        if (decided.isEmpty()) {
            return new AutoscalerStatus(
                    V1,
                    "AutoscalerStatus",
                    null,
                    null,
                    "none",
                    views.pools().stream().mapToInt(pool -> pool.status().target()).sum(),
                    views.pools().isEmpty()
                            ? "the cluster has no pool"
                            : "no pool has changed its size yet",
                    0,
                    0,
                    List.of());
        }
        List<PoolDecision> all =
                decided.stream()
                        .map(pool -> decision(pool, pool.status().decisions().getLast()))
                        .toList();
        PoolDecision newest = all.getFirst();
        return new AutoscalerStatus(
                V1,
                "AutoscalerStatus",
                newest.pool(),
                newest.time(),
                newest.direction(),
                newest.targetNodes(),
                newest.reason(),
                newest.predictedDemand(),
                Math.max(0, decided.getFirst().cooldownUntil() - now) / 1000.0,
                all);
    }
}
