package io.stoker.server.api.job;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.CancelRequest;
import io.stoker.api.RequeueRequest;
import io.stoker.api.cluster.EventList;
import io.stoker.api.job.CheckpointRequest;
import io.stoker.api.job.DependenciesRequest;
import io.stoker.api.job.Efficiency;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobDryRun;
import io.stoker.api.job.JobProfile;
import io.stoker.api.job.JobSubmission;
import io.stoker.api.job.JobUpdate;
import io.stoker.api.job.NodeSelectorRequest;
import io.stoker.api.job.PriorityRequest;
import io.stoker.api.job.ResourceUse;
import io.stoker.api.job.ScaleRequest;
import io.stoker.api.job.Schedule;
import io.stoker.api.job.SeriesList;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.api.service.InferenceService;
import io.stoker.api.stream.JobChanges;
import io.stoker.api.stream.RemovedJob;
import io.stoker.control.advice.Advisor;
import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.image.JobImage;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.admit.PrintedFile;
import io.stoker.server.admit.RepeatedJob;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventShape;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.api.resource.Topic;
import io.stoker.server.cost.Costs;
import io.stoker.server.http.AdmittedCommand;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.ForkTurns;
import io.stoker.server.http.IdempotencyKeys;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.view.EventJobs;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Tree;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.jobfile.ServiceFile;
import io.stoker.spec.workflow.WorkflowFile;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/// `/api/v1/jobs`.
public final class JobRoutes implements ResourceApi {

    private static final String TAG = "jobs";
    private static final int MAX_JOBS_PER_TICK = 500;
    private static final long PATIENCE_MILLIS = 60_000;
    private static final long MOST_PATIENCE_MILLIS = 3_600_000;
    private static final long KEEP_LINE_MILLIS = 60_000;

    private final Asking asking;
    private final JobRequeues requeues;
    private final RepeatedJob repeated;
    private final ServiceRoutes services;
    private final Controller controller;
    private final Views views;
    private final ForkTurns turns;
    private final EventShape events;
    private volatile SoftReference<Line> newestLine = new SoftReference<>(null);

    /// The waiting jobs in the scheduler's order.
    private record Line(long at, List<Long> ids) {}

    public JobRoutes(
            Asking asking,
            EventShape events,
            Optional<UploadStore> uploads,
            ServiceRoutes services,
            ForkTurns turns) {
        this.turns = turns;
        this.services = services;
        this.requeues = new JobRequeues(asking, uploads);
        this.repeated = new RepeatedJob(asking.controller(), uploads);
        this.events = events;
        this.asking = asking;
        this.controller = asking.controller();
        this.views = controller.views();
    }

    @Override
    public List<Route> routes() {

        return List.of(
                Route.get("/api/v1/jobs", TAG, "Jobs, newest first", this::list)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .query(JobList.PARAMETERS)
                        .lists(Job.class),
                Route.post(
                                "/api/v1/jobs",
                                TAG,
                                "Submits a job file; `schedule`, `jobs` or `kind: Service` makes a schedule, workflow or service",
                                this::submit)
                        .needs(AccessRole.SUBMITTER)
                        .query(
                                "dryRun",
                                "boolean",
                                "answer as a submission would, and submit nothing")
                        .query("user", "string", "the submitting user, if the file names none")
                        .takesFile(JobSubmission.class)
                        .idempotency(Route.Idempotency.BY_HANDLER)
                        .replies(Job.class)
                        .orReplies(
                                JobDryRun.class,
                                Schedule.class,
                                SubmittedWorkflow.class,
                                InferenceService.class),
                Route.get("/api/v1/jobs/{id}", TAG, "One job", this::one)
                        .needs(AccessRole.VIEWER)
                        .fields()
                        .replies(Job.class),
                JobWait.endsRoute(controller),
                Route.delete("/api/v1/jobs/{id}", TAG, "Cancels a job", this::cancel)
                        .needs(AccessRole.SUBMITTER)
                        .replies(Job.class),
                Route.get(
                                "/api/v1/jobs/{id}/events",
                                TAG,
                                "A job's events, oldest first",
                                this::events)
                        .needs(AccessRole.VIEWER)
                        .query(EventShape.PARAMETERS)
                        .fields()
                        .replies(EventList.class),
                Route.get(
                                "/api/v1/jobs/{id}/series",
                                TAG,
                                "A job's reported metrics over time, such as steps and loss",
                                this::series)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .query("name", "string", "only this metric")
                        .replies(SeriesList.class),
                Route.get(
                                "/api/v1/jobs/{id}/resource-use",
                                TAG,
                                "A job's GPU use, CPU and memory over time",
                                this::resourceUse)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .replies(ResourceUse.class),
                Route.get(
                                "/api/v1/jobs/{id}/efficiency",
                                TAG,
                                "A job's resource use against its allocation, and where its time went",
                                this::efficiency)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .replies(Efficiency.class),
                Route.get(
                                "/api/v1/jobs/{id}/profile",
                                TAG,
                                "Time by phase, the bottleneck, and what a failure would cost now",
                                request ->
                                        Reply.json(
                                                new ProfileShape(
                                                                job(request),
                                                                views,
                                                                controller.now())
                                                        .profile()))
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .replies(JobProfile.class),
                Route.post("/api/v1/jobs/{id}/cancel", TAG, "Cancels a job", this::cancel)
                        .needs(AccessRole.SUBMITTER)
                        .takes(CancelRequest.class)
                        .replies(Job.class),
                Route.post(
                                "/api/v1/jobs/{id}/hold",
                                TAG,
                                "Keeps a pending job from starting",
                                this::hold)
                        .needs(AccessRole.SUBMITTER)
                        .replies(Job.class),
                Route.post("/api/v1/jobs/{id}/release", TAG, "Lets a held job start", this::release)
                        .needs(AccessRole.SUBMITTER)
                        .replies(Job.class),
                Route.post(
                                "/api/v1/jobs/{id}/requeue",
                                TAG,
                                "Puts a running or ended job, or an array's running and failed tasks, back into the queue",
                                this::requeue)
                        .needs(AccessRole.SUBMITTER)
                        .takes(RequeueRequest.class)
                        .replies(Job.class),
                Route.post(
                                "/api/v1/jobs/{id}/checkpoint",
                                TAG,
                                "Asks a running job to save a checkpoint and continue; `status.checkpointAsked` is null again once it has answered",
                                this::checkpoint)
                        .needs(AccessRole.SUBMITTER)
                        .takes(CheckpointRequest.class)
                        .replies(Job.class),
                Route.post(
                                "/api/v1/jobs/{id}/priority",
                                TAG,
                                "Changes a job's priority",
                                this::priority)
                        .needs(AccessRole.SUBMITTER)
                        .takes(PriorityRequest.class)
                        .replies(Job.class),
                Route.post(
                                "/api/v1/jobs/{id}/update",
                                TAG,
                                "Changes a job's time limit, priority or queue",
                                this::update)
                        .needs(AccessRole.SUBMITTER)
                        .takes(JobUpdate.class)
                        .replies(Job.class),
                Route.post(
                                "/api/v1/jobs/{id}/node-selector",
                                TAG,
                                "Changes the nodes that a waiting job or one of its roles may use",
                                this::nodeSelector)
                        .needs(AccessRole.SUBMITTER)
                        .takes(NodeSelectorRequest.class)
                        .replies(Job.class),
                Route.post(
                                "/api/v1/jobs/{id}/scale",
                                TAG,
                                "Changes how many workers an elastic job has",
                                this::scale)
                        .needs(AccessRole.SUBMITTER)
                        .takes(ScaleRequest.class)
                        .replies(Job.class),
                Route.post(
                                "/api/v1/jobs/{id}/dependencies",
                                TAG,
                                "Changes what a pending job waits for",
                                this::dependencies)
                        .needs(AccessRole.SUBMITTER)
                        .takes(DependenciesRequest.class)
                        .replies(Job.class));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(
                new EventFamily<>(Event.JobEvent.class, event -> JobEvents.describe(event, views)),
                new EventFamily<>(Event.KeyEvent.class, event -> JobEvents.describe(event, views)));
    }

    @Override
    public List<Topic> topics() {
        return List.of(Topic.of("jobs", this::changed), Topic.withId("job", this::changed));
    }

    private static List<Long> jobsIn(Topic.Changes changes) {
        return changes.events().stream()
                .map(one -> EventJobs.of(one.event()))
                .filter(id -> id >= 0)
                .distinct()
                .toList();
    }

    private Optional<Record> changed(Topic.Changes changes) {
        List<Long> ids = jobsIn(changes);
        if (ids.isEmpty() && !changes.gap()) {
            return Optional.empty();
        }
        JobShape shape = new JobShape(views, controller.now());
        List<Job> changed = new ArrayList<>();
        List<Long> removed = new ArrayList<>();
        for (long id : ids.subList(0, Math.min(ids.size(), MAX_JOBS_PER_TICK))) {
            views.job(id)
                    .ifPresentOrElse(job -> changed.add(shape.brief(job)), () -> removed.add(id));
        }
        return Optional.of(
                new JobChanges(changed, removed, changes.gap() || ids.size() > MAX_JOBS_PER_TICK));
    }

    private Optional<Record> changed(Topic.Changes changes, long id) {
        if (!changes.first()
                && !changes.gap()
                && changes.events().stream().noneMatch(one -> EventJobs.of(one.event()) == id)) {
            return Optional.empty();
        }
        JobShape shape = new JobShape(views, controller.now());
        return Optional.of(views.job(id).<Record>map(shape::full).orElse(new RemovedJob(id)));
    }

    private Reply list(Request request) {
        long now = controller.now();
        if (request.query().value("sort").filter("position"::equals).isEmpty()) {
            return new JobList(views, now, request).page(request.query());
        }
        // Finding the order forks the whole state, so later pages keep that of a first page.
        return request.query().value("continue").isPresent()
                        && newestLine.get() instanceof Line line
                        && now - line.at() < KEEP_LINE_MILLIS
                ? new JobList(views, now).inLine(request.query(), line.ids())
                : turns.take(request, () -> listInLine(request));
    }

    private Reply listInLine(Request request) {
        long now = controller.now();
        List<Long> line = Advisor.over(Asking.await(controller.image()), now).line();
        newestLine = new SoftReference<>(new Line(now, line));
        return new JobList(views, now).inLine(request.query(), line);
    }

    private Reply submit(Request request) {
        long now = controller.now();
        Tree body = Bodies.tree(request);
        if (RepeatedJob.source(body).orElse(null) instanceof String earlier) {
            return submitOne(
                    request,
                    repeated.of(job(JobNumbers.of(earlier, views)), (Tree.Entries) body, request));
        }
        if (PrintedFile.isJob(body)) {
            return submitOne(
                    request, JobSpecShape.printed(body, request, controller).job(repeated));
        }
        if (PrintedFile.isSchedule(body)) {
            return new ScheduleRoutes(asking).submitPrinted(request, body);
        }
        if (WorkflowFile.isWorkflow(body)) {
            return new WorkflowRoutes(asking).submit(request, body);
        }
        if (ServiceFile.isService(body)) {
            return services.submit(request, body);
        }
        JobFile.Accepted file = Bodies.file(body, request, now, views);
        if (file.schedule().isPresent()) {
            return new ScheduleRoutes(asking).submit(request, file.schedule().get());
        }
        return submitOne(request, file.spec());
    }

    private Reply submitOne(Request request, JobSpec written) {
        long now = controller.now();
        AdmittedCommand admitted = admit(request, written);
        if (request.query().flag("dryRun")) {
            JobSpec spec = admitted.firstJob();
            asking.dryRun(admitted.dryRun());
            return Reply.json(
                    new JobDryRun(
                                    V1,
                                    "Job",
                                    new JobDryRun.Metadata(null, spec.name(), spec.labels()),
                                    JobSpecShape.of(spec),
                                    true,
                                    new Costs(views, now).estimate(spec, List.of()),
                                    null)
                            .withWarnings(admitted.warnings()));
        }
        Asking.Done done = asking.ask(admitted.proposal());
        JobImage job = job(done.subject());
        Reply.Full reply =
                Reply.json(
                                done.replayed() ? 200 : 201,
                                new JobShape(views, controller.now())
                                        .full(job)
                                        .withWarnings(admitted.warnings()))
                        .with("Location", "/api/v1/jobs/" + job.id());
        return done.replayed() ? reply.with("Idempotency-Replayed", "true") : reply;
    }

    /// Submits under the request's key, when it has one.
    public Asking.Done submit(Request request, JobSpec spec) {
        return asking.ask(admit(request, spec).proposal());
    }

    private AdmittedCommand admit(Request request, JobSpec spec) {
        Optional<Command.IdempotencyKey> key = IdempotencyKeys.of(request);
        return AdmittedCommand.of(controller, at -> new Command.SubmitJob(at, spec, key));
    }

    private JobImage job(Request request) {
        return JobNumbers.job(request, views);
    }

    private JobImage job(long id) {
        return JobNumbers.job(id, views);
    }

    private Reply one(Request request) {
        try (var wait = new JobWait(request, views)) {
            JobImage job = wait.reached();
            return wait.stamp(
                    Listing.one(request, new JobShape(views, controller.now()).full(job)));
        }
    }

    private Reply events(Request request) {
        JobImage job = job(request);
        return events.page(request.query(), event -> concerns(EventJobs.of(event), job));
    }

    private Reply series(Request request) {
        long id = job(request).id();
        return Reply.json(
                CheckpointShape.series(
                        id, views.progressOverTime(id), request.query().value("name")));
    }

    private Reply resourceUse(Request request) {
        long id = job(request).id();
        return Reply.json(
                new ResourceUse(
                        id, views.useOverTime(id).stream().map(EfficiencyShape::sample).toList()));
    }

    private Reply efficiency(Request request) {
        JobImage job = job(request);
        return Reply.json(EfficiencyShape.of(job, views, controller.now()));
    }

    /// An array's events are also those of its tasks.
    private static boolean concerns(long jobId, JobImage job) {
        int tasks = job.spec().array().map(ArrayRules::count).orElse(0);
        return jobId >= job.id() && jobId <= job.id() + tasks;
    }

    private Reply act(long id, LongFunction<Command> commandAt) {
        JobImage job = job(id);
        if (views.job(id).isEmpty()) {
            throw new ProblemException(onlyInHistory(job));
        }
        asking.ask(commandAt);
        return Reply.json(new JobShape(views, controller.now()).full(job(id)));
    }

    static Problem onlyInHistory(JobImage job) {
        return Problem.of(
                new Rejection.WrongState(
                        job.id(), job.state(), "a job that has ended cannot be changed"));
    }

    static CancelRequest cancelRequest(Fields fields) {
        return new CancelRequest(
                fields.remark("reason").orElse(null), fields.truth("force").orElse(null));
    }

    private Reply cancel(Request request) {
        long id = JobNumbers.of(request, views);
        CancelRequest body = Bodies.fields(request, JobRoutes::cancelRequest);
        String reason = Objects.requireNonNullElse(body.reason(), "");
        if (Boolean.TRUE.equals(body.force())) {
            return act(id, at -> new Command.ForceCancelJob(at, id, Callers.by(request), reason));
        }
        return act(id, at -> new Command.CancelJob(at, id, Callers.by(request), reason));
    }

    private Reply hold(Request request) {
        long id = JobNumbers.of(request, views);
        return act(id, at -> new Command.HoldJob(at, id, Callers.by(request)));
    }

    private Reply release(Request request) {
        long id = JobNumbers.of(request, views);
        return act(id, at -> new Command.ReleaseJob(at, id, Callers.by(request)));
    }

    private Reply requeue(Request request) {
        long id = JobNumbers.of(request, views);
        List<String> warnings =
                requeues.requeue(job(id), Callers.by(request), JobRequeues.read(request));
        return Reply.json(
                new JobShape(views, controller.now()).full(job(id)).withWarnings(warnings));
    }

    private Reply checkpoint(Request request) {
        long id = JobNumbers.of(request, views);
        long patience =
                Bodies.fields(
                        request,
                        fields -> {
                            long millis = fields.durationMillis("timeout").orElse(PATIENCE_MILLIS);
                            if (millis < 1_000 || millis > MOST_PATIENCE_MILLIS) {
                                fields.wrong("timeout", "expected 1 second to 1 hour");
                            }
                            return millis;
                        });
        String by = Callers.by(request);
        return act(
                id, at -> new Command.AskCheckpoint(at, id, SaveReason.REQUEST, at + patience, by));
    }

    private Reply priority(Request request) {
        long id = JobNumbers.of(request, views);
        int priority =
                Bodies.fields(
                        request,
                        fields -> {
                            if (!fields.has("priority")) {
                                fields.missing(
                                        "priority", "expected a number or a class such as high");
                            }
                            return JobFile.priority(fields, "priority");
                        });
        return act(id, at -> new Command.SetPriority(at, id, priority, Callers.by(request)));
    }

    private Reply update(Request request) {
        JobImage job = job(request);
        long limitMillis = job.spec().time().limitMillis();
        UpdateBody body = Bodies.fields(request, fields -> UpdateBody.read(fields, limitMillis));
        return act(job.id(), body.command(job, Callers.by(request), views));
    }

    private Reply nodeSelector(Request request) {
        return edit(request, fields -> JobEdits.nodeSelector(fields, Callers.by(request), 1));
    }

    private Reply scale(Request request) {
        return edit(request, fields -> JobEdits.scale(fields, Callers.by(request)));
    }

    private Reply dependencies(Request request) {
        return edit(
                request, fields -> JobEdits.dependencies(fields, Callers.by(request), controller));
    }

    private Reply edit(Request request, Function<Fields, Function<JobImage, Command>> reader) {
        long id = JobNumbers.of(request, views);
        Command change = Bodies.fields(request, reader).apply(job(id));
        return act(id, at -> ChangeJobs.copy(change, at, id));
    }
}
