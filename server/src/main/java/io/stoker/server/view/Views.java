package io.stoker.server.view;

import io.stoker.control.forecast.Calibration;
import io.stoker.control.forecast.StartEstimate;
import io.stoker.control.health.HealthStatus;
import io.stoker.control.scale.ScalingStatus;
import io.stoker.control.size.Recommendation;
import io.stoker.model.ArrayRules;
import io.stoker.model.ArrayTask;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.access.AccessToken;
import io.stoker.model.access.User;
import io.stoker.model.cost.Prices;
import io.stoker.model.cost.RateImage;
import io.stoker.model.event.Event;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.WorkerWait;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.measure.WorkerTotal;
import io.stoker.model.node.NodeTestStatus;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceStatus;
import io.stoker.model.text.HostList;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.scheduler.running.UserAccounts;
import io.stoker.scheduler.running.UserUse;
import io.stoker.server.history.HistoryReader;
import io.stoker.server.wait.ChangedJobs;
import io.stoker.server.wait.Waiters;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.stream.Stream;

/// The cluster as readers see it: immutable images, replaced as events arrive. Safe to read from
/// any thread; every collection is a weakly consistent live view in the order of ids.
public interface Views {

    /// {@return the journal entry that everything here reflects at least}
    long index();

    /// {@return whether this controller is ready: it leads and has replayed its journal}
    boolean ready();

    /// {@return the job, when it is known}
    Optional<JobImage> job(long id);

    /// {@return the history, unless it is turned off} It asks a database: not for the brain's or
    /// the agents' threads.
    Optional<HistoryReader> history();

    /// {@return the history, when it may have jobs that have left the state}
    default Optional<HistoryReader> olderJobs() {
        return history().filter(HistoryReader::hasMoreJobs);
    }

    /// {@return the job from the state or from the history}
    default Optional<JobImage> anyJob(long id) {
        return job(id).or(() -> olderJobs().flatMap(history -> history.job(id)).map(this::shown));
    }

    /// {@return the requests that wait for a change}
    Waiters waiters();

    /// {@return the job as it may be shown to who asks, whose programs and environments stay his
    /// own}
    default JobImage shown(JobImage job) {
        return job;
    }

    /// {@return a past attempt of a job without what the reader may not see}
    default HistoryReader.Attempt shown(JobImage job, HistoryReader.Attempt attempt) {
        return attempt;
    }

    /// {@return an event without what the reader may not see}
    default Recorded shown(Recorded event) {
        return event;
    }

    /// {@return whether who asks may know of an event}
    default boolean shows(Event event) {
        return true;
    }

    /// {@return the job that a submitter's own id names}
    Optional<JobImage> jobByExternalId(String externalId);

    /// {@return the number of the job with this `task_id`, or of the array task `ARRAY_INDEX`}
    default OptionalLong jobNamed(String name) {
        Optional<JobImage> own =
                jobByExternalId(name)
                        .or(() -> olderJobs().flatMap(history -> history.jobByTaskId(name)));
        if (own.isPresent() || !name.matches("\\d{1,18}_\\d{1,9}")) {
            return own.map(job -> OptionalLong.of(job.id())).orElseGet(OptionalLong::empty);
        }
        String[] parts = name.split("_");
        long arrayId = Long.parseLong(parts[0]);
        int place =
                anyJob(arrayId)
                        .flatMap(job -> job.spec().array())
                        .map(array -> array.placeOf(Integer.parseInt(parts[1])))
                        .orElse(-1);
        return place < 0
                ? OptionalLong.empty()
                : OptionalLong.of(ArrayTask.numberOf(arrayId, place));
    }

    /// {@return all jobs, by ascending id}
    Collection<JobImage> jobs();

    /// {@return which of [#jobs] have changed; empty in the views of a caller}
    default Optional<ChangedJobs> changedJobs() {
        return Optional.empty();
    }

    /// {@return the jobs after `id`, which need not exist, in the given order; reading some of them
    /// does not visit the rest}
    Stream<JobImage> jobsAfter(long id, boolean descending);

    /// {@return the tasks of an array that have a record; none for another job}
    default Stream<JobImage> tasksOf(JobImage job) {
        long lastId = job.id() + job.spec().array().map(ArrayRules::count).orElse(0);
        return jobsAfter(job.id(), false).takeWhile(task -> task.id() <= lastId);
    }

    /// {@return the node, when it is known}
    Optional<NodeImage> node(int id);

    /// {@return the node of this name}
    Optional<NodeImage> nodeByName(String name);

    /// {@return all nodes, by ascending id}
    Collection<NodeImage> nodes();

    /// {@return all queues, by name}
    Collection<QueueSpec> queues();

    /// {@return the queue that owns a node, by the node's name}
    default Map<String, String> nodeOwners() {
        Map<String, String> owners = new HashMap<>();
        for (QueueSpec queue : queues()) {
            HostList.names(queue.owns()).forEach(node -> owners.put(node, queue.name()));
        }
        return owners;
    }

    /// {@return what a queue uses; empty when there is no such queue}
    Optional<QueueUse> queueUse(String queue);

    /// {@return the same for a queue and those above whose limits bind it, the nearest first}
    default List<QueueUse> bindingUses(String queue) {
        return QueuePath.binding(queue, featureLevel()).stream()
                .flatMap(name -> queueUse(name).stream())
                .toList();
    }

    /// {@return the nearest paused queue among those}
    default Optional<String> pausedBy(String queue) {
        return bindingUses(queue).stream()
                .map(QueueUse::queue)
                .filter(QueueSpec::paused)
                .map(QueueSpec::name)
                .findFirst();
    }

    /// {@return what users hold and held recently; empty without the policy `userShare`}
    Map<UserAccounts.Key, UserUse> userUses();

    /// {@return the resources of a kind, by id} Holds for each kind whose events name the resource
    /// as their subject; power budgets and leases do not come from here.
    <T extends Resource> List<T> resources(String kind, Class<T> type);

    /// {@return one of those}
    <T extends Resource> Optional<T> resource(String kind, Object id, Class<T> type);

    default Optional<NodeTestStatus> nodeTest(int nodeId) {
        return resource(NodeTestStatus.KIND, nodeId, NodeTestStatus.class);
    }

    /// {@return whether the job is pending}
    default boolean waits(long jobId) {
        return job(jobId).map(JobImage::state).filter(JobState.PENDING::equals).isPresent();
    }

    /// {@return all schedules, by name}
    default Collection<ScheduleImage> schedules() {
        return resources(Subject.SCHEDULE, ScheduleImage.class);
    }

    /// {@return the prices and the carbon intensity}
    default Prices prices() {
        return new Prices(
                resources(RateImage.KIND, RateImage.class).stream().map(RateImage::rate).toList());
    }

    /// {@return the nodes that pools have switched off, which are not among [#nodes]}
    default List<NodeImage> suspendedNodes() {
        return resources(SuspendedNode.KIND, SuspendedNode.class).stream()
                .map(SuspendedNode::node)
                .sorted(Comparator.comparingInt(NodeImage::id))
                .toList();
    }

    /// {@return a node of the cluster, or a suspended one}
    default Optional<NodeImage> knownNode(int id) {
        return node(id).or(() ->
                resources(SuspendedNode.KIND, SuspendedNode.class).stream()
                        .map(SuspendedNode::node)
                        .filter(node -> node.id() == id)
                        .findFirst());
    }

    /// {@return any user, stored or not}
    User user(String name);

    default boolean isDisabled(String user) {
        return User.isDisabled(user, this::user);
    }

    /// {@return the admission rules in effect in a queue}
    QueueAdmission admission(String queue);

    /// {@return the queue whose value of a setting applies in a queue: itself, or one above it}
    default Optional<QueueSpec> sourceOf(InheritedSetting setting, String queue) {
        return setting.source(
                queue,
                name ->
                        queues().stream()
                                .filter(one -> one.name().equals(name))
                                .findAny()
                                .orElse(null));
    }

    /// {@return the queues whose own members include a user} Those that name the user come first.
    default List<String> queuesOf(String user) {
        return queues().stream()
                .filter(queue ->
                        !queue.admission().members().isEmpty()
                                && queue.admission().hasMember(user, this::user))
                .sorted(
                        Comparator.comparing((QueueSpec queue) ->
                                        !queue.admission().members().contains(user))
                                .thenComparing(queue -> queue.name().equals(JobSpec.DEFAULT_QUEUE)))
                .map(QueueSpec::name)
                .toList();
    }

    /// {@return the partition of scripts that name none} Where `default` has nodes, another queue
    /// with the same rules gives it its name.
    default String defaultPartition() {
        QueueAdmission rules = admission(JobSpec.DEFAULT_QUEUE);
        return queues().stream()
                .filter(queue ->
                        !rules.nodes().isEmpty() && !queue.name().equals(JobSpec.DEFAULT_QUEUE))
                .filter(queue -> admission(queue.name()).equals(rules))
                // Partitions may differ in their tier or limits alone.
                .sorted(
                        Comparator.comparing(queue ->
                                !queues().contains(
                                                queue.toBuilder()
                                                        .name(JobSpec.DEFAULT_QUEUE)
                                                        .build())))
                .map(QueueSpec::name)
                .findFirst()
                .orElse(JobSpec.DEFAULT_QUEUE);
    }

    /// {@return whether jobs that name this queue take it as their QOS}
    default boolean isQos(String queue) {
        return queue.startsWith(JobQueues.QOS_PREFIX) && admission(queue).priority().isPresent();
    }

    /// {@return the queue of a user's jobs that name none} An account comes before a partition.
    default String defaultQueue(String user) {
        return queuesOf(user).stream()
                .filter(queue -> !isQos(queue))
                .min(Comparator.comparing(queue -> !admission(queue).nodes().isEmpty()))
                .orElse(JobSpec.DEFAULT_QUEUE);
    }

    /// {@return the tokens with which somebody can administer the cluster now}
    default Stream<AccessToken> administratorTokens(long now) {
        return access().tokens().values().stream()
                .filter(token -> token.administersCluster(now) && !isDisabled(token.user()));
    }

    /// {@return all node pools, by name}
    default List<Pool> pools() {
        return resources(Pool.KIND, Pool.class);
    }

    /// {@return all services, by name}
    default List<Service> services() {
        return resources(Service.KIND, Service.class);
    }

    /// {@return the service of this name}
    default Optional<Service> service(String name) {
        return services().stream().filter(one -> one.name().equals(name)).findFirst();
    }

    /// {@return the replicas that may get requests, as of [#index] or later} A replica whose
    /// attempt has just ended is left out before its status says so.
    default List<ServiceStatus.Replica> endpoints(Service service) {
        return service.status().replicas().stream()
                .filter(replica -> replica.phase() == ServiceStatus.Phase.READY)
                .filter(replica ->
                        job(replica.jobId())
                                .flatMap(JobImage::liveAttempt)
                                .filter(live -> live.epoch() == replica.epoch())
                                .isPresent())
                .toList();
    }

    /// {@return all reservations, by name}
    default Collection<ReservationImage> reservations() {
        return resources(Subject.RESERVATION, ReservationImage.class);
    }

    /// {@return open faults and the newest closed ones, by ascending id}
    Collection<FaultImage> faults();

    /// {@return all power budgets, by level and domain}
    Collection<PowerBudget> powerBudgets();

    /// {@return who may use the cluster}
    AccessBook access();

    /// {@return what all controllers understand; a command of a higher level must not be proposed}
    int featureLevel();

    default boolean has(ClusterFeature feature) {
        return feature.isOn(featureLevel());
    }

    /// {@return the scheduler's policies}
    PolicySpec policy();

    /// {@return the job generator's settings}
    GeneratorSpec generator();

    /// {@return why a pending job waits}
    PendingReason reason(JobImage pendingJob);

    /// {@return what the last scheduling cycle found out}
    Optional<CycleReport> lastCycle();

    /// {@return what the autoscaler knows about a service; empty until a gateway has reported}
    Optional<ScalingStatus> scaling(Service service);

    /// {@return the failure risk of nodes with its evidence}
    HealthStatus health();

    /// {@return why a node's agent wants it drained; known to the leader alone}
    List<String> wantedDrains(int nodeId);

    /// {@return the plan of a journal entry; only the newest ones are kept}
    Optional<PlanRecord> plan(long index);

    /// {@return the plans that are kept, the newest first}
    Iterable<PlanRecord> plans();

    /// {@return the newest decision about a job, while it is kept}
    Optional<DecisionId> decision(long jobId);

    /// {@return the decision that an event followed from, while it is kept}
    Optional<DecisionId> decision(Recorded event);

    /// {@return when a waiting job is expected to start, as last estimated; empty before the first
    /// estimate and for jobs that do not wait}
    Optional<StartEstimate> estimate(long jobId);

    /// Says that somebody looks at start estimates, which a large cluster makes only then.
    void wantEstimates();

    /// {@return the first estimate that a waiting job was given: the one it is measured by}
    Optional<StartEstimate> firstEstimate(long jobId);

    /// {@return how the first estimates compare with the starts that followed, since this process
    /// began}
    Calibration calibration();

    /// {@return a forecast with the band that recent starts call for}
    StartEstimate calibrated(StartEstimate raw);

    /// {@return events whose sequence is above `afterSequence`, oldest first, at most `most`; only
    /// the newest ten thousand are kept}
    List<Recorded> eventsAfter(long afterSequence, int most);

    /// {@return the newest telemetry of a node's GPUs, by GPU index; empty when it sent none}
    List<GpuReading> telemetry(int nodeId);

    /// {@return what a job's workers said about their progress, by rank; empty when none did, or it
    /// was long ago}
    SortedMap<Integer, JobProgress.Worker> progress(long jobId);

    /// {@return the same with what was said over time}
    Optional<JobProgress> progressOverTime(long jobId);

    /// {@return what a job's workers used, as far as it was measured}
    List<WorkerUse> use(long jobId);

    /// {@return a job's CPU and memory over time}
    List<UseCurve.Point> useOverTime(long jobId);

    /// {@return the curves of all jobs, with the last values of each job's first worker}
    default List<JobCurves> curves() {
        return List.of();
    }

    /// Takes back what [#curves] gave, without jobs that this cluster does not have.
    default void restore(List<JobCurves> curves) {}

    /// {@return what the measured use of a job or a service calls for}
    Recommendation recommendation(Subject owner);

    default Recommendation recommendation(long jobId) {
        return recommendation(Subject.of(Subject.JOB, jobId));
    }

    /// {@return the name of a node that was removed}
    Optional<String> formerNodeName(int nodeId);

    /// {@return which nodes keep which checkpoints}
    CheckpointCopies copies();

    /// {@return when a node last spoke (epoch milliseconds), 0 when it has not yet}
    long lastHeardAt(int nodeId);

    /// Calls `listener` on the brain's thread for every event from now on. It must return fast and
    /// never block. The views show the event's effect by then.
    ///
    /// @return a handle that ends the subscription
    AutoCloseable subscribe(EventListener listener);

    /// Returns once the listeners have heard of everything that the views showed before this call.
    void awaitListeners();

    /// One event with its place in history.
    ///
    /// @param sequence counts events, without gaps while this process lives
    /// @param index journal entry
    /// @param at time of the entry
    record Recorded(long sequence, long index, long at, Event event) {}

    /// Sees events as they are committed.
    @FunctionalInterface
    interface EventListener {
        void onEvent(Recorded recorded);
    }

    /// One GPU's newest telemetry. A value that the driver did not give is `NaN` or -1.
    ///
    /// @param available false for a virtual GPU: the numbers mean nothing
    /// @param simulated whether a simulation made the numbers
    record GpuReading(
            int index,
            boolean available,
            boolean simulated,
            double utilizationRatio,
            long memoryUsedBytes,
            double temperatureCelsius,
            double powerWatts,
            long energyMillijoules,
            long xid,
            long eccUncorrected) {}

    /// The disk of an agent's directory.
    ///
    /// @param deletedEarlyAt when each kind of files was last deleted there before its time
    record Disk(long freeBytes, long totalBytes, Map<String, Long> deletedEarlyAt) {}

    /// {@return what the node's agent last reported to this controller}
    default Optional<Disk> disk(int nodeId) {
        return Optional.empty();
    }

    /// @param pauseMillis of a pause of the agent that ended in the last minute
    /// @param diskMillis for which its disk has not answered
    record Stall(long pauseMillis, long diskMillis) {
        public static final Stall NONE = new Stall(0, 0);
    }

    /// {@return what the node's agent last reported to this controller}
    default Stall stall(int nodeId) {
        return Stall.NONE;
    }

    /// {@return the slow starts and stops that the node's agent last reported to this controller}
    default List<WorkerWait> workerWaits(int nodeId) {
        return List.of();
    }

    /// {@return what a node has last reported of its workers' GPUs; only a leader knows}
    List<WorkerTotal> totals(int nodeId);
}
