package io.stoker.server.api.job;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.CancelJobsRequest;
import io.stoker.api.JobOutcomes;
import io.stoker.api.JobOutcomes.JobOutcome;
import io.stoker.api.JobsRequest;
import io.stoker.model.JobState;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.ChangeJobs.Action;
import io.stoker.model.command.Rejection;
import io.stoker.model.image.JobImage;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Cancels, holds and releases many jobs with one request. Each job is checked, audited and refused
/// as by its own route.
public record JobSetRoutes(Asking asking) implements ResourceApi {

    /// @param job null if the name is unknown, which `problem` then says
    private record Named(String name, @Nullable JobImage job, @Nullable Problem problem) {}

    @Override
    public List<Route> routes() {
        return List.of(
                route("cancel", "Cancels many jobs in one step", this::cancel)
                        .takes(CancelJobsRequest.class),
                route(
                                "hold",
                                "Holds many jobs in one step",
                                request -> change(request, Action.HOLD))
                        .takes(JobsRequest.class),
                route(
                                "release",
                                "Releases many jobs in one step",
                                request -> change(request, Action.RELEASE))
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

    private Reply cancel(Request request) {
        CancelJobsRequest body =
                Bodies.fields(
                        request,
                        fields ->
                                new CancelJobsRequest(
                                        names(fields),
                                        fields.remark("reason").orElse(null),
                                        fields.truth("force").orElse(null)));
        Action action = Boolean.TRUE.equals(body.force()) ? Action.FORCE_CANCEL : Action.CANCEL;
        return change(request, action, body.jobs(), Objects.requireNonNullElse(body.reason(), ""));
    }

    private Reply change(Request request, Action action) {
        return change(request, action, Bodies.fields(request, JobSetRoutes::names), "");
    }

    private Reply change(Request request, Action action, List<String> names, String reason) {
        List<Named> named = names.stream().map(this::find).toList();
        List<Long> ids =
                named.stream()
                        .filter(one -> one.problem() == null)
                        .map(one -> Objects.requireNonNull(one.job()).id())
                        .toList();
        // If no answer comes, each of them may have been changed.
        audit(request, action, named);
        Asking.Refusals refusals =
                asking.askEach(
                        new ChangeJobs(
                                asking.controller().now(),
                                action,
                                ids,
                                Callers.by(request),
                                reason));
        List<Named> decided = named.stream().map(one -> decided(one, refusals)).toList();
        audit(request, action, decided);
        return Reply.json(
                new JobOutcomes(
                        V1,
                        "JobOutcomes",
                        decided.stream().map(one -> outcome(request, action, one)).toList()));
    }

    private Views views() {
        return asking.controller().views();
    }

    private Named find(String name) {
        try {
            long id = JobNumbers.of(name, views());
            if (views().job(id).orElse(null) instanceof JobImage job) {
                return new Named(name, job, null);
            }
            JobImage old = JobNumbers.job(id, views());
            return new Named(name, old, JobRoutes.onlyInHistory(old));
        } catch (ProblemException unknown) {
            return new Named(name, null, unknown.problem());
        }
    }

    private Named decided(Named before, Asking.Refusals refusals) {
        if (before.problem() != null || !(before.job() instanceof JobImage job)) {
            return before;
        }
        Optional<JobImage> now = views().job(job.id());
        Problem problem = null;
        if (refusals.denied().get(job.id()) instanceof NotAllowedException denied) {
            problem = Problem.of(ProblemCode.FORBIDDEN, String.valueOf(denied.getMessage()));
        } else if (refusals.rejected().get(job.id()) instanceof Rejection why) {
            problem = Problem.of(why, views());
        }
        JobImage after = now.or(() -> views().anyJob(job.id())).orElse(job);
        return new Named(
                before.name(),
                after,
                problem != null && now.isEmpty() ? JobRoutes.onlyInHistory(after) : problem);
    }

    private JobOutcome outcome(Request request, Action action, Named one) {
        Optional<JobImage> job = Optional.ofNullable(one.job());
        Problem problem = one.problem();
        return new JobOutcome(
                one.name(),
                job.map(JobImage::id).orElse(null),
                job.map(known -> views().shown(known).spec().name()).orElse(null),
                job.map(JobImage::state).map(JobState::name).orElse(null),
                problem == null ? null : problem.json(ownPath(action, one), request.id()));
    }

    private static void audit(Request request, Action action, List<Named> jobs) {
        request.auditParts(
                jobs.stream()
                        .map(one ->
                                new Request.AuditedPart(
                                        "POST " + ownPath(action, one),
                                        one.problem() instanceof Problem problem
                                                ? problem.status()
                                                : 0))
                        .toList());
    }

    /// {@return the path of the same change to this job alone}
    private static String ownPath(Action action, Named job) {
        return "/api/v1/jobs/"
                + job.name()
                + switch (action) {
                    case CANCEL, FORCE_CANCEL -> "/cancel";
                    case HOLD -> "/hold";
                    case RELEASE -> "/release";
                };
    }
}
