package io.stoker.server.api.explain;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.explain.Estimate;
import io.stoker.api.explain.EstimateCalibration;
import io.stoker.api.explain.UserShare;
import io.stoker.api.explain.WaitReasonCount;
import io.stoker.api.explain.Why;
import io.stoker.api.job.EstimatedStart;
import io.stoker.api.job.JobSubmission;
import io.stoker.control.advice.Advice;
import io.stoker.control.advice.Advisor;
import io.stoker.control.forecast.Calibration;
import io.stoker.control.forecast.Forecast;
import io.stoker.control.forecast.StartEstimate;
import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.command.Rejection;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.image.StateImage;
import io.stoker.scheduler.explain.Standing;
import io.stoker.server.admit.RepeatedJob;
import io.stoker.server.api.job.JobNumbers;
import io.stoker.server.api.job.JobShape;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.cost.Costs;
import io.stoker.server.http.AdmittedCommand;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.ForkTurns;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.progress.JobEnd;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Why a job waits and what would happen to a new one, tried on a fork of the state. Nothing is
/// submitted, and the work is done on the request's own thread.
public final class EstimateRoutes implements ResourceApi {

    private static final String TAG = "Estimates";

    private final Controller controller;
    private final ForkTurns turns;

    public EstimateRoutes(Controller controller, ForkTurns turns) {
        this.turns = turns;
        this.controller = controller;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/jobs/{id}/why",
                                "jobs",
                                "Why a job is pending, or its current status",
                                this::why)
                        .needs(AccessRole.VIEWER)
                        .query("quick", "boolean", "skips the simulation of possible remedies")
                        .from(Route.Source.LEADER)
                        .replies(Why.class),
                Route.get(
                                "/api/v1/wait-reasons",
                                TAG,
                                "All pending jobs counted by why they wait, the most frequent reason first",
                                this::waitReasons)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .paged()
                        .lists(WaitReasonCount.class),
                Route.get(
                                "/api/v1/user-shares",
                                TAG,
                                "Users' shares of their queues, the heaviest first",
                                this::userShares)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .lists(UserShare.class),
                Route.post(
                                "/api/v1/estimates",
                                TAG,
                                "What would happen to a job file, without submitting it",
                                request -> turns.take(request, () -> estimate(request)))
                        .needs(AccessRole.VIEWER)
                        .query("user", "string", "the submitting user, if the file names none")
                        .takesFile(JobSubmission.class)
                        .idempotency(Route.Idempotency.BY_HANDLER)
                        .replies(Estimate.class),
                Route.get(
                                "/api/v1/estimates/calibration",
                                TAG,
                                "How estimated starts compare with the real ones",
                                _ -> Reply.json(calibration(controller.views().calibration())))
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .replies(EstimateCalibration.class));
    }

    /// {@return when a waiting job is expected to start: the newest estimate, or one made now}
    private Optional<StartEstimate> start(long jobId) {
        controller.views().wantEstimates();
        Optional<StartEstimate> known = controller.views().estimate(jobId);
        if (known.isPresent() && !known.get().isMissed(controller.now())) {
            return known;
        }
        StateImage image = Asking.await(controller.image());
        return JobEnd.forecast(image, controller.views(), controller.now(), Forecast.DEFAULT_STEPS)
                .waiting(jobId)
                .map(controller.views()::calibrated);
    }

    private Reply why(Request request) {
        JobImage job = JobNumbers.job(request, controller.views());
        return JobShape.waits(job) && !request.query().flag("quick")
                ? turns.take(request, () -> whyOnFork(request))
                : quickWhy(job);
    }

    private Reply waitReasons(Request request) {
        List<WaitReasonCount> all = WaitReasonCounts.of(controller.views(), controller.now());
        return Listing.of(request.query())
                .page(
                        "WaitReasonCountList",
                        controller.views().index(),
                        Listing.search(request, all, WaitReasonCount::code),
                        count -> count);
    }

    private Reply userShares(Request request) {
        List<UserShare> all = new UserShares(controller.views(), controller.now()).all();
        return Listing.of(request.query())
                .page(
                        "UserShareList",
                        controller.views().index(),
                        Listing.search(request, all, UserShare::user),
                        share -> share);
    }

    private Reply quickWhy(JobImage job) {
        return Reply.json(
                new WhyShape(controller)
                        .why(job, Optional.empty(), Optional.empty(), Optional.empty()));
    }

    private Reply whyOnFork(Request request) {
        // The job may have started while the request waited for its turn.
        JobImage job = JobNumbers.job(request, controller.views());
        if (!JobShape.waits(job)) {
            return quickWhy(job);
        }
        Advisor advisor = Advisor.over(Asking.await(controller.image()), controller.now());
        Optional<Standing> standing = advisor.standing(job.id());
        Optional<Advice> advice = advisor.waiting(job.id());
        Optional<StartEstimate> start = start(job.id());
        return Reply.json(new WhyShape(controller).why(job, advice, standing, start));
    }

    private static EstimateCalibration calibration(Calibration known) {
        boolean any = known.starts() > 0;
        return new EstimateCalibration(
                V1,
                "EstimateCalibration",
                known.starts(),
                known.open(),
                known.before(),
                known.byMedian(),
                known.after(),
                any ? known.insideRatio() : null,
                any
                        ? new EstimateCalibration.PinballLoss(
                                known.meanSeconds(known.pinball10Millis()),
                                known.meanSeconds(known.pinball50Millis()),
                                known.meanSeconds(known.pinball90Millis()))
                        : null);
    }

    private JobSpec job(Request request, long now) {
        Views views = controller.views();
        Tree body = Bodies.tree(request);
        if (!(RepeatedJob.source(body).orElse(null) instanceof String earlier)) {
            return Bodies.job(request, now, views);
        }
        // An estimate does not need the job's upload, and must not renew it.
        return new RepeatedJob(controller, Optional.empty())
                .of(
                        JobNumbers.job(JobNumbers.of(earlier, views), views),
                        (Tree.Entries) body,
                        request);
    }

    private Reply estimate(Request request) {
        long now = controller.now();
        JobSpec spec = AdmittedCommand.preview(controller, job(request, now));
        StateImage image = Asking.await(controller.image());
        Advisor advisor = Advisor.over(image, now);
        Optional<Rejection> refusal = advisor.refuses(spec);
        if (refusal.isPresent()) {
            throw new ProblemException(Problem.of(refusal.get(), controller.views()));
        }
        Advice advice = advisor.estimate(spec);
        boolean startsNow = !advice.startsNow().isEmpty();
        EstimatedStart start =
                startsNow
                        ? null
                        : JobShape.estimate(
                                controller
                                        .views()
                                        .calibrated(
                                                JobEnd.forecast(
                                                                image,
                                                                controller.views(),
                                                                now,
                                                                Forecast.DEFAULT_STEPS)
                                                        .submitted(spec)),
                                now);
        List<Estimate.WorkerPlace> place = new ArrayList<>();
        for (Allocation worker : advice.startsNow()) {
            place.add(
                    new Estimate.WorkerPlace(
                            worker.rank(),
                            name(image, worker.nodeId()),
                            worker.gpuMilli() / 1000.0));
        }
        return Reply.json(
                new Estimate(
                        V1,
                        "Estimate",
                        spec.name(),
                        startsNow,
                        AdviceShape.blockers(advice, controller.views()),
                        AdviceShape.remedies(advice),
                        AdviceShape.evaluated(advice),
                        advice.reason().map(AdviceShape::reason).orElse(null),
                        advice.reasons().stream().map(AdviceShape::reason).toList(),
                        start,
                        place,
                        new Costs(controller.views(), now).estimate(spec, advice.startsNow())));
    }

    private static String name(StateImage image, int nodeId) {
        return image.nodes().stream()
                .filter(node -> node.id() == nodeId)
                .map((NodeImage node) -> node.spec().name())
                .findFirst()
                .orElse("");
    }
}
