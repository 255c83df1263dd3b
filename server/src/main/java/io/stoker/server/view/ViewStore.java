package io.stoker.server.view;

import io.stoker.control.forecast.Calibration;
import io.stoker.control.forecast.StartEstimate;
import io.stoker.control.health.HealthStatus;
import io.stoker.control.scale.ScalingStatus;
import io.stoker.control.size.Recommendation;
import io.stoker.control.state.ClusterState;
import io.stoker.model.AccessImage;
import io.stoker.model.Event;
import io.stoker.model.FaultImage;
import io.stoker.model.FeatureLevel;
import io.stoker.model.GeneratorSpec;
import io.stoker.model.JobImage;
import io.stoker.model.NodeImage;
import io.stoker.model.PendingReason;
import io.stoker.model.PolicySpec;
import io.stoker.model.PowerBudget;
import io.stoker.model.PriceEvent;
import io.stoker.model.QueueSpec;
import io.stoker.model.Resource;
import io.stoker.model.Service;
import io.stoker.model.ServiceEvent;
import io.stoker.model.StateImage;
import io.stoker.model.Subject;
import io.stoker.model.SuspendedNode;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.server.history.HistoryReader;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The views of a live controller. Written by the brain's thread: an event marks what it touched,
/// and each turn of the brain ends with fresh images of that. Read by anybody.
public final class ViewStore implements Views {

    private final ConcurrentSkipListMap<String, QueueUse> uses = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<Long, JobImage> jobs = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<Integer, NodeImage> nodes = new ConcurrentSkipListMap<>();
    private volatile List<PowerBudget> powerBudgets = List.of();
    private final Map<String, Map<String, Resource>> resources = new ConcurrentHashMap<>();
    private final ConcurrentSkipListMap<String, QueueSpec> queues = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<Long, FaultImage> faults = new ConcurrentSkipListMap<>();
    private final ConcurrentHashMap<String, Long> externalIds = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, Integer> nodeNames = new ConcurrentHashMap<>();
    private final Map<Integer, NodeTelemetry> telemetry = new ConcurrentHashMap<>();
    private final Map<Integer, Long> heardAt = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<EventListener> listeners = new CopyOnWriteArrayList<>();
    private final WantedDrains drains = new WantedDrains();
    private final MovingJobs moving = new MovingJobs();
    private final EstimateBoard estimates = new EstimateBoard();
    private final EventRing ring = new EventRing(10_000);
    private final ProgressHistory progress = new ProgressHistory();
    private static final int FORMER_NODES_KEPT = 10_000;

    private final UseHistory use = new UseHistory();
    private final ConcurrentSkipListMap<Integer, String> formerNodes =
            new ConcurrentSkipListMap<>();
    private final CheckpointCopies copies = new CheckpointCopies();
    private final DecisionBook decisions = new DecisionBook();
    private volatile PolicySpec policy = PolicySpec.DEFAULT;
    private volatile AccessBook access = AccessBook.of(AccessImage.NONE);
    private volatile GeneratorSpec generator = GeneratorSpec.OFF;
    private volatile Optional<CycleReport> lastCycle = Optional.empty();
    private volatile long index;
    private volatile Map<String, ScalingStatus> scaling = Map.of();
    private volatile HealthStatus health = HealthStatus.OFF;
    private volatile int featureLevel = FeatureLevel.FIRST;
    private volatile boolean ready;
    private volatile NotifyRules notifyRules = NotifyRules.NONE;
    private volatile Optional<HistoryReader> history = Optional.empty();

    // Owned by the brain's thread.
    private long scalingAt;
    private final Set<Long> touchedJobs = new LinkedHashSet<>();
    private final Set<Integer> touchedNodes = new LinkedHashSet<>();
    private final Set<String> touchedQueues = new LinkedHashSet<>();

    /// Forgets everything and shows `state` instead.
    ///
    /// @param image that the state was restored from
    public void reset(ClusterState state, StateImage image) {
        jobs.clear();
        moving.clear();
        nodes.clear();
        queues.clear();
        uses.clear();
        powerBudgets = image.powerBudgets();
        resources.clear();
        image.allResources()
                .forEach(one -> ofKind(one.subject().kind()).put(one.subject().id(), one));
        faults.clear();
        decisions.clear();
        externalIds.clear();
        nodeNames.clear();
        image.jobs().forEach(job -> show(state.restoredImage(job)));
        image.nodes().forEach(this::show);
        image.queues().forEach(queue -> queues.put(queue.name(), queue));
        touchedQueues.addAll(queues.keySet());
        showUses(state);
        image.faults().forEach(fault -> faults.put(fault.id(), fault));
        access = AccessBook.of(image.access());
        policy = image.policy();
        generator = image.generator();
        index = image.appliedIndex();
        featureLevel = image.featureLevel();
    }

    private void show(JobImage job) {
        jobs.put(job.id(), job);
        moving.show(job);
        job.spec().externalId().ifPresent(id -> externalIds.put(id, job.id()));
    }

    private void show(NodeImage node) {
        nodes.put(node.id(), node);
        nodeNames.put(node.spec().name(), node.id());
    }

    /// Takes one event. The images that it touches follow with the next [#flush].
    public void publish(long atIndex, long at, Event event, ClusterState state) {
        if (event instanceof ServiceEvent.LoadRecorded) {
            return;
        }
        touch(event, state);
        Recorded recorded = ring.add(atIndex, at, event);
        use.observe(at, event, this);
        for (EventListener listener : listeners) {
            listener.onEvent(recorded);
        }
        if (event instanceof Event.GangPlaced placed) {
            estimates.placed(placed.jobId(), at);
        }
    }

    private void touch(Event event, ClusterState state) {
        switch (event) {
            case Event.JobEvent e -> touchJob(e, state);
            case Event.NodeEvent e -> {
                touchedNodes.add(e.nodeId());
                if (e instanceof Event.NodeRemoved || e instanceof Event.NodeUndrained) {
                    drains.forget(e.nodeId());
                }
                if (e instanceof Event.NodeRemoved) {
                    telemetry.remove(e.nodeId());
                    heardAt.remove(e.nodeId());
                    node(e.nodeId())
                            .ifPresent(node -> formerNodes.put(node.id(), node.spec().name()));
                    formerNodes.headMap(e.nodeId() - FORMER_NODES_KEPT).clear();
                }
            }
            case Event.FaultEvent e -> {
                state.fault(e.faultId())
                        .ifPresent(fault -> {
                            faults.put(fault.id(), fault);
                            touchedNodes.add(fault.nodeId());
                        });
                if (e instanceof Event.FaultOpened) {
                    faults.keySet().removeIf(id -> state.fault(id).isEmpty());
                }
            }
            case Event.QueueEvent e -> {
                touchedQueues.add(e.name());
                queues.compute(e.name(), (name, _) -> state.queues().get(name));
            }
            case PriceEvent e -> {
                touchedQueues.addAll(queues.keySet());
                touchResource(e.subject(), state);
            }
            case Event.PowerEvent _ -> powerBudgets = List.copyOf(state.powerBudgets().values());
            case Event.AccessEvent _ -> access = AccessBook.of(state.access());
            case Event.ClusterEvent _ -> {
                policy = state.policy();
                generator = state.generator();
                featureLevel = state.featureLevel();
                touchedQueues.addAll(queues.keySet());
            }
            case Event.KeyEvent _ -> {}
            default -> touchResource(event.subject(), state);
        }
    }

    private void touchResource(Subject subject, ClusterState state) {
        ofKind(subject.kind())
                .compute(subject.id(), (_, _) -> state.resource(subject).orElse(null));
    }

    private void touchJob(Event.JobEvent event, ClusterState state) {
        touchedJobs.add(event.jobId());
        switch (event) {
            case Event.GangPlaced e -> {
                state.queueOf(e.jobId()).ifPresent(touchedQueues::add);
                e.workers().forEach(worker -> touchedNodes.add(worker.nodeId()));
            }
            case Event.GangGrown e -> {
                state.queueOf(e.jobId()).ifPresent(touchedQueues::add);
                e.joining().forEach(worker -> touchedNodes.add(worker.nodeId()));
            }
            case Event.CheckpointReported _, Event.JobFinished _ ->
                    state.queueOf(event.jobId()).ifPresent(touchedQueues::add);
            case Event.AllocationReleased e -> {
                state.queueOf(e.jobId()).ifPresent(touchedQueues::add);
                touchedNodes.add(state.nodeOf(e.jobId(), e.epoch(), e.rank()));
            }
            default -> {}
        }
    }

    private Map<String, Resource> ofKind(String kind) {
        return resources.computeIfAbsent(kind, _ -> new ConcurrentSkipListMap<>());
    }

    private void showUses(ClusterState state) {
        for (String name : touchedQueues) {
            if (queues.containsKey(name)) {
                uses.put(name, state.scheduling().use(name));
            } else {
                uses.remove(name);
            }
        }
        touchedQueues.clear();
    }

    /// Shows what the last scheduling cycle found out.
    public void explain(CycleReport report) {
        lastCycle = Optional.of(report);
        decisions.explain(report);
    }

    /// Shows the autoscaler's status, at most twice a second.
    public void scaling(long now, Supplier<Map<String, ScalingStatus>> statuses) {
        if (now - scalingAt >= 500) {
            scalingAt = now;
            scaling = statuses.get();
        }
    }

    @Override
    public Optional<ScalingStatus> scaling(Service service) {
        return Optional.ofNullable(scaling.get(service.name()));
    }

    public void health(HealthStatus status) {
        health = status;
    }

    @Override
    public HealthStatus health() {
        return health;
    }

    /// {@return where plans are recorded; for the brain's thread}
    public DecisionBook decisions() {
        return decisions;
    }

    @Override
    public Optional<PlanRecord> plan(long atIndex) {
        return decisions.plan(atIndex);
    }

    @Override
    public Iterable<PlanRecord> plans() {
        return decisions.newestFirst();
    }

    @Override
    public Optional<DecisionId> decision(long jobId) {
        return decisions.newestOf(jobId);
    }

    @Override
    public Optional<DecisionId> decision(Recorded event) {
        return decisions
                .plan(event.index())
                .map(plan -> new DecisionId(plan.index(), plan.placeOf(event.event())))
                .filter(id -> id.place() != 0);
    }

    /// Forgets what only a leader is told: it would grow old here.
    public void rest() {
        drains.clear();
        telemetry.clear();
        heardAt.clear();
        lastCycle = Optional.empty();
    }

    /// Ends one turn of the brain.
    public void flush(ClusterState state, boolean leads) {
        Set<Long> touchedArrays = new LinkedHashSet<>();
        for (long id : touchedJobs) {
            Optional<JobImage> image = state.jobImage(id);
            if (image.isPresent()) {
                show(image.get());
                image.get().spec().task().ifPresent(task -> touchedArrays.add(task.arrayId()));
            } else {
                JobImage gone = jobs.remove(id);
                if (gone != null) {
                    gone.spec().externalId().ifPresent(externalIds::remove);
                }
            }
        }
        touchedJobs.clear();
        touchedArrays.forEach(id -> state.jobImage(id).ifPresent(this::show));
        for (int id : touchedNodes) {
            ofKind(SuspendedNode.KIND)
                    .compute(Integer.toString(id), (_, _) -> state.suspended().get(id));
            Optional<NodeImage> image = state.nodeImage(id);
            if (image.isPresent()) {
                show(image.get());
            } else {
                NodeImage gone = nodes.remove(id);
                if (gone != null) {
                    nodeNames.remove(gone.spec().name());
                }
            }
        }
        touchedNodes.clear();
        showUses(state);
        index = state.appliedIndex();
        ready = leads;
    }

    /// Takes new estimates of when waiting jobs start.
    public void estimated(Map<Long, StartEstimate> byJob) {
        estimates.show(byJob, this::waits);
    }

    @Override
    public Optional<StartEstimate> estimate(long jobId) {
        return estimates.newest(jobId).filter(_ -> waits(jobId));
    }

    @Override
    public Optional<StartEstimate> firstEstimate(long jobId) {
        return estimates.first(jobId);
    }

    @Override
    public Calibration calibration() {
        return estimates.calibration();
    }

    /// Takes a node's newest telemetry.
    public void telemetry(int nodeId, List<GpuReading> readings) {
        telemetry.computeIfAbsent(nodeId, _ -> new NodeTelemetry()).set(readings);
    }

    @Override
    public CheckpointCopies copies() {
        return copies;
    }

    /// Takes what a worker said about its progress.
    public void progress(long at, JobProgress.Words words) {
        progress.hear(at, words);
    }

    @Override
    public SortedMap<Integer, JobProgress.Worker> progress(long jobId) {
        return progress.workers(jobId);
    }

    @Override
    public Optional<JobProgress> progressOverTime(long jobId) {
        return progress.of(jobId);
    }

    /// Takes what a worker uses now.
    public void use(WorkerUse.Look look) {
        use.hear(look, UseHistory.owners(this, look.jobId()));
    }

    @Override
    public Recommendation recommendation(Subject owner) {
        return use.recommendation(owner);
    }

    @Override
    public Optional<String> formerNodeName(int nodeId) {
        return Optional.ofNullable(formerNodes.get(nodeId))
                .or(() -> knownNode(nodeId).map(node -> node.spec().name()))
                .or(() -> history.flatMap(one -> one.removedNode(nodeId)));
    }

    public void notifyRules(NotifyRules rules) {
        notifyRules = rules;
    }

    @Override
    public NotifyRules notifyRules() {
        return notifyRules;
    }

    public void history(HistoryReader reader) {
        history = Optional.of(reader);
    }

    @Override
    public Optional<HistoryReader> history() {
        return history;
    }

    @Override
    public List<WorkerUse> use(long jobId) {
        return use.of(jobId);
    }

    public WantedDrains drains() {
        return drains;
    }

    @Override
    public List<String> wantedDrains(int nodeId) {
        return drains.of(nodeId);
    }

    /// Notes that a node spoke.
    public void heard(int nodeId, long at) {
        heardAt.put(nodeId, at);
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public boolean ready() {
        return ready;
    }

    @Override
    public Optional<JobImage> job(long id) {
        JobImage own = jobs.get(id);
        return own != null ? Optional.of(own) : WaitingTask.of(this::arrayOf, id);
    }

    /// {@return the array whose numbers may include this one}
    private Optional<JobImage> arrayOf(long id) {
        return Optional.ofNullable(jobs.floorEntry(id))
                .map(Map.Entry::getValue)
                .flatMap(found ->
                        found.spec()
                                .task()
                                .map(task -> Optional.ofNullable(jobs.get(task.arrayId())))
                                .orElse(Optional.of(found)));
    }

    @Override
    public Optional<JobImage> jobByExternalId(String externalId) {
        Long id = externalIds.get(externalId);
        return id == null ? Optional.empty() : job(id);
    }

    @Override
    public Collection<JobImage> jobs() {
        return jobs.values();
    }

    @Override
    public Stream<JobImage> jobsAfter(long id, boolean descending) {
        return (descending ? jobs.descendingMap() : jobs).tailMap(id, false).values().stream();
    }

    @Override
    public Optional<NodeImage> node(int id) {
        return Optional.ofNullable(nodes.get(id));
    }

    @Override
    public Optional<NodeImage> nodeByName(String name) {
        Integer id = nodeNames.get(name);
        return id == null ? Optional.empty() : node(id);
    }

    @Override
    public Collection<NodeImage> nodes() {
        return nodes.values();
    }

    @Override
    public AccessBook access() {
        return access;
    }

    @Override
    public Collection<PowerBudget> powerBudgets() {
        return powerBudgets;
    }

    @Override
    public <T extends Resource> List<T> resources(String kind, Class<T> type) {
        return ofKind(kind).values().stream().map(type::cast).toList();
    }

    @Override
    public Collection<QueueSpec> queues() {
        return queues.values();
    }

    @Override
    public Optional<QueueUse> queueUse(String queue) {
        return Optional.ofNullable(uses.get(queue));
    }

    @Override
    public Collection<FaultImage> faults() {
        return faults.values();
    }

    @Override
    public PolicySpec policy() {
        return policy;
    }

    @Override
    public GeneratorSpec generator() {
        return generator;
    }

    @Override
    public PendingReason reason(JobImage job) {
        return new WaitReasons(this, moving, queues).reason(job);
    }

    @Override
    public Optional<CycleReport> lastCycle() {
        return lastCycle;
    }

    @Override
    public List<Recorded> eventsAfter(long afterSequence, int most) {
        return ring.after(afterSequence, most);
    }

    @Override
    public List<GpuReading> telemetry(int nodeId) {
        NodeTelemetry node = telemetry.get(nodeId);
        return node == null ? List.of() : node.get();
    }

    @Override
    public long lastHeardAt(int nodeId) {
        return heardAt.getOrDefault(nodeId, 0L);
    }

    @Override
    public AutoCloseable subscribe(EventListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }
}
