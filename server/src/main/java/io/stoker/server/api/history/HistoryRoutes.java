package io.stoker.server.api.history;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.history.PastAttempt;
import io.stoker.api.history.UsageReport;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.cost.Cost;
import io.stoker.model.cost.Curve;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.NodeImage;
import io.stoker.model.measure.WorkerTotal;
import io.stoker.server.api.job.JobNumbers;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.cost.MeasuredTotals;
import io.stoker.server.history.HistoryReader;
import io.stoker.server.history.Usage;
import io.stoker.server.history.UsageQuery;
import io.stoker.server.history.label.LabelRows;
import io.stoker.server.http.Json;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.TimeRange;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// `/api/v1/usage`, and all attempts of a job.
public record HistoryRoutes(Controller controller) implements ResourceApi {

    private static final String LABEL = "label:";
    private static final int MAX_ATTEMPTS = 10_000;

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/usage",
                                "cost",
                                "GPU time, energy, carbon and cost, in groups",
                                this::usage)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .query(
                                "by",
                                "string",
                                "user (default), queue or account, gpu-type, hour, day, month or label:KEY; several separated by commas")
                        .query(
                                "since",
                                "string",
                                "such as 2026-11, 2026-11-01 or 7d; default the start of the history")
                        .query("until", "string", "default now")
                        .query(
                                "zone",
                                "string",
                                "time zone for days, months, and times that have none, such as Europe/Berlin; default UTC")
                        .query("user", "string", "only this user")
                        .query("queue", "string", "only this queue and those below it")
                        .replies(UsageReport.class),
                Route.get(
                                HistoryPeers.PATH,
                                "cluster",
                                "With `Upgrade: stoker-tunnel`: sends the history to a controller whose own has more gaps",
                                request -> HistoryPeers.send(request, history()))
                        .needs(AccessRole.SUBMITTER)
                        .from(Route.Source.SELF)
                        .query(
                                "gaps",
                                "string",
                                "those of the caller, as FROM-UNTIL in epoch milliseconds, separated by commas")
                        .query(
                                "index",
                                "integer",
                                "the command of the journal that the history must have reached"),
                Route.get(
                                "/api/v1/jobs/{id}/attempts",
                                "jobs",
                                "A job's newest 10,000 ended attempts, oldest first",
                                this::attempts)
                        .needs(AccessRole.VIEWER)
                        .paged()
                        .lists(PastAttempt.class));
    }

    private HistoryReader history() {
        return controller
                .views()
                .history()
                .orElseThrow(() ->
                        new ProblemException(
                                Problem.of(
                                        ProblemCode.HISTORY_OFF,
                                        "history: expected a database, found off")));
    }

    private Reply attempts(Request request) {
        JobImage job = JobNumbers.job(request, controller.views());
        return Listing.of(request.query())
                .page(
                        "PastAttemptList",
                        controller.views().index(),
                        history().attempts(job, MAX_ATTEMPTS).stream()
                                .map(one -> controller.views().shown(job, one))
                                .toList(),
                        one ->
                                new PastAttempt(
                                        one.number(),
                                        one.workers(),
                                        time(one.placedAt()),
                                        Json.time(one.startedAt()),
                                        time(one.endedAt()),
                                        one.cause(),
                                        one.message()));
    }

    private Reply usage(Request request) {
        Request.Query asked = request.query();
        long now = controller.now();
        TimeRange range = TimeRange.of(asked, now);
        List<UsageQuery.Group> by =
                Arrays.stream(asked.value("by").orElse("user").split(","))
                        .map(HistoryRoutes::group)
                        .distinct()
                        .toList();
        UsageQuery.Report report;
        try {
            report =
                    history()
                            .usage(
                                    new UsageQuery(
                                            by,
                                            range.sinceAt(),
                                            Math.min(range.untilAt(), now + Curve.HOUR_MILLIS),
                                            range.zone(),
                                            asked.value("user"),
                                            asked.value("queue"),
                                            label(asked.value("by").orElse(""))),
                                    totals());
        } catch (IllegalArgumentException tooMany) {
            throw Problem.parameter("by", String.valueOf(tooMany.getMessage()));
        }
        List<UsageReport.Item> items =
                report.rows().entrySet().stream()
                        .sorted(
                                Map.Entry.comparingByKey((a, b) ->
                                        Arrays.compare(
                                                a.toArray(String[]::new),
                                                b.toArray(String[]::new))))
                        .map(row -> item(by, row.getKey(), row.getValue()))
                        .toList();
        return Reply.json(
                new UsageReport(
                        V1,
                        "UsageReport",
                        Json.time(Math.max(0, report.sinceAt())),
                        time(report.untilAt()),
                        range.isRounded(report.sinceAt(), report.untilAt(), now),
                        range.zone().getId().equals("Z") ? "UTC" : range.zone().getId(),
                        items,
                        item(
                                List.of(),
                                List.of(),
                                report.rows().values().stream().reduce(Usage.ZERO, Usage::plus)),
                        report.gaps().stream()
                                .map(gap ->
                                        new UsageReport.Gap(
                                                Json.time(gap.fromAt()), time(gap.untilAt())))
                                .toList()));
    }

    private static String time(long at) {
        return Objects.requireNonNullElse(Json.time(at), Instant.EPOCH.toString());
    }

    /// {@return the KEY of `label:KEY`; empty without that group}
    private static String label(String by) {
        List<String> keys =
                Arrays.stream(by.split(","))
                        .map(String::strip)
                        .filter(word -> word.startsWith(LABEL))
                        .map(word -> word.substring(LABEL.length()))
                        .toList();
        if (keys.size() > 1 || !keys.stream().allMatch(LabelRows::isKept)) {
            throw Problem.parameter(
                    "by", "expected one label that users set, such as label:project, found " + by);
        }
        return keys.isEmpty() ? "" : keys.getFirst();
    }

    private static UsageQuery.Group group(String word) {
        if (word.strip().startsWith(LABEL)) {
            return UsageQuery.Group.LABEL;
        }
        if (word.strip().equalsIgnoreCase("account")) {
            return UsageQuery.Group.QUEUE;
        }
        return Arrays.stream(UsageQuery.Group.values())
                .filter(one -> one != UsageQuery.Group.LABEL)
                .filter(one ->
                        one.name().replace("_", "").equalsIgnoreCase(word.strip().replace("-", "")))
                .findFirst()
                .orElseThrow(() ->
                        Problem.parameter(
                                "by",
                                "expected user, queue, gpu-type, hour, day, month or label:KEY, found "
                                        + word));
    }

    private static UsageReport.Item item(
            List<UsageQuery.Group> by, List<String> names, Usage usage) {
        Map<UsageQuery.Group, String> name = new EnumMap<>(UsageQuery.Group.class);
        for (int i = 0; i < by.size(); i++) {
            name.put(by.get(i), names.get(i));
        }
        Cost cost = usage.cost();
        var measured = MeasuredTotals.of(usage.measured(), null);
        boolean priced = cost.dollars().isPresent();
        return new UsageReport.Item(
                name.get(UsageQuery.Group.USER),
                name.get(UsageQuery.Group.QUEUE),
                name.get(UsageQuery.Group.GPU_TYPE),
                name.get(UsageQuery.Group.HOUR),
                name.get(UsageQuery.Group.DAY),
                name.get(UsageQuery.Group.MONTH),
                name.get(UsageQuery.Group.LABEL),
                usage.jobs(),
                hours(cost.gpuTime()),
                hours(usage.wastedGpuTime()),
                cost.gpuTime() == 0 ? 0 : (double) usage.wastedGpuTime() / cost.gpuTime(),
                cost.energyKwh(),
                cost.carbonKg().isPresent() ? cost.carbonKg().getAsDouble() : null,
                priced ? cost.dollars().getAsDouble() : null,
                priced ? usage.wastedMicroDollars() / 1e6 : null,
                cost.microDollars() / 1e6,
                hours(cost.gpuTime() - cost.pricedGpuTime()),
                measured.measuredGpuHours(),
                measured.idleGpuHours(),
                measured.measuredEnergyKwh());
    }

    private static double hours(long gpuTime) {
        return GpuTime.gpuSeconds(gpuTime) / 3_600;
    }

    private Map<Integer, List<WorkerTotal>> totals() {
        Views views = controller.views();
        return views.nodes().stream()
                .collect(Collectors.toMap(NodeImage::id, node -> views.totals(node.id())));
    }
}
