package io.stoker.server.api.job;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.CancelJobsRequest;
import io.stoker.api.CancelRequest;
import io.stoker.api.DependenciesJobsRequest;
import io.stoker.api.JobOutcomes;
import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.api.JobsRequest;
import io.stoker.api.NodeSelectorJobsRequest;
import io.stoker.api.RequeueJobsRequest;
import io.stoker.api.ScaleJobsRequest;
import io.stoker.api.UpdateJobsRequest;
import io.stoker.api.job.Job;
import io.stoker.model.JobState;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.image.JobImage;
import io.stoker.protocol.files.UploadStore;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads or changes many jobs with one request. Each job is checked, audited and refused as by its
/// own route.
///
/// @param deleteOutputs deletes the outputs of jobs, and returns the failures by job
public record JobSetRoutes(
        Asking asking,
        Optional<UploadStore> uploads,
        Function<List<JobImage>, Map<Long, RuntimeException>> deleteOutputs)
        implements ResourceApi {
    private static final int MAX_READ_JOBS = 200;
    private static final String ACCEPT_PARTIAL = "accept-partial";
    private static final String DELETE_OUTPUTS = "delete-outputs";

    /// @param job null if the name is unknown, which `problem` then says
    private record Named(String name, @Nullable JobImage job, @Nullable Problem problem) {}

    private record Body<T>(List<String> names, T change) {}

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/job-set",
                                "jobs",
                                "Whole jobs by their ids, in that order; unknown ones are left out",
                                this::read)
                        .needs(AccessRole.VIEWER)
                        .query("jobs", "string", "up to 200 ids or tasks, such as 12,14_7")
                        .fields()
                        .lists(Job.class),
                route("cancel", "Cancels many jobs in one step", this::cancel)
                        .takes(CancelJobsRequest.class),
                route("hold", "Holds many jobs in one step", this::hold).takes(JobsRequest.class),
                route("release", "Releases many jobs in one step", this::release)
                        .takes(JobsRequest.class),
                route("requeue", "Puts many jobs back into their queues", this::requeue)
                        .takes(RequeueJobsRequest.class),
                route(
                                "update",
                                "Changes the time limit, priority or queue of many jobs",
                                this::update)
                        .takes(UpdateJobsRequest.class),
                route("scale", "Changes the size of many elastic jobs", this::scale)
                        .takes(ScaleJobsRequest.class),
                route(
                                "node-selector",
                                "Changes the nodes that many waiting jobs may use",
                                this::nodeSelector)
                        .takes(NodeSelectorJobsRequest.class),
                route("dependencies", "Changes what many pending jobs wait for", this::dependencies)
                        .takes(DependenciesJobsRequest.class),
                route(
                                ACCEPT_PARTIAL,
                                "Gives up the unreadable parts of many results",
                                this::acceptPartial)
                        .takes(JobsRequest.class),
                route(
                                DELETE_OUTPUTS,
                                "Deletes the outputs of many ended jobs; those not reached in 4 s get `not_ready`",
                                this::deleteOutputs)
                        .from(Route.Source.LEADER)
                        .takes(JobsRequest.class));
    }

    private static Route route(String verb, String summary, Route.Handler handler) {
        return Route.post(
                        "/api/v1/jobs/" + verb,
                        "jobs",
                        summary + "; each may be refused alone",
                        handler)
                .needs(AccessRole.SUBMITTER)
                .replies(JobOutcomes.class);
    }

    private static List<String> names(Fields fields) {
        List<String> names = fields.texts("jobs").orElse(List.of());
        if (!fields.has("jobs")) {
            fields.missing("jobs", "expected a list of ids, or of tasks such as 12_7");
        } else if (names.isEmpty() || names.size() > ChangeJobs.MAX_JOBS) {
            fields.wrong(
                    "jobs",
                    "expected 1 to %d jobs, found %d; send more in several requests"
                            .formatted(ChangeJobs.MAX_JOBS, names.size()));
        }
        return names;
    }

    private Reply read(Request request) {
        String text = request.query().value("jobs").orElse("");
        List<JobImage> jobs =
                JobNumbers.names(text, MAX_READ_JOBS)
                        .orElseThrow(() ->
                                Problem.parameter(
                                        "jobs",
                                        "expected 1 to %d ids or tasks such as 12,14_7, found '%.200s'"
                                                .formatted(MAX_READ_JOBS, text)))
                        .stream()
                        .flatMap(name -> Stream.ofNullable(find(name).job()))
                        .toList();
        var shape = new JobShape(views(), asking.controller().now());
        return Listing.whole(request.query())
                .envelope(
                        "JobList",
                        views().index(),
                        jobs,
                        shape::full,
                        new Listing.Rest(Optional.empty(), 0, jobs.size()));
    }

    private static <T> Body<T> body(Request request, Function<Fields, T> change) {
        return Bodies.fields(request, fields -> new Body<>(names(fields), change.apply(fields)));
    }

    private Reply cancel(Request request) {
        Body<CancelRequest> body = body(request, JobRoutes::cancelRequest);
        String reason = Objects.requireNonNullElse(body.change().reason(), "");
        String by = Callers.by(request);
        return change(
                request,
                "cancel",
                body.names(),
                job ->
                        Boolean.TRUE.equals(body.change().force())
                                ? new Command.ForceCancelJob(0, job.id(), by, reason)
                                : new Command.CancelJob(0, job.id(), by, reason));
    }

    private Reply hold(Request request) {
        return change(
                request,
                "hold",
                Bodies.fields(request, JobSetRoutes::names),
                job -> new Command.HoldJob(0, job.id(), Callers.by(request)));
    }

    private Reply release(Request request) {
        return change(
                request,
                "release",
                Bodies.fields(request, JobSetRoutes::names),
                job -> new Command.ReleaseJob(0, job.id(), Callers.by(request)));
    }

    private Reply update(Request request) {
        Body<UpdateBody> body = body(request, fields -> UpdateBody.read(fields, 1));
        return change(
                request,
                "update",
                body.names(),
                job -> body.change().command(job, Callers.by(request), views()).apply(0));
    }

    private Reply scale(Request request) {
        return edit(request, "scale", (fields, _) -> JobEdits.scale(fields, Callers.by(request)));
    }

    private Reply nodeSelector(Request request) {
        return edit(
                request,
                "node-selector",
                (fields, jobs) -> JobEdits.nodeSelector(fields, Callers.by(request), jobs));
    }

    private Reply dependencies(Request request) {
        return edit(
                request,
                "dependencies",
                (fields, _) ->
                        JobEdits.dependencies(fields, Callers.by(request), asking.controller()));
    }

    /// @param reader also gets the number of jobs
    private Reply edit(
            Request request,
            String verb,
            BiFunction<Fields, Integer, Function<JobImage, Command>> reader) {
        Body<Function<JobImage, Command>> body =
                Bodies.fields(
                        request,
                        fields -> {
                            List<String> names = names(fields);
                            return new Body<>(names, reader.apply(fields, names.size()));
                        });
        return change(request, verb, body.names(), body.change());
    }

    /// A result can outlast its job's place in the state.
    private Reply acceptPartial(Request request) {
        String by = Callers.by(request);
        return answer(
                request,
                ACCEPT_PARTIAL,
                Bodies.fields(request, JobSetRoutes::names),
                jobs ->
                        new Asking.Changed(
                                asking.askEach(
                                        jobs.stream().map(JobImage::id).toList(),
                                        id ->
                                                Optional.of(
                                                        new ResultCommand.AcceptPartial(
                                                                0, id, by))),
                                Map.of()));
    }

    private Reply deleteOutputs(Request request) {
        return answer(
                request,
                DELETE_OUTPUTS,
                Bodies.fields(request, JobSetRoutes::names),
                jobs ->
                        new Asking.Changed(
                                new Asking.Refusals(deleteOutputs.apply(jobs), Map.of()),
                                Map.of()));
    }

    private Reply requeue(Request request) {
        Body<JobRequeues.Wanted> body = body(request, JobRequeues::wanted);
        return answer(
                request,
                "requeue",
                body.names(),
                jobs ->
                        new JobRequeues(asking, uploads)
                                .requeueAll(jobs, Callers.by(request), body.change()));
    }

    private Reply change(
            Request request, String verb, List<String> names, Function<JobImage, Command> change) {
        return answer(
                request,
                verb,
                names,
                jobs -> {
                    Map<Long, JobImage> byId = new LinkedHashMap<>();
                    jobs.forEach(job -> byId.put(job.id(), job));
                    return new Asking.Changed(
                            asking.askEach(
                                    List.copyOf(byId.keySet()),
                                    id -> {
                                        JobImage job = Objects.requireNonNull(byId.get(id));
                                        if (job.state().terminal() && views().job(id).isEmpty()) {
                                            throw new ProblemException(
                                                    JobRoutes.onlyInHistory(job));
                                        }
                                        return Optional.of(change.apply(job));
                                    }),
                            Map.of());
                });
    }

    private Reply answer(
            Request request,
            String verb,
            List<String> names,
            Function<List<JobImage>, Asking.Changed> change) {
        List<Named> named = names.stream().map(this::find).toList();
        // If no answer comes, each of them may have been changed.
        audit(request, verb, named);
        Asking.Changed changed =
                change.apply(named.stream().flatMap(one -> Stream.ofNullable(one.job())).toList());
        List<Named> decided = named.stream().map(one -> decided(one, changed.refusals())).toList();
        audit(request, verb, decided);
        return Reply.json(
                new JobOutcomes(
                        V1,
                        "JobOutcomes",
                        decided.stream()
                                .map(one -> outcome(request, verb, one, changed.warnings()))
                                .toList()));
    }

    private Views views() {
        return asking.controller().views();
    }

    private Named find(String name) {
        try {
            return new Named(name, JobNumbers.job(JobNumbers.of(name, views()), views()), null);
        } catch (ProblemException unknown) {
            return new Named(name, null, unknown.problem());
        }
    }

    private Named decided(Named before, Asking.Refusals refusals) {
        if (!(before.job() instanceof JobImage job)) {
            return before;
        }
        JobImage after = views().anyJob(job.id()).orElse(job);
        if (refusals.rejected().get(job.id()) instanceof Rejection why
                && !(why instanceof Rejection.NothingToDo)
                && views().job(job.id()).isEmpty()) {
            return new Named(before.name(), after, JobRoutes.onlyInHistory(after));
        }
        return new Named(
                before.name(),
                after,
                refusals.of(job.id(), views()).map(JobSetRoutes::problem).orElse(null));
    }

    private static Problem problem(RuntimeException refusal) {
        return refusal instanceof ProblemException known
                ? known.problem()
                : Problem.of(ProblemCode.FORBIDDEN, String.valueOf(refusal.getMessage()));
    }

    private JobOutcome outcome(
            Request request, String verb, Named one, Map<Long, List<String>> warnings) {
        Optional<JobImage> job = Optional.ofNullable(one.job());
        Problem problem = one.problem();
        return new JobOutcome(
                one.name(),
                job.map(JobImage::id).orElse(null),
                job.map(known -> views().shown(known).spec().name()).orElse(null),
                job.map(JobImage::state).map(JobState::name).orElse(null),
                problem == null ? null : problem.json(ownPath(verb, one), request.id()),
                job.map(known -> warnings.get(known.id()))
                        .filter(all -> problem == null && !all.isEmpty())
                        .orElse(null));
    }

    private static void audit(Request request, String verb, List<Named> jobs) {
        request.auditParts(
                jobs.stream()
                        .map(one ->
                                new Request.AuditedPart(
                                        (verb.equals(DELETE_OUTPUTS) ? "DELETE " : "POST ")
                                                + ownPath(verb, one),
                                        one.problem() instanceof Problem problem
                                                ? problem.status()
                                                : 0))
                        .toList());
    }

    /// {@return the path of the same change to this job alone}
    private static String ownPath(String verb, Named job) {
        return "/api/v1/jobs/"
                + job.name()
                + "/"
                + switch (verb) {
                    case DELETE_OUTPUTS -> "outputs";
                    case ACCEPT_PARTIAL -> "outputs/" + verb;
                    default -> verb;
                };
    }
}
