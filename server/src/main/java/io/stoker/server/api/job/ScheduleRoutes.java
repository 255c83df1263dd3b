package io.stoker.server.api.job;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.NamedMetadata;
import io.stoker.api.job.JobSubmission;
import io.stoker.api.job.Schedule;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.feature.OperatorSetting;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.server.admit.PrintedFile;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.Names;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.http.AdmittedCommand;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.IdempotencyKeys;
import io.stoker.server.http.Json;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Tree;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// `/api/v1/schedules`.
public final class ScheduleRoutes implements ResourceApi {

    private static final String TAG = "schedules";
    private static final int TIMES_SHOWN = 3;

    private final Asking asking;
    private final Controller controller;
    private final Views views;

    public ScheduleRoutes(Asking asking) {
        this.asking = asking;
        this.controller = asking.controller();
        this.views = controller.views();
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/api/v1/schedules", TAG, "Schedules, by name", this::list)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .lists(Schedule.class),
                Route.get(
                                "/api/v1/schedules/{name}",
                                TAG,
                                "One schedule",
                                request -> reply(200, known(request)))
                        .needs(AccessRole.VIEWER)
                        .replies(Schedule.class),
                Route.put(
                                "/api/v1/schedules/{name}",
                                TAG,
                                "Creates or replaces a schedule: a job file with `schedule`",
                                this::put)
                        .needs(AccessRole.SUBMITTER)
                        .query("user", "string", "the submitting user, if the file names none")
                        .takesFile(JobSubmission.class)
                        .replies(Schedule.class),
                Route.delete(
                                "/api/v1/schedules/{name}",
                                TAG,
                                "Deletes a schedule; its jobs stay",
                                this::delete)
                        .needs(AccessRole.SUBMITTER)
                        .replies(Schedule.class),
                Route.post(
                                "/api/v1/schedules/{name}/pause",
                                TAG,
                                "Pauses a schedule; runs that fall due are skipped",
                                request -> pause(request, true))
                        .needs(AccessRole.SUBMITTER)
                        .replies(Schedule.class),
                Route.post(
                                "/api/v1/schedules/{name}/resume",
                                TAG,
                                "Resumes a schedule from its next due time",
                                request -> pause(request, false))
                        .needs(AccessRole.SUBMITTER)
                        .replies(Schedule.class));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(
                new EventFamily<>(
                        Event.ScheduleEvent.class,
                        event -> describe(event).about("Schedule", null, event.name())));
    }

    private EventText describe(Event.ScheduleEvent event) {
        return switch (event) {
            case Event.ScheduleChanged e ->
                    EventText.of(
                                    "schedule %s is %s",
                                    e.name(),
                                    e.schedule().paused()
                                            ? "paused"
                                            : "due next at " + Instant.ofEpochMilli(e.nextAt()))
                            .with("paused", e.schedule().paused())
                            .with("cron", e.schedule().cron().expression())
                            .by(e.by())
                            .with("nextAt", Json.time(e.nextAt()));
            case Event.ScheduleDeleted e ->
                    EventText.of("schedule %s was deleted by %s", e.name(), e.by()).by(e.by());
            case Event.ScheduleRan e ->
                    EventText.of("schedule %s submitted %s", e.name(), Names.job(views, e.jobId()))
                            .with("dueAt", Json.time(e.dueAt()))
                            .with("nextAt", Json.time(e.nextAt()));
            case Event.ScheduleSkipped e ->
                    EventText.of(
                                    "schedule %s submitted no job for %s%s%s",
                                    e.name(),
                                    Instant.ofEpochMilli(e.dueAt()),
                                    e.waits() ? ", and queued that run" : "",
                                    EventText.tail(e.why()))
                            .with("waits", e.waits())
                            .with("why", e.why())
                            .with("dueAt", Json.time(e.dueAt()))
                            .with("nextAt", Json.time(e.nextAt()));
        };
    }

    private Reply list(Request request) {
        List<ScheduleImage> wanted =
                Listing.search(request, views.schedules(), one -> one.spec().name());
        return Listing.of(request.query())
                .page("ScheduleList", views.index(), wanted, one -> shape(one, null, null));
    }

    private Optional<ScheduleImage> find(String name) {
        return views.schedules().stream().filter(one -> one.spec().name().equals(name)).findFirst();
    }

    private ScheduleImage known(Request request) {
        String name = request.pathValue("name");
        return find(name)
                .orElseThrow(() ->
                        new ProblemException(Problem.of(new Rejection.UnknownSchedule(name))));
    }

    private Reply.Full reply(int status, ScheduleImage schedule) {
        return Reply.json(status, shape(schedule, null, null));
    }

    private Reply put(Request request) {
        String name = request.pathValue("name");
        Tree body = Bodies.tree(request);
        ScheduleSpec spec =
                PrintedFile.isSchedule(body)
                        ? printed(request, body)
                        : Bodies.file(body, request, controller.now(), views)
                                .schedule()
                                .orElseThrow(() ->
                                        new ProblemException(
                                                Problem.of(
                                                        ProblemCode.MISSING_FIELD,
                                                        "schedule: expected a rule such as \"0 6 * * 1-5\", found none")));
        if (!spec.name().equals(name)) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.INVALID_FIELD,
                            "name: expected %s as in the path, found %s"
                                    .formatted(name, spec.name())));
        }
        return put(request, spec);
    }

    private ScheduleSpec printed(Request request, Tree body) {
        return JobSpecShape.printed(body, request, controller).schedule(ScheduleRoutes::steps);
    }

    private static List<SubmittedWorkflow.Step> steps(Workflow workflow) {
        return WorkflowShape.of(workflow, List.of()).jobs();
    }

    Reply submitPrinted(Request request, Tree body) {
        return submit(request, printed(request, body));
    }

    Reply submit(Request request, ScheduleSpec spec) {
        return request.query().flag("dryRun")
                ? Reply.json(planned(request, spec))
                : put(request, spec);
    }

    /// Makes or replaces the schedule; 201 when it is new.
    private Reply put(Request request, ScheduleSpec spec) {
        var admitted =
                AdmittedCommand.of(controller, command(request, spec, IdempotencyKeys.of(request)));
        Asking.Done done = asking.ask(admitted.proposal());
        boolean replaced = done.subject() == 1;
        ScheduleImage made =
                find(spec.name())
                        .orElseThrow(() ->
                                new ProblemException(
                                        Problem.of(new Rejection.UnknownSchedule(spec.name()))));
        Schedule body = shape(made, replaced, null).withWarnings(admitted.warnings());
        Reply.Full reply = Reply.json(replaced || done.replayed() ? 200 : 201, body);
        return (done.replayed() ? reply.with("Idempotency-Replayed", "true") : reply)
                .with(
                        "Location",
                        "/api/v1/schedules/"
                                + URLEncoder.encode(spec.name(), StandardCharsets.UTF_8)
                                        .replace("+", "%20"));
    }

    private static LongFunction<Command> command(
            Request request, ScheduleSpec spec, Optional<Command.IdempotencyKey> key) {
        return at ->
                new Command.PutSchedule(
                        at, spec, spec.cron().nextAfter(at), Callers.by(request), key);
    }

    private Reply pause(Request request, boolean paused) {
        ScheduleImage schedule = known(request);
        // An operator's pause replaces the owner's, which the owner could end.
        boolean takesOver =
                paused
                        && schedule.pausedBy().isEmpty()
                        && OperatorSetting.isOperator(
                                Callers.by(request),
                                schedule.spec().job().user(),
                                asking.controller().views().featureLevel());
        if (schedule.spec().paused() != paused || takesOver) {
            asking.ask(command(request, schedule.spec().withPaused(paused), Optional.empty()));
        }
        return reply(200, known(request));
    }

    private Reply delete(Request request) {
        ScheduleImage schedule = known(request);
        String name = schedule.spec().name();
        asking.ask(at -> new Command.DeleteSchedule(at, name, Callers.by(request)));
        return reply(200, schedule);
    }

    /// {@return the schedule as it would be, not made}
    private Schedule planned(Request request, ScheduleSpec spec) {
        var admitted =
                AdmittedCommand.of(controller, command(request, spec, IdempotencyKeys.of(request)));
        asking.dryRun(admitted.dryRun());
        long nextAt = spec.cron().nextAfter(controller.now());
        ScheduleSpec planned = ((Command.PutSchedule) admitted.at(controller.now())).schedule();
        return shape(
                        new ScheduleImage(planned, nextAt, 0, List.of(), ""),
                        find(spec.name()).isPresent(),
                        true)
                .withWarnings(admitted.warnings());
    }

    private Schedule shape(
            ScheduleImage image, @Nullable Boolean replaced, @Nullable Boolean dryRun) {
        ScheduleSpec schedule = image.spec();
        List<String> next = new ArrayList<>();
        long at = image.nextAt();
        for (int i = 0; i < TIMES_SHOWN && !schedule.paused(); i++) {
            next.add(Instant.ofEpochMilli(at).toString());
            at = schedule.cron().nextAfter(at);
        }
        return new Schedule(
                V1,
                "Schedule",
                new NamedMetadata(schedule.name(), ChangeScope.version(views)),
                new Schedule.Spec(
                        schedule.cron().expression(),
                        schedule.cron().zone(),
                        Json.lower(schedule.overlap()),
                        schedule.paused(),
                        JobSpecShape.ofTemplate(schedule.job()),
                        schedule.workflow().map(ScheduleRoutes::steps).orElse(null)),
                new Schedule.Status(
                        next,
                        Json.time(image.waitingDueAt()),
                        image.runs().reversed().stream().map(this::run).toList()),
                replaced,
                dryRun,
                null);
    }

    private Schedule.Run run(ScheduleImage.Run run) {
        Optional<SubmittedWorkflow> workflow =
                views.resource(WorkflowRun.KIND, run.jobId(), WorkflowRun.class)
                        .map(new WorkflowShape(views)::of);
        return new Schedule.Run(
                Json.time(run.dueAt()),
                run.jobId(),
                workflow.map(SubmittedWorkflow::status)
                        .map(SubmittedWorkflow.Status::state)
                        .or(() -> views.job(run.jobId()).map(job -> job.state().name()))
                        .orElse(null),
                workflow.map(one -> one.metadata().id()).orElse(null));
    }
}
