package io.stoker.server.view;

import io.stoker.control.Effect;
import io.stoker.control.forecast.Calibration;
import io.stoker.control.forecast.StartEstimate;
import io.stoker.control.health.HealthStatus;
import io.stoker.control.scale.ScalingStatus;
import io.stoker.control.size.Recommendation;
import io.stoker.control.state.ClusterState;
import io.stoker.model.access.User;
import io.stoker.model.access.UserSecret;
import io.stoker.model.edge.RetryLock;
import io.stoker.model.event.Event;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.DeferredDrain;
import io.stoker.model.health.Finding;
import io.stoker.model.health.NodeCheck;
import io.stoker.model.health.WorkerWait;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.measure.WorkerTotal;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.service.Service;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.scheduler.running.UserAccounts;
import io.stoker.scheduler.running.UserUse;
import io.stoker.server.history.HistoryReader;
import io.stoker.server.view.Views.GpuReading;
import io.stoker.server.view.Views.Recorded;
import io.stoker.server.wait.ChangedJobs;
import io.stoker.server.wait.Waiters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The views of a live controller: [StateImages], events, and what nodes and loops report beside
/// the journal. Read by any thread.
public final class ViewStore implements Views {

    private final Map<Integer, NodeTelemetry> telemetry = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<EventListener> listeners = new CopyOnWriteArrayList<>();
    private final Map<Integer, List<WorkerTotal>> totals = new ConcurrentHashMap<>();
    private final WantedDrains drains = new WantedDrains();
    private final WorkerWaits waits = new WorkerWaits();
    private final Waiters waiters = new Waiters(this::job);
    private final EstimateBoard estimates = new EstimateBoard();
    private final AtomicBoolean estimatesWanted = new AtomicBoolean();
    private final EventRing ring = new EventRing(10_000, HeapUse.limit(32 << 20));
    private final ProgressHistory progress = new ProgressHistory();
    private static final int FORMER_NODES_KEPT = 10_000;

    private final UseHistory use = new UseHistory();
    private final ConcurrentSkipListMap<Integer, String> formerNodes =
            new ConcurrentSkipListMap<>();
    private final CheckpointCopies copies = new CheckpointCopies();
    private final DecisionBook decisions = new DecisionBook();
    private volatile LongConsumer resultListener = _ -> {};
    private volatile Optional<CycleReport> lastCycle = Optional.empty();
    private volatile Map<String, ScalingStatus> scaling = Map.of();
    private volatile HealthStatus health = HealthStatus.OFF;
    private volatile boolean ready;
    private volatile StateImages shown;
    private final RetryLock flushing = new RetryLock();

    private volatile Optional<HistoryReader> history = Optional.empty();

    // Owned by the brain's thread.
    private long scalingAt;
    private final List<Effect.Publish> events = new ArrayList<>();

    public ViewStore(ClusterState state) {
        shown = new StateImages(state, state.image(), id -> resultListener.accept(id));
    }

    /// Forgets everything and shows `state` instead.
    ///
    /// @param image that the state was restored from
    public void reset(ClusterState state, StateImage image) {
        decisions.clear();
        shown = new StateImages(state, image, id -> resultListener.accept(id));
        waiters.wakeAll();
    }

    /// Takes one event. It is shown with the next [#flush], as is what it changed.
    public void publish(long atIndex, long at, Event event, ClusterState state) {
        if (!shown.take(event, state)) {
            return;
        }
        events.add(new Effect.Publish(atIndex, at, event));
        // These read the job or node as it was before the event.
        use.observe(at, event, this);
        if (event instanceof Event.NodeUndrained e) {
            drains.forget(e.nodeId());
        } else if (event instanceof Event.NodeRemoved e) {
            forgetNode(e.nodeId());
            totals.remove(e.nodeId());
        } else if (event instanceof Event.GangShrunk e) {
            Ranks ranks = Ranks.of(this, e.jobId(), e.epoch());
            e.leaving().forEach(member -> progress.forget(e.jobId(), ranks.rank(member)));
        }
    }

    /// Sets who hears, on the brain's thread, of each job whose result the views may show changed.
    public void watchResults(LongConsumer listener) {
        resultListener = listener;
    }

    private void forgetNode(int id) {
        drains.forget(id);
        waits.forget(id);
        telemetry.remove(id);
        node(id).ifPresent(node -> formerNodes.put(id, node.spec().name()));
        formerNodes.headMap(id - FORMER_NODES_KEPT).clear();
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
        ready = false;
        drains.clear();
        waits.clear();
        telemetry.clear();
        lastCycle = Optional.empty();
        waiters.wakeAll();
    }

    /// Ends one turn of the brain: shows the state, then its events, and tells the listeners.
    public void flush(ClusterState state, boolean leads) {
        flushing.lock();
        try {
            shown.update(state);
            events.forEach(this::announce);
            events.clear();
            ready = leads;
        } finally {
            flushing.unlock();
        }
    }

    /// {@return whether another [#flush] is needed although nothing happens}
    public boolean hasMoreToShow() {
        return shown.hasMoreToShow();
    }

    private void announce(Effect.Publish published) {
        Recorded recorded = ring.add(published.index(), published.at(), published.event());
        for (EventListener listener : listeners) {
            listener.onEvent(recorded);
        }
        if (published.event() instanceof Event.JobEvent event) {
            waiters.wake(Waiters.Change.JOB, event.jobId());
        }
        if (published.event() instanceof Event.GangPlaced placed) {
            estimates.placed(placed.jobId(), published.at());
        }
    }

    @Override
    public Waiters waiters() {
        return waiters;
    }

    @Override
    public void awaitListeners() {
        flushing.lock();
        flushing.unlock();
    }

    /// Takes new estimates of when waiting jobs start.
    public void estimated(Map<Long, StartEstimate> byJob) {
        estimates.show(byJob, this::waits);
    }

    @Override
    public void wantEstimates() {
        estimatesWanted.set(true);
    }

    /// {@return whether somebody has wanted estimates since the last call}
    public boolean takeEstimatesWanted() {
        return estimatesWanted.getAndSet(false);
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

    @Override
    public StartEstimate calibrated(StartEstimate raw) {
        return estimates.calibrated(raw);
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
        Ranks ranks = Ranks.of(this, words.jobId(), words.epoch());
        if (!ranks.removed(words.rank())) {
            progress.hear(
                    at,
                    JobProgressWordsBuilder.builder(words).rank(ranks.rank(words.rank())).build());
        }
    }

    @Override
    public SortedMap<Integer, JobProgress.Worker> progress(long jobId) {
        return progress.workers(jobId);
    }

    @Override
    public Optional<JobProgress> progressOverTime(long jobId) {
        return progress.of(jobId);
    }

    @Override
    public List<UseCurve.Point> useOverTime(long jobId) {
        return use.curve(jobId);
    }

    @Override
    public List<JobCurves> curves() {
        return JobCurves.of(this, progress, use);
    }

    @Override
    public void restore(List<JobCurves> curves) {
        curves.forEach(one -> one.restore(this, progress, use));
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
        List<String> reasons = new ArrayList<>(drains.of(nodeId));
        if (shown.ofKind(DeferredDrain.KIND).get(Integer.toString(nodeId))
                instanceof DeferredDrain one) {
            reasons.add(Finding.line(one.reason(), NodeCheck.MAX_PROBLEM_CHARS));
        }
        return reasons;
    }

    /// Notes that a node spoke.
    public void heard(int nodeId, long at) {
        telemetry.computeIfAbsent(nodeId, _ -> new NodeTelemetry()).heardAt = at;
    }

    @Override
    public long index() {
        return shown.index;
    }

    @Override
    public boolean ready() {
        return ready;
    }

    @Override
    public Optional<JobImage> job(long id) {
        JobImage own = shown.jobs.get(id);
        return own != null ? Optional.of(own) : WaitingTask.of(this::arrayOf, id);
    }

    /// {@return the array whose numbers may include this one}
    private Optional<JobImage> arrayOf(long id) {
        return Optional.ofNullable(shown.jobs.floorEntry(id))
                .map(Map.Entry::getValue)
                .flatMap(found ->
                        found.spec()
                                .task()
                                .map(task -> Optional.ofNullable(shown.jobs.get(task.arrayId())))
                                .orElse(Optional.of(found)));
    }

    @Override
    public Optional<JobImage> jobByExternalId(String externalId) {
        Long id = shown.externalIds.get(externalId);
        return id == null ? Optional.empty() : job(id);
    }

    @Override
    public Collection<JobImage> jobs() {
        return shown.jobs.values();
    }

    @Override
    public Optional<ChangedJobs> changedJobs() {
        return Optional.of(shown.changes);
    }

    @Override
    public Stream<JobImage> jobsAfter(long id, boolean descending) {
        return (descending ? shown.jobs.descendingMap() : shown.jobs)
                .tailMap(id, false).values().stream();
    }

    @Override
    public Optional<NodeImage> node(int id) {
        return Optional.ofNullable(shown.nodes.get(id));
    }

    @Override
    public Optional<NodeImage> nodeByName(String name) {
        Integer id = shown.nodeNames.get(name);
        return id == null ? Optional.empty() : node(id);
    }

    @Override
    public Collection<NodeImage> nodes() {
        return shown.nodes.values();
    }

    @Override
    public AccessBook access() {
        return shown.access;
    }

    @Override
    public Collection<PowerBudget> powerBudgets() {
        return shown.powerBudgets;
    }

    @Override
    public <T extends Resource> List<T> resources(String kind, Class<T> type) {
        return shown.ofKind(kind).values().stream().map(type::cast).toList();
    }

    @Override
    public <T extends Resource> Optional<T> resource(String kind, Object id, Class<T> type) {
        return Optional.ofNullable(type.cast(shown.ofKind(kind).get(id.toString())));
    }

    public Optional<UserSecret> secret(String owner, String name) {
        return Optional.ofNullable(
                (UserSecret) shown.ofKind(UserSecret.KIND).get(UserSecret.id(owner, name)));
    }

    @Override
    public User user(String name) {
        return shown.ofKind(User.KIND).get(name) instanceof User user ? user : User.named(name);
    }

    @Override
    public Optional<QueueSpec> sourceOf(InheritedSetting setting, String queue) {
        return has(ClusterFeature.NESTED_LIMITS)
                ? setting.binding(queue, shown.queues::get)
                : setting.source(queue, shown.queues::get);
    }

    @Override
    public QueueAdmission admission(String queue) {
        return QueueAdmission.of(queue, shown.queues::get, featureLevel());
    }

    @Override
    public Collection<QueueSpec> queues() {
        return shown.queues.values();
    }

    @Override
    public Map<UserAccounts.Key, UserUse> userUses() {
        return Collections.unmodifiableMap(shown.userUses);
    }

    @Override
    public Optional<QueueUse> queueUse(String queue) {
        return Optional.ofNullable(shown.uses.get(queue));
    }

    @Override
    public Collection<FaultImage> faults() {
        return shown.faults.values();
    }

    @Override
    public PolicySpec policy() {
        return shown.policy;
    }

    @Override
    public GeneratorSpec generator() {
        return shown.generator;
    }

    @Override
    public PendingReason reason(JobImage job) {
        return new WaitReasons(this, shown.moving, shown.queues).reason(job);
    }

    @Override
    public Optional<CycleReport> lastCycle() {
        return lastCycle;
    }

    @Override
    public List<Recorded> eventsAfter(long afterSequence, int most) {
        awaitListeners();
        return ring.after(afterSequence, most);
    }

    @Override
    public List<GpuReading> telemetry(int nodeId) {
        NodeTelemetry node = telemetry.get(nodeId);
        return node == null ? List.of() : node.get();
    }

    @Override
    public long lastHeardAt(int nodeId) {
        return telemetry.get(nodeId) instanceof NodeTelemetry known ? known.heardAt : 0;
    }

    @Override
    public AutoCloseable subscribe(EventListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public int featureLevel() {
        return shown.featureLevel;
    }

    public void disk(
            int nodeId, long freeBytes, long totalBytes, Map<String, Long> deletedEarlyAt) {
        telemetry
                .computeIfAbsent(nodeId, _ -> new NodeTelemetry())
                .disk(freeBytes, totalBytes, deletedEarlyAt);
    }

    @Override
    public Optional<Disk> disk(int nodeId) {
        return Optional.ofNullable(telemetry.get(nodeId)).flatMap(NodeTelemetry::disk);
    }

    public void stall(int nodeId, Stall stall) {
        telemetry.computeIfAbsent(nodeId, _ -> new NodeTelemetry()).stall = stall;
    }

    @Override
    public Stall stall(int nodeId) {
        return telemetry.get(nodeId) instanceof NodeTelemetry known ? known.stall : Stall.NONE;
    }

    public WorkerWaits waits() {
        return waits;
    }

    @Override
    public List<WorkerWait> workerWaits(int nodeId) {
        if (waits.of(nodeId).isEmpty()) {
            return List.of();
        }
        // A report can be older than its worker's end, as on a former leader.
        return waits.of(nodeId).stream()
                .filter(one ->
                        job(one.worker().jobId())
                                .filter(job -> WorkerWaits.holds(job, one.worker(), nodeId))
                                .isPresent())
                .toList();
    }

    @Override
    public List<WorkerTotal> totals(int nodeId) {
        return totals.getOrDefault(nodeId, List.of());
    }

    public void totals(int nodeId, List<WorkerTotal> reported) {
        totals.put(nodeId, reported);
    }
}
