package io.stoker.server.api.lab;

import io.stoker.api.ApiVersion;
import io.stoker.api.policy.Lab;
import io.stoker.api.policy.LabChanges;
import io.stoker.model.access.AccessRole;
import io.stoker.server.access.Caller;
import io.stoker.server.access.IssuerConfig;
import io.stoker.server.api.policy.AdmissionFields;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.view.Views;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.SubmitterClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// `/api/v1/lab`.
public record LabRoutes(Asking asking, Caller caller, Optional<IssuerConfig> issuer)
        implements ResourceApi {

    private static final String PATH = "/api/v1/lab";
    private static final String TAG = "cluster";

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                PATH,
                                TAG,
                                "The policy, queues, prices, pools and reservations as one document",
                                _ -> Reply.json(export()))
                        .needsClusterWide(AccessRole.VIEWER)
                        .replies(Lab.class),
                Route.post(PATH, TAG, "Sets what the document names, all or nothing", this::apply)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .query(
                                "dryRun",
                                "boolean",
                                "check it, show the difference, and change nothing")
                        .query("prune", "boolean", "remove what the document's sections lack")
                        .query(
                                "belowUse",
                                "boolean",
                                "let quotas and limits fall below what jobs use")
                        .takesFile(Lab.class)
                        .replies(LabChanges.class));
    }

    private Lab export() {
        Views views = asking.controller().views();
        var queues = new TreeMap<String, Object>();
        views.queues().forEach(queue -> queues.put(queue.name(), QueueSection.write(queue)));
        var pools = new TreeMap<String, Object>();
        views.pools()
                .forEach(pool ->
                        pools.put(
                                pool.name(),
                                PoolSection.write(pool.spec(), caller.identity().unlimited())));
        var reservations = new TreeMap<String, Object>();
        views.reservations()
                .forEach(one ->
                        reservations.put(one.spec().name(), ReservationSection.write(one.spec())));
        return new Lab(
                ApiVersion.V1,
                "Lab",
                PolicySection.write(views.policy()),
                queues,
                PriceSection.write(views.prices(), asking.controller().now()),
                pools,
                reservations);
    }

    private Reply apply(Request request) {
        var plan =
                new LabPlan(
                        asking.controller().views(),
                        asking.controller().now(),
                        Callers.by(request),
                        request.query().flag("prune"));
        List<FileProblem> problems = new ArrayList<>();
        new LabReader(
                        plan,
                        new QueueSection(
                                plan,
                                new AdmissionFields(plan.views, issuer),
                                request.query().flag("belowUse")),
                        new PoolSection(plan, caller.identity().unlimited()),
                        new SubmitterClock(plan.now, () -> Bodies.zone(request)),
                        problems)
                .read(Bodies.tree(request));
        try {
            plan.command(plan.now);
        } catch (IllegalArgumentException tooMany) {
            throw Problem.parameter("body", String.valueOf(tooMany.getMessage()));
        }
        if (!problems.isEmpty()) {
            throw new ProblemException(Problem.ofFields(problems));
        }
        boolean applies = !plan.changes.isEmpty() && !request.query().flag("dryRun");
        if (applies) {
            asking.ask(plan::command);
            request.auditParts(
                    plan.changes.stream()
                            .map(change ->
                                    String.join(" ", change.action(), change.kind(), change.name())
                                            .strip())
                            .map(part ->
                                    new Request.AuditedPart(
                                            "POST " + request.path() + " " + part, 0))
                            .toList());
        } else if (!plan.changes.isEmpty()) {
            asking.dryRun(plan::command);
        }
        return Reply.json(
                new LabChanges(
                        ApiVersion.V1,
                        "LabChanges",
                        applies,
                        plan.losses,
                        plan.changes,
                        plan.notes));
    }
}
