package io.stoker.server.api.job;

import io.stoker.api.CancelRequest;
import io.stoker.api.RequeueRequest;
import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.api.job.SubmittedWorkflowBuilder;
import io.stoker.api.job.WorkflowSubmission;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.Command;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.AdmittedCommand;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.IdempotencyKeys;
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
import io.stoker.spec.workflow.WorkflowFile;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// `/api/v1/workflows`: several jobs in one request, all or none, and their runs.
public final class WorkflowRoutes implements ResourceApi {

    private static final String TAG = "workflows";

    private final Asking asking;
    private final Controller controller;
    private final Views views;
    private final WorkflowShape shape;

    public WorkflowRoutes(Asking asking) {
        this.asking = asking;
        this.controller = asking.controller();
        this.views = controller.views();
        this.shape = new WorkflowShape(views);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.post(
                                "/api/v1/workflows",
                                TAG,
                                "Submits a workflow of dependent jobs; with `schedule`, the reply is a schedule",
                                request -> submit(request, Bodies.tree(request)))
                        .needs(AccessRole.SUBMITTER)
                        .query(
                                "dryRun",
                                "boolean",
                                "answer as a submission would, and submit nothing")
                        .query("user", "string", "the submitting user, if the file names none")
                        .takesFile(WorkflowSubmission.class)
                        .idempotency(Route.Idempotency.BY_HANDLER)
                        .replies(SubmittedWorkflow.class),
                Route.get(
                                "/api/v1/workflows",
                                TAG,
                                "Runs of workflows, the newest first",
                                this::list)
                        .needs(AccessRole.VIEWER)
                        .query("user", "string", "only this user's")
                        .paged()
                        .lists(SubmittedWorkflow.class),
                ofRun(
                                Route.get(
                                        "/api/v1/workflows/{id}",
                                        TAG,
                                        "One run, by its id, or by a name for the caller's newest",
                                        request -> Reply.json(shape.of(known(request)))))
                        .needs(AccessRole.VIEWER),
                ofRun(
                                Route.post(
                                        "/api/v1/workflows/{id}/cancel",
                                        TAG,
                                        "Cancels all steps that have not ended",
                                        this::cancel))
                        .needs(AccessRole.SUBMITTER)
                        .takes(CancelRequest.class),
                ofRun(
                                Route.post(
                                        "/api/v1/workflows/{id}/requeue",
                                        TAG,
                                        "Runs the failed and cancelled steps again, and the steps behind them",
                                        this::requeue))
                        .needs(AccessRole.SUBMITTER)
                        .takes(RequeueRequest.class));
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(
                new EventFamily<>(
                        WorkflowEvent.class,
                        e -> EventText.of("workflow %s changed", WorkflowRun.text(e.run().id()))));
    }

    private static Route ofRun(Route route) {
        return route.query("user", "string", "whose name it is, on a cluster without tokens")
                .replies(SubmittedWorkflow.class);
    }

    Reply submit(Request request, Tree body) {
        WorkflowFile.Accepted file = Bodies.workflow(body, request, controller.now(), views);
        if (file.schedule().isPresent()) {
            return new ScheduleRoutes(asking).submit(request, file.schedule().get());
        }
        Workflow written = file.workflow();
        var key = IdempotencyKeys.of(request);
        var admitted =
                AdmittedCommand.of(controller, at -> new Command.SubmitWorkflow(at, written, key));
        Workflow workflow = ((Command.SubmitWorkflow) admitted.at(0)).workflow();
        if (request.query().flag("dryRun")) {
            asking.dryRun(admitted.dryRun());
            return Reply.json(
                    WorkflowShape.of(workflow, List.of()).withWarnings(admitted.warnings()));
        }
        Asking.Done done = asking.ask(admitted.proposal());
        // A run is recorded from its feature level on.
        SubmittedWorkflow made =
                views.resource(WorkflowRun.KIND, done.subject(), WorkflowRun.class)
                        .map(run ->
                                SubmittedWorkflowBuilder.builder(shape.of(run))
                                        .workflow(
                                                new SubmittedWorkflow.Run(
                                                        WorkflowRun.text(run.id())))
                                        .build())
                        .orElseGet(
                                () -> WorkflowShape.of(workflow, workflow.numbers(done.subject())));
        Reply.Full reply =
                Reply.json(done.replayed() ? 200 : 201, made.withWarnings(admitted.warnings()));
        return done.replayed() ? reply.with("Idempotency-Replayed", "true") : reply;
    }

    private Reply list(Request request) {
        Optional<String> user = request.query().value("user");
        List<WorkflowRun> runs =
                runs().filter(run -> user.map(run.user()::equals).orElse(true)).toList();
        return Listing.of(request.query())
                .page(
                        "WorkflowList",
                        views.index(),
                        Listing.search(request, runs, WorkflowRun::name),
                        shape::of);
    }

    /// {@return the runs that the caller sees, the newest first}
    private Stream<WorkflowRun> runs() {
        return views.resources(WorkflowRun.KIND, WorkflowRun.class).stream()
                .sorted(Comparator.comparingLong(WorkflowRun::id).reversed());
    }

    private WorkflowRun known(Request request) {
        String word = request.pathValue("id");
        Optional<WorkflowRun> byId =
                word.matches("w[1-9]\\d{0,17}")
                        ? views.resource(WorkflowRun.KIND, word.substring(1), WorkflowRun.class)
                        : Optional.empty();
        String user = Callers.submitter(request);
        return byId.or(() ->
                        runs().filter(run -> run.name().equals(word) && run.user().equals(user))
                                .findFirst())
                .orElseThrow(() ->
                        new ProblemException(
                                Problem.of(
                                        ProblemCode.UNKNOWN_WORKFLOW,
                                        "workflow: expected a run's id such as w12, or the name of one of yours, found %.200s"
                                                .formatted(word))));
    }

    private Reply cancel(Request request) {
        WorkflowRun run = known(request);
        CancelRequest body = Bodies.fields(request, JobRoutes::cancelRequest);
        return act(
                run,
                at ->
                        new WorkflowCommand.CancelWorkflow(
                                at,
                                run.id(),
                                Callers.by(request),
                                Objects.requireNonNullElse(body.reason(), ""),
                                Boolean.TRUE.equals(body.force())));
    }

    private Reply requeue(Request request) {
        WorkflowRun run = known(request);
        JobRequeues.Wanted wanted = JobRequeues.read(request);
        if (wanted.ifRunning()) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.INVALID_FIELD,
                            "ifRunning: a workflow's requeue concerns only steps that have ended; leave it out"));
        }
        return act(
                run,
                at ->
                        new WorkflowCommand.RequeueWorkflow(
                                at, run.id(), Callers.by(request), wanted.ofEnded(views)));
    }

    private Reply act(WorkflowRun run, LongFunction<Command> commandAt) {
        asking.ask(commandAt);
        return Reply.json(
                shape.of(
                        views.resource(WorkflowRun.KIND, run.id(), WorkflowRun.class).orElse(run)));
    }
}
