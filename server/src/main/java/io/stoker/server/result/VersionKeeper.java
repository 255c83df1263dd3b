package io.stoker.server.result;

import io.stoker.model.VersionName;
import io.stoker.model.capacity.Realm;
import io.stoker.model.feature.Capability;
import io.stoker.model.node.Decommission;
import io.stoker.model.node.NodeState;
import io.stoker.model.result.LeavingNodes;
import io.stoker.model.result.NamedResult;
import io.stoker.model.result.Place;
import io.stoker.model.result.Version;
import io.stoker.protocol.result.ResultException;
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
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives each version of a named result its copies: one in the `resultStore`, or else two on nodes
/// that stay. Removes those of deleted versions. Each version's work has a thread of its own.
final class VersionKeeper {
    static final int MAX_TARGETS = 8;
    private static final Logger LOG = LoggerFactory.getLogger(VersionKeeper.class);
    private static final int COPIES = 2;
    private static final int MAX_THREADS = 16;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Controller controller;
    private final Views views;
    private final ResultViews results;
    private final Set<VersionName> busy = ConcurrentHashMap.newKeySet();
    private final Map<VersionName, Pause> pauses = new ConcurrentHashMap<>();

    /// For each node, the copies that were found there since it came up. Its disk may be new.
    private final Map<Integer, Set<VersionName>> found = new ConcurrentHashMap<>();

    // The thread that looks owns these.
    private long lookedAt;
    private List<Place> lastTargets = List.of();

    private record Pause(long sinceNanos, long nanos) {}

    @FunctionalInterface
    private interface Work {
        void run(PartSources sources, VersionCopies copies) throws IOException;
    }

    VersionKeeper(Controller controller) {
        this.controller = controller;
        this.views = controller.views();
        this.results = new ResultViews(views);
    }

    /// A node has registered, or its state has changed.
    void recheck(int nodeId) {
        found.remove(nodeId);
    }

    /// One thread calls it.
    void look() {
        if (System.nanoTime() - lookedAt < LOOK_NANOS) {
            return;
        }
        lookedAt = System.nanoTime();
        List<NamedResult> all = views.resources(NamedResult.KIND, NamedResult.class);
        if (all.isEmpty()) {
            return;
        }
        Set<String> leaving =
                LeavingNodes.of(
                        views.pools(), views.resources(Decommission.KIND, Decommission.class));
        List<Place> targets = targets(leaving);
        if (!targets.equals(lastTargets)) {
            lastTargets = targets;
            pauses.clear();
        }
        for (NamedResult result : all) {
            for (Version version : result.versions().reversed()) {
                VersionName name = result.nameOf(version.number());
                if (busy.size() < MAX_THREADS && !busy.contains(name) && !isPaused(name)) {
                    next(name, version, targets, leaving)
                            .ifPresent(work -> start(name, version, work));
                }
            }
        }
    }

    private boolean isPaused(VersionName name) {
        return pauses.get(name) instanceof Pause pause
                && System.nanoTime() - pause.sinceNanos() < pause.nanos();
    }

    /// {@return the nodes that can take a copy}
    private List<Place> targets(Set<String> leaving) {
        return views.nodes().stream()
                .filter(node ->
                        node.spec().realm() == Realm.REAL
                                && !node.spec().labels().containsKey(Capability.RUNTIME))
                .filter(node ->
                        node.state() == NodeState.UP && !leaving.contains(node.spec().name()))
                .map(node -> new Place(node.id(), ""))
                .toList();
    }

    /// Nodes outside pools come first, because a pool's node would have to pass the copy on.
    private List<Place> ordered(List<Place> targets, VersionName name, Version version) {
        Set<String> pooled = new HashSet<>();
        views.pools().forEach(pool -> pooled.addAll(pool.spec().nodeNames()));
        return targets.stream()
                .filter(place -> !version.places().contains(place))
                .sorted(
                        Comparator.comparing((Place place) -> pooled.contains(results.name(place)))
                                // Spreads the versions over the nodes.
                                .thenComparingInt(place ->
                                        (place.nodeId() ^ name.text().hashCode()) & 0xffff))
                .toList();
    }

    private Optional<Work> next(
            VersionName name, Version version, List<Place> targets, Set<String> leaving) {
        if (version.state() == Version.State.SAVING) {
            return Optional.of((sources, copies) ->
                    new VersionSaver(sources, results, copies, version.from())
                            .save(ordered(targets, name, version)));
        }
        return version.places().stream()
                .flatMap(place -> atPlace(name, version, place).stream())
                .findFirst()
                .or(() ->
                        version.state() == Version.State.READY
                                ? balance(name, version, targets, leaving)
                                : Optional.empty());
    }

    private Optional<Work> atPlace(VersionName name, Version version, Place place) {
        if (!place.isStore() && views.knownNode(place.nodeId()).isEmpty()) {
            return Optional.of((_, copies) ->
                    copies.drop(place, "node %s was removed".formatted(results.name(place))));
        }
        if (!place.isStore() && !results.isUp(place.nodeId())) {
            return Optional.empty();
        }
        Set<VersionName> known =
                found.computeIfAbsent(place.nodeId(), _ -> ConcurrentHashMap.newKeySet());
        if (version.state() == Version.State.DELETED) {
            known.remove(name);
            return Optional.of((_, copies) -> copies.delete(place, "it was deleted"));
        }
        return place.isStore() || known.contains(name)
                ? Optional.empty()
                : Optional.of((_, copies) -> {
                    copies.probe(place);
                    known.add(name);
                });
    }

    /// A node that is only suspected still counts, so that a short silence copies nothing.
    private Optional<Work> balance(
            VersionName name, Version version, List<Place> targets, Set<String> leaving) {
        List<Place> staying =
                version.places().stream()
                        .filter(place ->
                                views.node(place.nodeId())
                                        .filter(node ->
                                                node.state() != NodeState.LOST
                                                        && !leaving.contains(node.spec().name()))
                                        .isPresent())
                        .toList();
        if (staying.size() > COPIES
                && staying.stream().allMatch(place -> results.isUp(place.nodeId()))) {
            return Optional.of(
                    (_, copies) -> copies.delete(staying.getLast(), "it has enough copies"));
        }
        if (version.places().contains(Place.STORE) || !version.isReadable(results::isUp)) {
            return Optional.empty();
        }
        boolean toNode = staying.size() < COPIES && !version.places().containsAll(targets);
        if (toNode || controller.resultStore().isPresent()) {
            return Optional.of((_, copies) ->
                    copy(copies, toNode ? ordered(targets, name, version) : List.of()));
        }
        String problem =
                staying.isEmpty()
                        ? "no other node is up; set resultStore, add a node, or run `stoker result delete`"
                        : "";
        return problem.equals(version.problem())
                ? Optional.empty()
                : Optional.of((_, copies) -> copies.report(problem, false));
    }

    private void copy(VersionCopies copies, List<Place> nodes) throws IOException {
        var failures = new ArrayList<ResultException>();
        for (Place target :
                Stream.concat(
                                controller.resultStore().map(_ -> Place.STORE).stream(),
                                nodes.stream().limit(MAX_TARGETS))
                        .toList()) {
            try {
                copies.copy(target);
                return;
            } catch (IOException failed) {
                ResultException why = copies.at(target, failed);
                boolean ofSource =
                        why.kind() == ResultException.Kind.DAMAGED
                                || why.kind() == ResultException.Kind.GONE;
                if (ofSource && copies.repair()) {
                    return;
                }
                failures.add(why);
            }
        }
        throw failures.getFirst();
    }

    private void start(VersionName name, Version version, Work work) {
        busy.add(name);
        Thread.startVirtualThread(() -> {
            try (var sources = new PartSources(controller)) {
                // The work that has just ended may have changed it since the look began.
                if (results.named(name.id())
                        .filter(now -> now.versions().contains(version))
                        .isPresent()) {
                    run(name, version, work, sources);
                }
            } catch (IOException | RuntimeException failed) {
                LOG.debug("result {}: its copies are not in order yet", name.text(), failed);
                long nanos =
                        pauses.get(name) instanceof Pause last
                                ? Math.min(2 * last.nanos(), MAX_PAUSE_NANOS)
                                : FIRST_PAUSE_NANOS;
                pauses.put(name, new Pause(System.nanoTime(), nanos));
            } finally {
                busy.remove(name);
            }
        });
    }

    private void run(VersionName name, Version version, Work work, PartSources sources)
            throws IOException {
        var copies = new VersionCopies(sources, results, name, version);
        try {
            work.run(sources, copies);
            pauses.remove(name);
        } catch (IOException failed) {
            ResultException why = ResultException.of(failed, ResultException.Kind.AWAY);
            boolean isFinal =
                    version.state() == Version.State.SAVING
                            && (why.kind() == ResultException.Kind.GONE
                                    || why.kind() == ResultException.Kind.DAMAGED);
            copies.report(String.valueOf(why.getMessage()), isFinal);
            if (!isFinal) {
                throw failed;
            }
        }
    }
}
