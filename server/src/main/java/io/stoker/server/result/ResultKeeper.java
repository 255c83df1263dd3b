package io.stoker.server.result;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.edge.Periodic;
import io.stoker.model.event.Event;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.RunResult;
import io.stoker.protocol.result.ResultException;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has the parts of ended runs sealed, and strikes the places that are gone. Each node's work has a
/// thread of its own, so a slow node delays no other. All that it remembers follows from the views.
public final class ResultKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ResultKeeper.class);
    private static final long LOOK_MILLIS = 200;

    /// What has failed is tried again after this time.
    private static final long RESCAN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int SEALS_PER_COMMAND = 256;
    private static final long RECORD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Controller controller;
    private final Views views;
    private final ResultViews results;
    private final ResultMover mover;
    private final VersionKeeper versions;
    private final AutoCloseable subscription;
    private final ScheduledExecutorService timer =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("stoker-results").factory());

    private final Set<Long> changed = ConcurrentHashMap.newKeySet();
    private final Set<Long> failed = ConcurrentHashMap.newKeySet();
    private final Set<Integer> changedNodes = ConcurrentHashMap.newKeySet();

    /// For each node, the jobs that may have a part there.
    private final Map<Integer, Set<Long>> byNode = new ConcurrentHashMap<>();

    /// For each node that has a thread, the jobs that it has yet to look at.
    private final Map<Integer, Set<Long>> queues = new HashMap<>();

    // The timer's thread owns these.
    private boolean leads;
    private long rescannedAt;

    public ResultKeeper(Controller controller) {
        this.controller = controller;
        this.views = controller.views();
        this.results = new ResultViews(views);
        this.mover = new ResultMover(controller, this::resultsOn);
        this.versions = new VersionKeeper(controller);
        this.subscription = views.subscribe(recorded -> hear(recorded.event()));
        Periodic.schedule(timer, this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    public void register(PrometheusRegistry registry) {
        mover.register(registry);
    }

    /// The views show a job's result anew.
    public void changed(long jobId) {
        changed.add(jobId);
    }

    private void hear(Event event) {
        if (event instanceof Event.NodeJoined
                || event instanceof Event.NodeReturned
                || event instanceof Event.NodeCleared) {
            versions.recheck(((Event.NodeEvent) event).nodeId());
        }
        if (event instanceof Event.NodeEvent e && byNode.containsKey(e.nodeId())) {
            changedNodes.add(e.nodeId());
        }
    }

    private void look() {
        if (!views.ready()) {
            leads = false;
            changed.clear();
            mover.forget();
            return;
        }
        if (!leads) {
            leads = true;
            byNode.clear();
            views.resources(JobResult.KIND, JobResult.class)
                    .forEach(one -> changed.add(one.jobId()));
        }
        if (System.nanoTime() - rescannedAt > RESCAN_NANOS) {
            rescannedAt = System.nanoTime();
            changed.addAll(take(failed));
        }
        take(changedNodes).forEach(node -> changed.addAll(byNode.getOrDefault(node, Set.of())));
        take(changed).stream().sorted().forEach(id -> results.record(id).ifPresent(this::assign));
        mover.look();
        versions.look();
    }

    private static <T> List<T> take(Set<T> set) {
        List<T> all = List.copyOf(set);
        all.forEach(set::remove);
        return all;
    }

    private void assign(JobResult result) {
        result.parts()
                .forEach(part -> {
                    for (Place place : part.places()) {
                        byNode.computeIfAbsent(place.nodeId(), _ -> ConcurrentHashMap.newKeySet())
                                .add(result.jobId());
                        if (isToSeal(result, part) || whyDropped(part, place).isPresent()) {
                            enqueue(place.nodeId(), result.jobId());
                        }
                    }
                });
    }

    /// A run that goes on may use the folder again.
    private boolean isToSeal(JobResult result, Part part) {
        return !part.isSealed()
                && !part.superseded()
                && !part.places().isEmpty()
                && !results.isInUse(result.jobId(), part)
                && result.runs().stream()
                        .anyMatch(run ->
                                run.outcome() != RunResult.Outcome.OPEN
                                        && run.parts().contains(part));
    }

    /// The disk of a suspended node may be new when it returns, so no other node may rely on it.
    private Optional<String> whyDropped(Part part, Place place) {
        if (!place.isNodeDisk() || views.node(place.nodeId()).isPresent()) {
            return Optional.empty();
        }
        if (views.knownNode(place.nodeId()).isEmpty()) {
            return Optional.of("node %s was removed".formatted(results.name(place)));
        }
        return Optional.of("its node was suspended").filter(_ -> part.isReadable(results::isUp));
    }

    private List<JobResult> resultsOn(int nodeId) {
        var found = new ArrayList<JobResult>();
        byNode.getOrDefault(nodeId, new HashSet<>())
                .removeIf(id -> {
                    Optional<JobResult> result =
                            results.record(id)
                                    .filter(one ->
                                            one.parts()
                                                    .flatMap(part -> part.places().stream())
                                                    .anyMatch(place -> place.nodeId() == nodeId));
                    result.ifPresent(found::add);
                    return result.isEmpty();
                });
        return found;
    }

    private synchronized void enqueue(int nodeId, long jobId) {
        if (queues.putIfAbsent(nodeId, new TreeSet<>(List.of(jobId)))
                instanceof Set<Long> waiting) {
            waiting.add(jobId);
        } else {
            Thread.startVirtualThread(() -> work(nodeId));
        }
    }

    private synchronized List<Long> next(int nodeId) {
        Set<Long> waiting = queues.getOrDefault(nodeId, Set.of());
        List<Long> some = waiting.stream().limit(SEALS_PER_COMMAND).toList();
        some.forEach(waiting::remove);
        if (some.isEmpty()) {
            queues.remove(nodeId);
        }
        return some;
    }

    private void work(int nodeId) {
        try (var copies = new PartCopies(controller)) {
            for (List<Long> jobs = next(nodeId); !jobs.isEmpty(); jobs = next(nodeId)) {
                var sealed = new ArrayList<ResultCommand.Sealed>();
                long recordedAt = System.nanoTime();
                for (long id : jobs) {
                    try {
                        work(nodeId, id, copies, sealed);
                        if (id == jobs.getLast() || System.nanoTime() - recordedAt > RECORD_NANOS) {
                            recordedAt = System.nanoTime();
                            copies.record(sealed);
                        }
                    } catch (IOException | RuntimeException failure) {
                        LOG.debug("job {}: its result is not sealed yet", id, failure);
                        sealed.forEach(one -> failed.add(one.jobId()));
                        failed.add(id);
                    }
                }
            }
        }
    }

    private void work(int nodeId, long jobId, PartCopies copies, List<ResultCommand.Sealed> sealed)
            throws IOException {
        if (!(results.record(jobId).orElse(null) instanceof JobResult result) || !views.ready()) {
            return;
        }
        for (Part part : result.parts().distinct().toList()) {
            for (Place place :
                    part.places().stream().filter(one -> one.nodeId() == nodeId).toList()) {
                Optional<String> dropped = whyDropped(part, place);
                if (dropped.isPresent()) {
                    copies.drop(result, part, place, dropped.get());
                } else if (isToSeal(result, part)) {
                    seal(result, part, copies).ifPresent(sealed::add);
                }
            }
        }
    }

    private static Optional<ResultCommand.Sealed> seal(
            JobResult result, Part part, PartCopies copies) throws IOException {
        try {
            return copies.seal(result, part);
        } catch (ResultException refused) {
            if (refused.kind() != ResultException.Kind.REFUSED) {
                throw refused;
            }
            LOG.warn(
                    "job {}: its result cannot be sealed: {}",
                    result.jobId(),
                    refused.getMessage());
            return Optional.empty();
        }
    }

    /// A node has listed the jobs and arrays of which it has outputs; the clean-up may have deleted
    /// others.
    public void listed(int nodeId, Collection<Long> folders) {
        if (!byNode.containsKey(nodeId)) {
            return;
        }
        Thread.startVirtualThread(() -> {
            Set<Long> present = new HashSet<>(folders);
            var place = new Place(nodeId, "");
            try (var copies = new PartCopies(controller)) {
                for (JobResult result : resultsOn(nodeId)) {
                    if (!present.contains(result.jobId()) && !present.contains(result.arrayId())) {
                        result.parts()
                                .filter(part -> part.places().contains(place))
                                .forEach(part -> probe(result, part, place, copies));
                    }
                }
            }
        });
    }

    private static void probe(JobResult result, Part part, Place place, PartCopies copies) {
        try {
            copies.probe(result, part, place);
        } catch (IOException goneOrAway) {
            LOG.debug("job {}: a node lacks its result", result.jobId(), goneOrAway);
        }
    }

    @Override
    public void close() {
        try {
            subscription.close();
        } catch (Exception never) {
            throw new IllegalStateException("ending a subscription cannot fail", never);
        }
        timer.shutdownNow();
    }
}
