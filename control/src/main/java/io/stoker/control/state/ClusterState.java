package io.stoker.control.state;

import io.stoker.control.account.Accountant;
import io.stoker.control.bounds.SharedParts;
import io.stoker.control.digest.StateDigest;
import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessToken;
import io.stoker.model.access.SigningKey;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.cost.Prices;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.DeferredDrain;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.image.AccessImage;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.PendingNotification;
import io.stoker.model.image.StateImage;
import io.stoker.model.image.StateImage.KeyImage;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.ForeignUse;
import io.stoker.model.node.NodeLocations;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeTestStatus;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.Endings;
import io.stoker.scheduler.placement.EmptyCluster;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.state.Policies;
import io.stoker.scheduler.state.SchedulerState;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Everything the cluster's replicas agree on, indexed for the scheduler.
///
/// Mutable with one writer: only [Evolver] changes it, on the thread that steps the brain.
/// Everybody else reads images (copies) or views that events feed. The free index and the pending
/// queue are indexes over the rest: they follow each change and can be rebuilt from it.
public final class ClusterState {

    long appliedIndex;
    long lastAt;
    long nextJobId = 1;
    long nextEpoch = 1;
    final JobTable jobs = new JobTable();
    final TreeMap<Long, Job> arraysInOrder = new TreeMap<>();
    final Table<Long, Job> arrays = new Table<>(arraysInOrder);
    final Table<String, QueueSpec> queues = new Table<>(new TreeMap<>());
    final FaultTable faults = new FaultTable();
    private final KeyTable sizedKeys = new KeyTable();
    final Table<String, KeyImage> keys = sizedKeys;
    final Table<String, Long> externalIds = new Table<>(new LinkedHashMap<>());
    final ArrayDeque<Job> finished = new ArrayDeque<>();

    private boolean looksAtConditions;

    final Waits waits = new Waits();
    final SharedParts parts = new SharedParts();
    PolicySpec policy = PolicySpec.EMPTY_JOURNAL;
    GeneratorSpec generator = GeneratorSpec.OFF;
    final ScheduleTable schedules = new ScheduleTable();
    final PowerBudgetTable powerBudgets = new PowerBudgetTable();
    final ReservationTable reservations = new ReservationTable();
    final Table<String, AccessToken> tokens = new Table<>(new TreeMap<>());
    final LeaseTable leases = new LeaseTable();
    final IssuerUserTable issuerUsers = new IssuerUserTable();
    final ServiceTable services = new ServiceTable();
    final PoolTable pools = new PoolTable();
    final PoolTable.Decommissions decommissions = new PoolTable.Decommissions();
    final ServiceTable.Histories loadHistories = new ServiceTable.Histories();
    final NodeTally.Histories faultHistories = new NodeTally.Histories();
    final Ledger.Rates rates = new Ledger.Rates();
    final LeaseTable.Foreign foreign = new LeaseTable.Foreign();
    final SuspendedNodes suspended = new SuspendedNodes();
    final NodeTable nodes = new NodeTable(suspended);
    final Timelines timelines = new Timelines();
    final UserTable users = new UserTable();
    final SecretTable secrets = new SecretTable();
    final UsageTable tokenUsage = new UsageTable();
    final NodeTestTable nodeTests = new NodeTestTable();
    final TopologyTable topology = new TopologyTable();
    final LargeJobs largeJobs = new LargeJobs();
    final NotificationTable notifications = new NotificationTable();
    final DeferredDrainTable deferredDrains = new DeferredDrainTable();
    final WaitingCounts waiting = new WaitingCounts();

    /// Not part of the state: forks and simulations have none.
    transient @Nullable Accountant accountant;

    /// Not part of the image: see [Forks#setLive].
    boolean live = true;

    final UserIdTable userIds = new UserIdTable();
    final ResultTable results = new ResultTable();
    final NamedResultTable namedResults = new NamedResultTable();
    final WorkflowTable workflows = new WorkflowTable();

    /// The one list of resource kinds. Its order is that of the image, so a new kind goes last.
    final List<ResourceTable<?, ?>> tables =
            List.of(
                    powerBudgets,
                    schedules,
                    reservations,
                    leases,
                    issuerUsers,
                    services,
                    pools,
                    decommissions,
                    loadHistories,
                    services.heldNames(),
                    faultHistories,
                    rates,
                    foreign,
                    suspended,
                    timelines,
                    users,
                    secrets,
                    tokenUsage,
                    nodeTests,
                    topology,
                    largeJobs,
                    notifications,
                    deferredDrains,
                    userIds,
                    results,
                    namedResults,
                    workflows);

    Optional<SigningKey> signingKey = Optional.empty();
    int featureLevel;
    GpuTime forgotten = GpuTime.ZERO;
    final NodeTally tally = new NodeTally();

    final SchedulerState scheduling = SchedulerState.empty(orderOf(policy));
    final FreeIndex free = scheduling.free();
    final PendingQueue pending = scheduling.pending();
    private EmptyCluster empty = new EmptyCluster(free.roster());

    /// An empty cluster at the newest feature level, with the default policy.
    public ClusterState() {
        this(FeatureLevel.NEWEST);
        policy = PolicySpec.DEFAULT;
        scheduling.setPolicy(policy);
    }

    /// {@return the state before the first entry of a stored journal, whichever release wrote it}
    public static ClusterState beforeJournal() {
        return new ClusterState(FeatureLevel.FIRST);
    }

    /// An empty cluster at this feature level, which can only rise.
    public ClusterState(int featureLevel) {
        queues.put("default", new QueueSpec("default", false));
        scheduling.windows().selections().locateInputs(new InputLocations(this));
        setFeatureLevel(featureLevel);
    }

    /// {@return journal entries applied so far}
    public long appliedIndex() {
        return appliedIndex;
    }

    /// {@return time of the last applied entry, epoch milliseconds}
    public long lastAt() {
        return lastAt;
    }

    /// {@return the scheduler's policies}
    public PolicySpec policy() {
        return policy;
    }

    /// See [SchedulerState#mayPreempt].
    public boolean mayPreempt() {
        return scheduling().mayPreempt(policy);
    }

    /// {@return the job generator's settings}
    public GeneratorSpec generator() {
        return generator;
    }

    /// {@return how many jobs wait for a place right now}
    public int pendingCount() {
        return pending.size();
    }

    /// {@return jobs in the state, terminal ones included}
    public int jobCount() {
        return jobs.size();
    }

    /// {@return free capacity; for reading}
    public FreeIndex free() {
        return free;
    }

    /// {@return the scheduler's indexes; for reading}
    public SchedulerState scheduling() {
        return scheduling;
    }

    /// {@return GPU time of all jobs, of those that left the state too; costs a look at each job}
    public GpuTime gpuTime() {
        GpuTime[] sum = {forgotten};
        jobs.forEach(job -> sum[0] = sum[0].plus(job.account));
        return sum[0];
    }

    /// {@return waiting jobs in order; for reading}
    public PendingQueue pending() {
        return pending;
    }

    /// {@return a copy of one job}
    public Optional<JobImage> jobImage(long id) {
        return Optional.ofNullable(jobs.get(id)).map(job -> StateCopy.of(this, job));
    }

    /// {@return a copy of one node}
    public Optional<NodeImage> nodeImage(int id) {
        return Optional.ofNullable(node(id)).map(node -> node.image(free));
    }

    /// {@return the number of the node with this name}
    public Optional<Integer> nodeId(String name) {
        return Optional.ofNullable(nodes.byName.get(name)).map(node -> node.id);
    }

    /// {@return the node of one worker or spare, -1 when it is not known any more}
    public int nodeOf(long jobId, long epoch, int rank) {
        Job job = jobs.get(jobId);
        Attempt attempt = job == null ? null : job.attemptOf(epoch);
        return attempt == null ? -1 : attempt.at(rank).allocation.nodeId();
    }

    /// {@return the queue of a job, empty when it is not known any more}
    public Optional<String> queueOf(long jobId) {
        return Optional.ofNullable(jobs.get(jobId)).map(job -> job.spec.queue());
    }

    /// {@return a copy of one fault}
    public Optional<FaultImage> fault(long id) {
        return Optional.ofNullable(faults.get(id));
    }

    /// {@return a copy of one schedule}
    public Optional<ScheduleImage> schedule(String name) {
        return Optional.ofNullable(schedules.get(name));
    }

    /// {@return whether a placement that is in use looks at what nodes measure}
    public boolean looksAtConditions() {
        return looksAtConditions;
    }

    /// The cluster or a queue may have another placement now.
    void placementsChanged() {
        looksAtConditions =
                Policies.looksAtConditions(policy.place())
                        || queues.values().stream()
                                .map(QueueSpec::place)
                                .anyMatch(Policies::looksAtConditions);
    }

    /// {@return the scheduling rules for the command that is being decided}
    public Rules rules() {
        return scheduling.rules(policy, featureLevel, lastAt);
    }

    /// {@return what all controllers understand, see [FeatureLevel]}
    public int featureLevel() {
        return featureLevel;
    }

    public boolean has(ClusterFeature feature) {
        return feature.isOn(featureLevel);
    }

    /// {@return who may use the cluster}
    public AccessImage access() {
        return new AccessImage(List.copyOf(tokens.values()), signingKey);
    }

    /// {@return a copy of one reservation}
    public Optional<ReservationImage> reservation(String name) {
        return Optional.ofNullable(reservations.get(name));
    }

    /// {@return the resource that a subject names; empty when it is gone, or no resource}
    public Optional<Resource> resource(Subject subject) {
        return tables.stream().flatMap(table -> table.find(subject).stream()).findFirst();
    }

    /// {@return terminal jobs, oldest first}
    public Collection<Job> finished() {
        return Collections.unmodifiableCollection(finished);
    }

    /// {@return how many terminal jobs the state keeps}
    public int finishedCount() {
        return finished.size();
    }

    public PowerBudgetTable powerBudgets() {
        return powerBudgets;
    }

    /// {@return a copy of everything: what a snapshot holds}
    public StateImage image() {
        return StateCopy.of(this, _ -> true);
    }

    /// {@return SHA-256 over [#image], in hexadecimal: equal states have equal digests}
    public String digest() {
        return StateDigest.of(image());
    }

    /// {@return the image of a job that has not changed since it was restored from this one} It is
    /// the same object unless the state has found parts of it to share.
    public JobImage restoredImage(JobImage from) {
        Job job = jobs.get(from.id());
        return job == null || job.spec == from.spec() ? from : StateCopy.of(this, job);
    }

    /// {@return the cluster as if nobody held anything; made when first asked for after nodes
    /// changed}
    public EmptyCluster empty() {
        if (!empty.holdsFor(free.roster())) {
            empty = newEmptyCluster();
            nodes().forEach(node -> empty.add(node.id, node.spec));
        }
        return empty;
    }

    public boolean queuePaused(String queue) {
        return scheduling.running().tenants().isPaused(queue);
    }

    public Optional<String> pausedBy(JobSpec job) {
        var tenants = scheduling.running().tenants();
        return tenants.anyPaused() ? tenants.tree().pausedBy(job) : Optional.empty();
    }

    public @Nullable Node node(int id) {
        return nodes.get(id);
    }

    /// {@return a node of the cluster, or a copy of a suspended one, whose state is `LOST`}
    public @Nullable Node knownNode(int id) {
        return nodes.known(id);
    }

    public @Nullable Node knownNode(String name) {
        return nodes.known(name);
    }

    /// {@return the nodes of the cluster and the suspended ones, by number}
    public List<Node> knownNodes() {
        return nodes.allKnown();
    }

    public SuspendedNodes suspended() {
        return suspended;
    }

    public List<Node> nodes() {
        return nodes.all();
    }

    private static io.stoker.scheduler.order.Order orderOf(PolicySpec policy) {
        return Policies.order(policy)
                .orElseThrow(
                        () -> new IllegalStateException("no order is named " + policy.order()));
    }

    /// Reads what the end of these workers will, see [Endings].
    public void prefetch(Endings soon) {
        Prefetch.of(this, soon);
    }

    public Table<String, AccessToken> tokens() {
        return tokens;
    }

    public Optional<SigningKey> signingKey() {
        return signingKey;
    }

    public long nextJobId() {
        return nextJobId;
    }

    public JobTable jobs() {
        return jobs;
    }

    public Table<Long, Job> arrays() {
        return arrays;
    }

    public Waits waits() {
        return waits;
    }

    public Timelines timelines() {
        return timelines;
    }

    public long nextEpoch() {
        return nextEpoch;
    }

    public ReservationTable reservations() {
        return reservations;
    }

    public Table<String, Long> externalIds() {
        return externalIds;
    }

    public Table<Long, FaultImage> faults() {
        return faults;
    }

    public int nextNodeId() {
        return nodes.nextId;
    }

    public Table<String, QueueSpec> queues() {
        return queues;
    }

    public LargeJobs largeJobs() {
        return largeJobs;
    }

    /// {@return whether controllers keep this state, and not a simulation or a forecast}
    public boolean isLive() {
        return live;
    }

    /// {@return the next key to forget, if the keys exceed their limit}
    public Optional<KeyImage> surplusKey() {
        return sizedKeys.surplus();
    }

    public Table<String, KeyImage> keys() {
        return keys;
    }

    public LeaseTable leases() {
        return leases;
    }

    public NodeTally tally() {
        return tally;
    }

    public Table<String, Node> nodesByName() {
        return nodes.byName;
    }

    public Table<Long, FaultImage> openFaults() {
        return faults.open;
    }

    public long nextFaultId() {
        return faults.nextId;
    }

    public ScheduleTable schedules() {
        return schedules;
    }

    public IssuerUserTable issuerUsers() {
        return issuerUsers;
    }

    public Table<Integer, NodeTestStatus> nodeTests() {
        return nodeTests;
    }

    /// {@return a node's description with the location that the topology file gives it}
    public NodeSpec locate(NodeSpec node) {
        return topology.get("") instanceof NodeLocations file ? file.locate(node) : node;
    }

    public Table<String, PendingNotification> notifications() {
        return notifications;
    }

    public Table<Integer, DeferredDrain> deferredDrains() {
        return deferredDrains;
    }

    public UserTable users() {
        return users;
    }

    public ResultTable results() {
        return results;
    }

    public NamedResultTable namedResults() {
        return namedResults;
    }

    public WorkflowTable workflows() {
        return workflows;
    }

    public SecretTable secrets() {
        return secrets;
    }

    public WaitingCounts waiting() {
        return waiting;
    }

    public ServiceTable services() {
        return services;
    }

    public PoolTable pools() {
        return pools;
    }

    public PoolTable.Decommissions decommissions() {
        return decommissions;
    }

    public ServiceTable.Histories loadHistories() {
        return loadHistories;
    }

    public NodeTally.Histories faultHistories() {
        return faultHistories;
    }

    public Table<Integer, ForeignUse> foreign() {
        return foreign;
    }

    public Prices prices() {
        return rates.prices;
    }

    /// Sets who is told of every booking and of every job's end from now on.
    public void reportTo(Accountant listener) {
        accountant = listener;
    }

    void setFeatureLevel(int level) {
        featureLevel = level;
        configure(free);
        scheduling.setNestedLimits(ClusterFeature.NESTED_LIMITS.isOn(level));
    }

    EmptyCluster newEmptyCluster() {
        var cluster = new EmptyCluster(free.roster());
        configure(cluster.free());
        return cluster;
    }

    private void configure(FreeIndex index) {
        if (ClusterFeature.MIG_PROFILE_MATCHING.isOn(featureLevel)) {
            index.matchMigProfiles();
        }
        if (ClusterFeature.HARDWARE_PLACEMENT.isOn(featureLevel)) {
            index.hardware().enable();
        }
    }

    /// {@return a job's node selector together with those of its queues}
    public String selectorOf(JobSpec job) {
        return scheduling.windows().selections().anyOfQueues()
                ? JobQueues.selector(job, queues::get)
                : NodeSelector.of(job);
    }
}
