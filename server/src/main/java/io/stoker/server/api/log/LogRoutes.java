package io.stoker.server.api.log;

import io.stoker.api.explain.LastError;
import io.stoker.api.job.LogLines;
import io.stoker.api.job.LogPieces;
import io.stoker.api.stream.LogChanges;
import io.stoker.api.stream.LogPages;
import io.stoker.model.access.AccessRole;
import io.stoker.server.api.job.JobNumbers;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import java.util.List;

/// The logs of a job's workers, by bytes and by lines.
public final class LogRoutes implements ResourceApi {
    private static final String TAG = "jobs";

    private final Views views;
    private final LogReads logs;
    private final LineReads lines;
    private final LastErrorReads errors;
    private final LogDownload download;
    private final ChangeReads changes;

    public LogRoutes(Controller controller) {
        this.views = controller.views();
        this.logs = new LogReads(controller);
        var nodes = new LineQuestions(controller::readLines);
        this.lines = new LineReads(controller, nodes);
        this.errors = new LastErrorReads(controller, nodes);
        this.download = new LogDownload(controller);
        this.changes = new ChangeReads(views);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/jobs/{id}/logs",
                                TAG,
                                "A job's logs, as text or JSON",
                                request -> logs.read(request, JobNumbers.job(request, views)))
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .query(
                                "rank",
                                "string",
                                "a rank, a role such as server or server.1, a member such as m4, or all (default)")
                        .query("attempt", "integer", "which attempt, default the newest")
                        .query("epoch", "integer", "which attempt, by its epoch")
                        .query("offset", "integer", "bytes from the start, negative from the end")
                        .query("limit", "integer", "bytes per rank, default 256 KiB, at most 1 MiB")
                        .query("tail", "integer", "only this many lines from the end")
                        .replies(LogPieces.class),
                Route.get(
                                "/api/v1/jobs/{id}/logs/download",
                                TAG,
                                "A job's whole log as an attachment, rank after rank",
                                request -> download.reply(request, JobNumbers.job(request, views)))
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .query(
                                "rank",
                                "string",
                                "a rank, a member such as m4, or all (default) of at most 64")
                        .query("attempt", "integer", "which attempt, default the newest")
                        .query("epoch", "integer", "which attempt, by its epoch"),
                linesRoute(),
                setRoute(),
                Route.get(
                                "/api/v1/jobs/{id}/last-error",
                                TAG,
                                "The last error in the log of a failed attempt; for those who may read the log",
                                errors::read)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .replies(LastError.class),
                changes(
                        "/api/v1/jobs/{id}",
                        TAG,
                        "Which tasks of an array have more to read",
                        changes::ofArray),
                changes(
                        "/api/v1/services/{name}",
                        "services",
                        "Which replicas have more to read",
                        changes::ofService));
    }

    private Route linesRoute() {
        return ofLines(
                        Route.get(
                                "/api/v1/jobs/{id}/lines",
                                TAG,
                                "The log lines of a job's workers, in time order",
                                lines::read))
                .query("follow", "boolean", "holds back an incomplete last line until it ends")
                .replies(LogLines.class);
    }

    private Route setRoute() {
        return ofLines(
                        Route.get(
                                "/api/v1/lines",
                                TAG,
                                "The log lines of many jobs, job after job",
                                request -> new SetRead(lines, request, views).reply()))
                .query(
                        "jobs",
                        "string",
                        "up to 200 ids such as 12,14_7, or a workflow's run such as w12; an array stands for its tasks. ID.ATTEMPT.CURSOR continues one log, and begins it with an empty CURSOR")
                .query("ended", "boolean", "stops before the first of `jobs` that has not ended")
                .query(
                        "follow",
                        "boolean",
                        "as for one job; `log-changes` then reports the next output")
                .query("tasks", "string", "only these indices of an array, such as 0-99")
                .replies(LogPages.class);
    }

    private static Route ofLines(Route route) {
        return route.needs(AccessRole.VIEWER)
                .from(Route.Source.LEADER)
                .query(
                        "rank",
                        "string",
                        "ranks such as 3 or 0-7,12, a member such as m4, or all (default); at most 64")
                .query("attempt", "integer", "which attempt, default the newest")
                .query("epoch", "integer", "which attempt, by its epoch")
                .query("since", "string", "how long ago, such as 10m, or a time")
                .query(
                        "grep",
                        "string",
                        "only lines with this regular expression in their first 4,096 characters")
                .query("tail", "integer", "only this many lines of each rank")
                .query("cursor", "string", "continues where an earlier response ended");
    }

    private static Route changes(String path, String tag, String summary, Route.Handler handler) {
        return Route.get(path + "/log-changes", tag, summary, handler)
                .needs(AccessRole.VIEWER)
                .from(Route.Source.LEADER)
                .query("cursor", "string", "continues where an earlier response ended")
                .replies(LogChanges.class);
    }
}
