package io.stoker.server.access;

import io.stoker.control.forecast.Calibration;
import io.stoker.control.forecast.StartEstimate;
import io.stoker.control.health.HealthStatus;
import io.stoker.control.scale.ScalingStatus;
import io.stoker.control.size.Recommendation;
import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.User;
import io.stoker.model.event.AccessEvent;
import io.stoker.model.event.DecommissionEvent;
import io.stoker.model.event.Event;
import io.stoker.model.event.IssuerUserEvent;
import io.stoker.model.event.JobNumbersSkipped;
import io.stoker.model.event.NamedResultChanged;
import io.stoker.model.event.NodeFaultEvent;
import io.stoker.model.event.PoolEvent;
import io.stoker.model.event.PowerEvent;
import io.stoker.model.event.PriceEvent;
import io.stoker.model.event.ResultChanged;
import io.stoker.model.event.SecretEvent;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.event.TopologyEvent;
import io.stoker.model.event.UserEvent;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.WorkerWait;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.measure.WorkerTotal;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedResult;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.service.Service;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.scheduler.running.UserAccounts;
import io.stoker.scheduler.running.UserUse;
import io.stoker.server.history.HistoryReader;
import io.stoker.server.pace.ServedRequest;
import io.stoker.server.view.AccessBook;
import io.stoker.server.view.CheckpointCopies;
import io.stoker.server.view.DecisionId;
import io.stoker.server.view.EventJobs;
import io.stoker.server.view.JobProgress;
import io.stoker.server.view.PlanRecord;
import io.stoker.server.view.UseCurve;
import io.stoker.server.view.Views;
import io.stoker.server.view.Views.GpuReading;
import io.stoker.server.view.Views.Recorded;
import io.stoker.server.view.WorkerUse;
import io.stoker.server.wait.Waiters;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/// The cluster as the present caller may see it.
///
/// Who is bound to queues sees their jobs only. What a job runs, with its environment, is for its
/// own user and for operators; everybody else sees that it is there, whose it is and how it does.
final class GuardedViews implements Views {

    private final Views all;
    private final Caller caller;
    private final UserGroups groups;
    private final PrivateFields fields;
    private final PrivateEvents events;

    GuardedViews(Views all, Caller caller, UserGroups groups) {
        this.groups = groups;
        this.all = all;
        this.caller = caller;
        PublicReasons reasons = new PublicReasons(all);
        this.fields = new PrivateFields(reasons);
        this.events = new PrivateEvents(all, reasons);
    }

    private boolean sees(JobImage job) {
        return caller.identity().uses(job.spec().queue());
    }

    private boolean sees(long jobId) {
        return caller.identity().everywhere() || all.job(jobId).filter(this::sees).isPresent();
    }

    @Override
    public JobImage shown(JobImage job) {
        return caller.identity().reads(job) ? job : fields.hidden(job);
    }

    @Override
    public Recorded shown(Recorded recorded) {
        boolean reads =
                switch (recorded.event()) {
                    case ServiceEvent e -> reads(e.service().spec().template().job());
                    case Event.ScheduleChanged e -> reads(e.schedule().job());
                    case Event e -> reads(EventJobs.of(e));
                };
        return reads
                ? recorded
                : new Recorded(
                        recorded.sequence(),
                        recorded.index(),
                        recorded.at(),
                        events.hidden(recorded.event()));
    }

    @Override
    public HistoryReader.Attempt shown(JobImage job, HistoryReader.Attempt attempt) {
        return caller.identity().reads(job) ? attempt : fields.hidden(job, attempt);
    }

    private boolean reads(long jobId) {
        Identity who = caller.identity();
        return who.role().includes(AccessRole.OPERATOR)
                || all.job(jobId).filter(who::reads).isPresent();
    }

    private boolean reads(JobSpec template) {
        Identity who = caller.identity();
        return who.role().includes(AccessRole.OPERATOR)
                || template.user().equals(who.user()) && who.jobId() == 0;
    }

    // No default branch: the author of a new family of events decides here who sees it.
    @Override
    public boolean shows(Event event) {
        Identity who = caller.identity();
        return switch (event) {
            case Event.JobEvent _,
                    Event.KeyEvent _,
                    Event.QueueEvent _,
                    Event.ScheduleEvent _,
                    ServiceEvent _ -> {
                long job = EventJobs.of(event);
                yield job < 0 ? inOwnQueue(who, event) : sees(job);
            }
            case AccessEvent _,
                    Event.UsageChanged _,
                    ResultChanged _,
                    NamedResultChanged _,
                    WorkflowEvent _,
                    IssuerUserEvent _,
                    UserEvent _,
                    SecretEvent _ ->
                    who.unlimited();
            case Event.NodeEvent _,
                    NodeFaultEvent _,
                    Event.FaultEvent _,
                    Event.ReservationEvent _,
                    DecommissionEvent _,
                    TopologyEvent _,
                    PoolEvent _,
                    PriceEvent _,
                    JobNumbersSkipped _,
                    PowerEvent _,
                    Event.ClusterEvent _ ->
                    true;
        };
    }

    private static boolean inOwnQueue(Identity who, Event event) {
        return who.everywhere() || event.subject().queue().filter(who::uses).isPresent();
    }

    @Override
    public Optional<JobImage> job(long id) {
        return all.job(id).filter(this::sees).map(this::shown);
    }

    @Override
    public Optional<HistoryReader> history() {
        return all.history()
                .map(reader -> reader.within(caller.identity().queues()).showing(this::shown));
    }

    @Override
    public Optional<JobImage> jobByExternalId(String externalId) {
        return all.jobByExternalId(externalId).filter(this::sees).map(this::shown);
    }

    @Override
    public Collection<JobImage> jobs() {
        Identity who = caller.identity();
        Collection<JobImage> jobs = all.jobs();
        boolean whole = who.everywhere() && who.role().includes(AccessRole.OPERATOR);
        return new AbstractCollection<>() {
            @Override
            public Stream<JobImage> stream() {
                Stream<JobImage> paced = jobs.stream().map(ServedRequest::step);
                return whole ? paced : paced.filter(job -> sees(job)).map(job -> shown(job));
            }

            @Override
            public Iterator<JobImage> iterator() {
                return stream().iterator();
            }

            @Override
            public int size() {
                return who.everywhere()
                        ? jobs.size()
                        : (int) jobs.stream().filter(job -> sees(job)).count();
            }
        };
    }

    @Override
    public Stream<JobImage> jobsAfter(long id, boolean descending) {
        return all.jobsAfter(id, descending)
                .map(ServedRequest::step)
                .filter(this::sees)
                .map(this::shown);
    }

    @Override
    public Collection<QueueSpec> queues() {
        return all.queues().stream().filter(queue -> caller.identity().uses(queue.name())).toList();
    }

    @Override
    public Map<String, String> nodeOwners() {
        Identity who = caller.identity();
        var owners = new HashMap<>(all.nodeOwners());
        owners.replaceAll((_, owner) ->
                who.uses(owner) || who.queues().stream().anyMatch(own -> Identity.holds(owner, own))
                        ? owner
                        : "another queue");
        return owners;
    }

    @Override
    public String defaultQueue(String user) {
        // Only administrators submit for others, so nobody else can cause lookups of other names.
        Identity who = caller.identity();
        boolean own = !who.unlimited() || user.equals(Identity.NOBODY) && !who.user().isEmpty();
        String owner = own ? who.user() : user;
        groups.refresh(owner);
        String queue = Views.super.defaultQueue(owner);
        // A job that may use only its own queue submits there.
        return who.jobId() != 0 && !who.uses(queue) ? who.queues().getFirst() : queue;
    }

    @Override
    public User user(String name) {
        return all.user(name);
    }

    @Override
    public Optional<QueueSpec> sourceOf(InheritedSetting setting, String queue) {
        return all.sourceOf(setting, queue);
    }

    @Override
    public QueueAdmission admission(String queue) {
        return all.admission(queue);
    }

    @Override
    public Map<UserAccounts.Key, UserUse> userUses() {
        var visible = new HashMap<>(all.userUses());
        visible.keySet().removeIf(key -> !caller.identity().uses(key.queue()));
        return visible;
    }

    @Override
    public List<QueueUse> bindingUses(String queue) {
        return caller.identity().uses(queue) ? all.bindingUses(queue) : List.of();
    }

    @Override
    public Optional<QueueUse> queueUse(String queue) {
        return caller.identity().uses(queue) ? all.queueUse(queue) : Optional.empty();
    }

    @Override
    public <T extends Resource> List<T> resources(String kind, Class<T> type) {
        // Schedules also hide other users' programs.
        Collection<? extends Resource> known =
                kind.equals(Subject.SCHEDULE) ? schedules() : all.resources(kind, type);
        return known.stream()
                .filter(this::sees)
                .map(one -> type.cast(one instanceof Service service ? shown(service) : one))
                .toList();
    }

    @Override
    public <T extends Resource> Optional<T> resource(String kind, Object id, Class<T> type) {
        if (kind.equals(JobResult.KIND) || kind.equals(NamedResult.KIND)) {
            // There are too many to list, and their routes check who may see one.
            return all.resource(kind, id, type);
        }
        if (kind.equals(WorkflowRun.KIND)) {
            return all.resource(kind, id, type).filter(this::sees);
        }
        return resources(kind, type).stream()
                .filter(one -> one.subject().id().equals(id.toString()))
                .findAny();
    }

    private boolean sees(Resource resource) {
        Identity who = caller.identity();
        return resource instanceof WorkflowRun run
                ? run.steps().stream().map(WorkflowRun.Step::queue).allMatch(who::uses)
                : resource.subject().queue().map(who::uses).orElse(true);
    }

    private Service shown(Service service) {
        return reads(service.spec().template().job()) ? service : PrivateFields.hidden(service);
    }

    @Override
    public Collection<ScheduleImage> schedules() {
        Identity who = caller.identity();
        if (who.role().includes(AccessRole.OPERATOR) && who.everywhere()) {
            return all.schedules();
        }
        return all.schedules().stream()
                .filter(one -> one.spec().jobs().stream().map(JobSpec::queue).allMatch(who::uses))
                .map(this::shown)
                .toList();
    }

    private ScheduleImage shown(ScheduleImage image) {
        return reads(image.spec().job())
                ? image
                : new ScheduleImage(
                        PrivateFields.hidden(image.spec()),
                        image.nextAt(),
                        image.waitingDueAt(),
                        image.runs(),
                        image.pausedBy());
    }

    @Override
    public List<Recorded> eventsAfter(long afterSequence, int most) {
        return all.eventsAfter(afterSequence, most).stream()
                .filter(one -> shows(one.event()))
                .map(this::shown)
                .toList();
    }

    @Override
    public SortedMap<Integer, JobProgress.Worker> progress(long jobId) {
        SortedMap<Integer, JobProgress.Worker> workers = all.progress(jobId);
        if (workers.isEmpty() || !sees(jobId)) {
            return Collections.emptySortedMap();
        }
        return reads(jobId) ? workers : PrivateFields.hidden(workers);
    }

    @Override
    public Optional<JobProgress> progressOverTime(long jobId) {
        return all.progressOverTime(jobId)
                .filter(_ -> sees(jobId))
                .map(progress -> reads(jobId) ? progress : PrivateFields.hidden(progress));
    }

    @Override
    public List<WorkerUse> use(long jobId) {
        return sees(jobId) ? all.use(jobId) : List.of();
    }

    @Override
    public List<UseCurve.Point> useOverTime(long jobId) {
        return sees(jobId) ? all.useOverTime(jobId) : List.of();
    }

    @Override
    public Recommendation recommendation(Subject owner) {
        boolean seen =
                owner.kind().equals(Subject.JOB)
                        ? sees(Long.parseLong(owner.id()))
                        : owner.queue().filter(caller.identity()::uses).isPresent();
        return seen ? all.recommendation(owner) : Recommendation.NONE;
    }

    @Override
    public Optional<String> formerNodeName(int nodeId) {
        return all.formerNodeName(nodeId);
    }

    @Override
    public AutoCloseable subscribe(EventListener listener) {
        throw new NotAllowedException(
                "callers read events; they do not listen on the brain's thread");
    }

    // What follows tells nothing of anybody's jobs.

    @Override
    public Waiters waiters() {
        return all.waiters();
    }

    @Override
    public void awaitListeners() {
        all.awaitListeners();
    }

    @Override
    public long index() {
        return all.index();
    }

    @Override
    public boolean ready() {
        return all.ready();
    }

    @Override
    public Optional<NodeImage> node(int id) {
        return all.node(id);
    }

    @Override
    public Optional<NodeImage> nodeByName(String name) {
        return all.nodeByName(name);
    }

    @Override
    public Collection<NodeImage> nodes() {
        return all.nodes();
    }

    @Override
    public Collection<FaultImage> faults() {
        return all.faults();
    }

    @Override
    public Collection<PowerBudget> powerBudgets() {
        return all.powerBudgets();
    }

    @Override
    public AccessBook access() {
        return all.access();
    }

    @Override
    public PolicySpec policy() {
        return all.policy();
    }

    @Override
    public GeneratorSpec generator() {
        return all.generator();
    }

    @Override
    public PendingReason reason(JobImage pendingJob) {
        // The reason depends on hidden fields too.
        return all.reason(all.job(pendingJob.id()).orElse(pendingJob));
    }

    @Override
    public Optional<CycleReport> lastCycle() {
        return all.lastCycle();
    }

    @Override
    public HealthStatus health() {
        return caller.identity().role().includes(AccessRole.OPERATOR)
                ? all.health()
                : all.health().withoutOutsidersNames();
    }

    @Override
    public List<String> wantedDrains(int nodeId) {
        return all.wantedDrains(nodeId);
    }

    @Override
    public Optional<ScalingStatus> scaling(Service service) {
        return all.scaling(service);
    }

    @Override
    public Optional<PlanRecord> plan(long index) {
        return all.plan(index);
    }

    @Override
    public Iterable<PlanRecord> plans() {
        return all.plans();
    }

    @Override
    public Optional<DecisionId> decision(long jobId) {
        return all.decision(jobId);
    }

    @Override
    public Optional<DecisionId> decision(Recorded event) {
        return all.decision(event);
    }

    @Override
    public void wantEstimates() {
        all.wantEstimates();
    }

    @Override
    public Optional<StartEstimate> estimate(long jobId) {
        return all.estimate(jobId);
    }

    @Override
    public Optional<StartEstimate> firstEstimate(long jobId) {
        return all.firstEstimate(jobId);
    }

    @Override
    public Calibration calibration() {
        return all.calibration();
    }

    @Override
    public StartEstimate calibrated(StartEstimate raw) {
        return all.calibrated(raw);
    }

    @Override
    public List<GpuReading> telemetry(int nodeId) {
        return all.telemetry(nodeId);
    }

    @Override
    public Optional<Disk> disk(int nodeId) {
        return all.disk(nodeId);
    }

    @Override
    public Stall stall(int nodeId) {
        return all.stall(nodeId);
    }

    @Override
    public CheckpointCopies copies() {
        return all.copies();
    }

    @Override
    public long lastHeardAt(int nodeId) {
        return all.lastHeardAt(nodeId);
    }

    @Override
    public int featureLevel() {
        return all.featureLevel();
    }

    @Override
    public List<WorkerWait> workerWaits(int nodeId) {
        return all.workerWaits(nodeId).stream()
                .filter(one -> sees(one.worker().jobId()))
                .map(one -> reads(one.worker().jobId()) ? one : one.withoutDetail())
                .toList();
    }

    @Override
    public List<WorkerTotal> totals(int nodeId) {
        return all.totals(nodeId).stream().filter(one -> job(one.jobId()).isPresent()).toList();
    }
}
