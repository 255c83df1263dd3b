package io.stoker.server.result;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.model.capacity.Realm;
import io.stoker.model.feature.Capability;
import io.stoker.model.image.NodeImage;
import io.stoker.model.node.Decommission;
import io.stoker.model.node.NodeState;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.LeavingNodes;
import io.stoker.model.result.NamedResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.protocol.files.ArchiveReader;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the results that only a leaving node has, to the `resultStore` or else to a node that
/// stays. The node leaves once the journal has the copies.
final class ResultMover {
    private static final Logger LOG = LoggerFactory.getLogger(ResultMover.class);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_MILLIS = 10_000;
    private static final int MAX_TARGETS = 8;

    private final Controller controller;
    private final Views views;
    private final ResultViews results;
    private final IntFunction<List<JobResult>> resultsOn;
    private final Set<Integer> moving = ConcurrentHashMap.newKeySet();

    /// For each node that cannot leave, why.
    private final Map<String, String> stuck = new ConcurrentHashMap<>();

    private long lookedAt;

    ResultMover(Controller controller, IntFunction<List<JobResult>> resultsOn) {
        this.controller = controller;
        this.views = controller.views();
        this.results = new ResultViews(views);
        this.resultsOn = resultsOn;
    }

    void register(PrometheusRegistry registry) {
        GaugeWithCallback.builder()
                .name("stoker_results_not_moved")
                .help("1 for each node that cannot leave, because it has the only copy of a result")
                .labelNames("node", "reason")
                .callback(gauge -> stuck.forEach((node, why) -> gauge.call(1, node, why)))
                .register(registry);
    }

    void forget() {
        stuck.clear();
    }

    private Set<String> leaving() {
        return LeavingNodes.of(
                views.pools(), views.resources(Decommission.KIND, Decommission.class));
    }

    private Set<String> losingDisks() {
        return LeavingNodes.losingDisks(
                views.pools(), views.resources(Decommission.KIND, Decommission.class));
    }

    /// One thread calls it.
    void look() {
        if (System.nanoTime() - lookedAt < LOOK_NANOS) {
            return;
        }
        lookedAt = System.nanoTime();
        Set<String> leaving = losingDisks();
        stuck.keySet()
                .removeIf(name -> !leaving.contains(name) || views.nodeByName(name).isEmpty());
        for (String name : leaving) {
            views.nodeByName(name)
                    .filter(node -> node.state() == NodeState.UP && moving.add(node.id()))
                    .ifPresent(node -> Thread.startVirtualThread(() -> empty(node)));
        }
    }

    private void empty(NodeImage node) {
        String name = node.spec().name();
        try (var copies = new PartCopies(controller)) {
            var problems = new ArrayList<String>();
            for (JobResult result : resultsOn.apply(node.id())) {
                try {
                    move(result, node, copies);
                } catch (IOException failed) {
                    problems.add(
                            "job %d: %s".formatted(result.jobId(), ArchiveReader.describe(failed)));
                }
            }
            problems.addAll(stuckVersions(node.id()));
            if (problems.isEmpty()) {
                stuck.remove(name);
                return;
            }
            if (!problems.getFirst().equals(stuck.put(name, problems.getFirst()))) {
                LOG.warn(
                        "node {} stays, because it has the only copy of a result: {}",
                        name,
                        problems.getFirst());
            }
            Thread.sleep(RETRY_MILLIS);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            moving.remove(node.id());
        }
    }

    /// [VersionKeeper] copies named results, and records why it cannot.
    private List<String> stuckVersions(int nodeId) {
        Set<String> leaving = leaving();
        IntPredicate stays =
                id -> results.isUp(id) && !leaving.contains(results.name(new Place(id, "")));
        return views.resources(NamedResult.KIND, NamedResult.class).stream()
                .flatMap(result ->
                        result.versions().stream()
                                .filter(one ->
                                        one.dependsOn(nodeId, stays) && !one.problem().isEmpty())
                                .map(one ->
                                        "%s: %s"
                                                .formatted(
                                                        result.nameOf(one.number()).text(),
                                                        one.problem())))
                .toList();
    }

    private void move(JobResult result, NodeImage node, PartCopies copies) throws IOException {
        Set<String> leaving = leaving();
        IntPredicate stays =
                id -> results.isUp(id) && !leaving.contains(results.name(new Place(id, "")));
        for (Part part : result.parts().distinct().toList()) {
            if (!leaving.contains(node.spec().name())
                    || !part.dependsOn(node.id(), stays)
                    || results.isInUse(result.jobId(), part)) {
                continue;
            }
            if (part.isSealed()) {
                copy(result, part, stays, copies);
            } else {
                // The next look copies it.
                copies.record(new ArrayList<>(copies.seal(result, part).stream().toList()));
            }
        }
    }

    private void copy(JobResult result, Part part, IntPredicate stays, PartCopies copies)
            throws IOException {
        Optional<IOException> failure = Optional.empty();
        for (Place target : targets(result, part, stays)) {
            try {
                copies.copy(result, part, target);
                return;
            } catch (IOException failed) {
                failure =
                        failure.or(() ->
                                Optional.of(
                                        new IOException(
                                                "%s: %s"
                                                        .formatted(
                                                                results.name(target),
                                                                ArchiveReader.describe(failed)),
                                                failed)));
            }
        }
        throw failure.orElse(
                new IOException(
                        "no other node is up; set resultStore, add a node, or run `stoker delete-outputs`"));
    }

    /// Nodes outside pools come first, because a pool's node would have to pass the copy on.
    private List<Place> targets(JobResult result, Part part, IntPredicate stays) {
        Set<String> pooled = new HashSet<>();
        views.pools().forEach(pool -> pooled.addAll(pool.spec().nodeNames()));
        Stream<Place> nodes =
                views.nodes().stream()
                        .filter(node ->
                                node.spec().realm() == Realm.REAL
                                        && !node.spec().labels().containsKey(Capability.RUNTIME))
                        .filter(node -> stays.test(node.id()))
                        .sorted(
                                Comparator.comparing((NodeImage node) ->
                                                pooled.contains(node.spec().name()))
                                        .thenComparing(NodeImage::drained)
                                        // Spreads the jobs over the nodes.
                                        .thenComparingLong(
                                                node -> (node.id() ^ result.jobId()) & 0xffff))
                        .map(node -> Place.of(node.id(), node.spec()))
                        // That place would stand for the folder that the job wrote into.
                        .filter(place -> !place.equals(part.id().origin()))
                        .limit(MAX_TARGETS);
        return Stream.concat(controller.resultStore().map(_ -> Place.STORE).stream(), nodes)
                .toList();
    }
}
