package io.stoker.server.api.tunnel;

import io.stoker.api.job.JobOutputs;
import io.stoker.api.job.OutputListing;
import io.stoker.api.result.ResultStatus;
import io.stoker.model.access.AccessRole;
import io.stoker.model.command.ResultCommand;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.protocol.files.FolderEntry;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultPaths;
import io.stoker.server.api.job.JobNumbers;
import io.stoker.server.api.resource.Names;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Json;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.result.FolderReading;
import io.stoker.server.result.ResultReading;
import io.stoker.server.result.ResultShape;
import io.stoker.server.result.ResultViews;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lists, sends and deletes the result of a job. A request that names a rank, an earlier attempt or
/// a path outside the result gets the folders of one worker.
final class OutputRoutes {
    static final String FILES = "files";
    static final String LIST = "list-outputs";
    static final String LOCATE = "outputs";

    private static final long LIST_SECONDS = 10;
    private static final long OUTPUTS_SECONDS = 2;
    private static final long DELETE_SECONDS = 10;

    private final Controller controller;
    private final Controller whole;
    private final ResultViews results;
    private final TunnelRoutes tunnels;

    /// @param controller as the caller may use it
    OutputRoutes(Controller controller, Controller whole, TunnelRoutes tunnels) {
        this.controller = controller;
        this.whole = whole;
        this.results = new ResultViews(whole.views());
        this.tunnels = tunnels;
    }

    List<Route> routes() {
        return List.of(
                Route.get(
                                "/api/v1/jobs/{id}/outputs",
                                "jobs",
                                "The location of a worker's outputs on its node",
                                this::outputs)
                        .needs(AccessRole.SUBMITTER)
                        .from(Route.Source.LEADER)
                        .query(
                                "rank",
                                "string",
                                "a rank, or a member such as m4; default the first")
                        .query(
                                "attempt",
                                "integer",
                                "one of the job's last attempts; default the newest")
                        .replies(JobOutputs.class),
                outputsRoute("list", "The files in a directory of a job's outputs", this::list)
                        .replies(OutputListing.class),
                outputsRoute(
                                "download",
                                "A job's file as an attachment, or a directory of up to 10,000 files as ZIP",
                                this::download)
                        .query("partial", "boolean", "send what can be read of a partial result")
                        .query(
                                "checkpoint",
                                "boolean",
                                "send its newest checkpoint in place of its result")
                        .audited(),
                Route.delete(
                                "/api/v1/jobs/{id}/outputs",
                                "jobs",
                                "Deletes an ended job's outputs on the nodes where it ran",
                                this::deleteOutputs)
                        .needs(AccessRole.SUBMITTER)
                        .from(Route.Source.LEADER)
                        .audited()
                        .replies(JobOutputs.class),
                Route.post(
                                "/api/v1/jobs/{id}/outputs/accept-partial",
                                "jobs",
                                "Gives up the parts of an ended job's result that cannot be read, so that dependent jobs start",
                                this::acceptPartial)
                        .needs(AccessRole.SUBMITTER)
                        .replies(ResultStatus.class));
    }

    private static Route outputsRoute(String verb, String summary, Route.Handler handler) {
        return Route.get("/api/v1/jobs/{id}/outputs/" + verb, "jobs", summary, handler)
                .needs(AccessRole.SUBMITTER)
                .from(Route.Source.LEADER)
                .query("path", "string", "relative to its outputs; default all of them")
                .query("rank", "string", "a rank, or a member such as m4; default the first")
                .query("attempt", "integer", "one of the job's last attempts; default the newest");
    }

    private Reply acceptPartial(Request request) {
        JobImage job = JobNumbers.job(request, controller.views());
        new Asking(controller)
                .ask(at -> new ResultCommand.AcceptPartial(at, job.id(), Callers.by(request)));
        return Reply.json(ResultShape.of(job, whole.views()).orElse(ResultShape.EMPTY));
    }

    private Reply outputs(Request request) {
        return Reply.json(ask(tunnels.target(request, LOCATE), OUTPUTS_SECONDS));
    }

    /// {@return the path of a request, as a result has it}
    static String path(Request request) {
        return path(request.query());
    }

    static String path(Request.Query query) {
        return Stream.of(query.value("path").orElse("").split("/"))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .collect(Collectors.joining("/"));
    }

    /// {@return the result, unless one worker's node answers the request}
    private Optional<ResultReading> reading(Request request, TunnelRequest target) {
        return reading(
                JobNumbers.job(request, controller.views()),
                request.query(),
                target,
                (job, attempt) -> ResultReading.of(whole, job, attempt));
    }

    Optional<ResultReading> reading(
            JobImage job,
            Request.Query query,
            TunnelRequest target,
            BiFunction<JobImage, AttemptImage, Optional<ResultReading>> reader) {
        controller.requireAccess(target);
        if (query.value("rank").isPresent()
                || query.value("path").filter(path -> path.startsWith("/")).isPresent()) {
            return Optional.empty();
        }
        Optional<ResultReading> reading =
                job.attempts().stream()
                        .filter(attempt -> attempt.epoch() == target.epoch())
                        .findAny()
                        .flatMap(attempt -> reader.apply(job, attempt));
        // The node knows when and why it has deleted files, and has those of the upload.
        if (reading.isPresent()
                && reading.get().below(path(query)).isEmpty()
                && (reading.get().missing().isEmpty() || reading.get().isGone())
                && results.isUp(target.nodeId())) {
            reading.get().close();
            return Optional.empty();
        }
        return reading;
    }

    /// {@return a tunnel that sends an archive}
    ///
    /// @param exact whether the client reads times and hard links
    Duplex open(Request request, boolean exact) {
        TunnelRequest target = tunnels.target(request, FILES);
        if (request.query().flag("checkpoint")) {
            return openCheckpoint(request, target, exact);
        }
        return tunnels.connect(
                request.caller(),
                target,
                () ->
                        reading(request, target)
                                .map(reading ->
                                        LocalTunnel.open(frames ->
                                                send(reading, request.query(), exact, frames))));
    }

    private Duplex openCheckpoint(Request request, TunnelRequest target, boolean exact) {
        controller.requireAccess(target);
        requireWholeCheckpoint(request.query());
        JobImage job = JobNumbers.job(request, controller.views());
        var reading = new FolderReading(whole, path(request), exact);
        return tunnels.connect(
                request.caller(),
                target,
                () -> Optional.of(LocalTunnel.open(frames -> reading.sendCheckpoint(job, frames))));
    }

    static void requireWholeCheckpoint(Request.Query query) {
        for (String name : List.of("rank", "attempt", "partial")) {
            if (query.value(name).isPresent()) {
                throw Problem.parameter(name, "the newest checkpoint is sent whole; leave it out");
            }
        }
    }

    /// Sends an archive, and closes the reading.
    void send(ResultReading reading, Request.Query query, boolean exact, Frames frames)
            throws IOException {
        try (reading) {
            if (refusal(reading, path(query), query.flag("partial")).orElse(null)
                    instanceof String why) {
                throw new IOException(reading.resumeNodes(whole).orElse(why));
            }
            reading.send(path(query), exact, frames);
        }
    }

    private static Optional<String> refusal(ResultReading reading, String path, boolean partial) {
        List<MergedResult.Item> items = reading.below(path);
        if (!reading.missing().isEmpty() && (!partial || items.isEmpty())) {
            return Optional.of(
                    reading.below("").isEmpty()
                            ? reading.missing().getFirst()
                            : "its result is partial: %s; `--partial` copies the rest"
                                    .formatted(reading.missing().getFirst()));
        }
        if (!path.isEmpty() && items.isEmpty()) {
            return Optional.of("there is no '%s' in its result".formatted(path));
        }
        return Optional.of(
                        "'%s': expected a file or folder, found a link; name its target"
                                .formatted(path))
                .filter(_ -> !path.isEmpty() && items.getFirst().is(ResultEntry.Kind.LINK));
    }

    private Reply download(Request request) {
        JobImage job = JobNumbers.job(request, controller.views());
        try {
            return FileDownload.reply(
                    "job-" + job.id() + "-outputs",
                    Math.max(job.submittedAt(), job.finishedAt()),
                    request.query().value("path").orElse(""),
                    () -> open(request, false));
        } catch (IOException failed) {
            throw tunnels.unreachable(tunnels.target(request, FILES), failed);
        }
    }

    private Reply list(Request request) {
        TunnelRequest target = tunnels.target(request, LIST);
        String path = path(request);
        List<FolderEntry> entries;
        Optional<String> missing;
        if (reading(request, target).orElse(null) instanceof ResultReading reading) {
            try (reading) {
                entries = entries(reading.below(path), path, target);
                missing = reading.missing().stream().findFirst();
            }
        } else {
            List<String> words = answer(target, LIST_SECONDS).words();
            entries =
                    words.stream()
                            .filter(word ->
                                    !word.isEmpty() && FolderEntry.deletionIn(word).isEmpty())
                            .map(FolderEntry::parse)
                            .toList();
            missing = words.stream().findFirst().flatMap(FolderEntry::deletionIn);
        }
        return Reply.json(
                new OutputListing(
                        Names.node(controller.views(), target.nodeId()),
                        entries.stream()
                                .limit(FolderEntry.MAX_LISTED)
                                .map(one ->
                                        new OutputListing.Entry(
                                                one.name(),
                                                one.type(),
                                                one.bytes(),
                                                Json.time(one.modifiedAt())))
                                .toList(),
                        entries.size() > FolderEntry.MAX_LISTED,
                        missing.orElse(null)));
    }

    private List<FolderEntry> entries(
            List<MergedResult.Item> items, String path, TunnelRequest target) {
        if (!path.isEmpty() && (items.isEmpty() || !items.getFirst().is(ResultEntry.Kind.FOLDER))) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNKNOWN_FILE,
                            "job %d: '%s': expected a folder, found %s"
                                    .formatted(
                                            target.jobId(),
                                            path,
                                            items.isEmpty() ? "none" : "a file")));
        }
        return items.stream()
                .filter(item -> ResultPaths.text(ResultPaths.parent(item.path())).equals(path))
                .limit(FolderEntry.MAX_LISTED + 1)
                .map(item ->
                        new FolderEntry(
                                ResultPaths.text(
                                        item.path().substring(item.path().lastIndexOf('/') + 1)),
                                item.is(ResultEntry.Kind.FILE)
                                        ? "file"
                                        : item.is(ResultEntry.Kind.FOLDER) ? "folder" : "other",
                                item.entry().getSize(),
                                TimeUnit.NANOSECONDS.toMillis(item.entry().getModifiedNanos())))
                .toList();
    }

    private Reply deleteOutputs(Request request) {
        return Reply.json(deletion().deleteOne(JobNumbers.job(request, controller.views())));
    }

    OutputDeletion deletion() {
        return new OutputDeletion(
                controller, whole, tunnels, target -> ask(target, DELETE_SECONDS));
    }

    private JobOutputs ask(TunnelRequest target, long seconds) {
        List<String> words = answer(target, seconds).words();
        return new JobOutputs(
                tunnels.rank(target),
                Names.node(controller.views(), target.nodeId()),
                words.getFirst(),
                words.size() > 1 ? words.get(1) : null);
    }

    private Frames.Frame answer(TunnelRequest target, long seconds) {
        CompletableFuture<Duplex> opened = controller.tunnel(target);
        try (Frames frames = Frames.over(opened.get(seconds, TimeUnit.SECONDS))) {
            return ChunkSender.expect(frames, Frames.Type.EXIT);
        } catch (IOException
                | ExecutionException
                | TimeoutException
                | InterruptedException failed) {
            opened.thenAccept(Duplex::close);
            throw tunnels.unreachable(
                    target, failed instanceof IOException ? failed : failed.getCause());
        }
    }
}
