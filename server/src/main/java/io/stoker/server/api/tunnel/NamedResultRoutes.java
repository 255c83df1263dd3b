package io.stoker.server.api.tunnel;

import io.stoker.api.result.ResultVersions;
import io.stoker.api.result.SaveRequest;
import io.stoker.api.result.ShareRequest;
import io.stoker.model.VersionName;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.User;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.edge.Duplex;
import io.stoker.model.feature.JobInputs;
import io.stoker.model.image.JobImage;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.result.NamedResult;
import io.stoker.model.result.Provenance;
import io.stoker.model.result.Version;
import io.stoker.server.access.Identity;
import io.stoker.server.access.NotAllowedException;
import io.stoker.server.api.job.JobNumbers;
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
import io.stoker.server.port.Controller;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.result.FolderReading;
import io.stoker.server.result.ResultViews;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// `/api/v1/results`. Operators see every result, but read only those that are open to them.
final class NamedResultRoutes {
    private static final String ALL = "/api/v1/results";
    private static final String ONE = ALL + "/{name}";
    private static final String TAG = "jobs";

    private final Controller controller;
    private final Controller whole;
    private final ResultViews results;
    private final NamedResultShape shape;
    private final TunnelRoutes tunnels;

    /// @param controller as the caller may use it
    NamedResultRoutes(Controller controller, Controller whole, TunnelRoutes tunnels) {
        this.controller = controller;
        this.whole = whole;
        this.results = new ResultViews(whole.views());
        this.shape = new NamedResultShape(results);
        this.tunnels = tunnels;
    }

    List<Route> routes() {
        Stream<Route> ofVersion =
                Stream.concat(
                                Stream.of(
                                        Route.get(
                                                        ONE,
                                                        TAG,
                                                        "A named result with its versions",
                                                        this::get)
                                                .replies(ResultVersions.class),
                                        Route.delete(
                                                ONE,
                                                TAG,
                                                "Deletes a version, or all versions",
                                                this::delete)),
                                fileRoutes())
                        .map(route -> route.query("version", "integer", "only this version"));
        Stream<Route> shares =
                Stream.of(
                                Route.post(
                                        ONE + "/share",
                                        TAG,
                                        "Lets users, or the jobs and members of queues, read a result",
                                        request -> share(request, true)),
                                Route.post(
                                        ONE + "/unshare",
                                        TAG,
                                        "Ends their access",
                                        request -> share(request, false)))
                        .map(route ->
                                route.takes(ShareRequest.class).replies(ResultVersions.class));
        return Stream.of(
                        Stream.of(
                                Route.get(
                                                ALL,
                                                TAG,
                                                "The named results that you may see",
                                                this::list)
                                        .paged()
                                        .lists(ResultVersions.class),
                                Route.post(
                                                ONE + "/versions",
                                                TAG,
                                                "Begins to save a job's result or checkpoint as its user's next version",
                                                this::save)
                                        .takes(SaveRequest.class)
                                        .replies(ResultVersions.class)),
                        Stream.concat(ofVersion, shares)
                                .map(route ->
                                        route.query("owner", "string", "default the caller")
                                                .query(
                                                        "user",
                                                        "string",
                                                        "the default owner, as in a submission")))
                .flatMap(Function.identity())
                .map(route -> route.needs(AccessRole.SUBMITTER).from(Route.Source.LEADER))
                .toList();
    }

    private Stream<Route> fileRoutes() {
        return Stream.of(
                        Route.get(
                                        ONE + "/files",
                                        TAG,
                                        "With `Upgrade: stoker-tunnel`: sends a version's files",
                                        this::files)
                                .query(
                                        "exact",
                                        "boolean",
                                        "also send times and hard links, for a client that reads them"),
                        Route.get(
                                ONE + "/download",
                                TAG,
                                "A version's file as an attachment, or a directory of up to 10,000 files as ZIP",
                                this::download))
                .map(route ->
                        route.query("path", "string", "relative to the version; default all of it")
                                .audited());
    }

    private boolean reads(Identity who, NamedResult result) {
        Views views = whole.views();
        return !who.isGuest()
                && (who.unlimited()
                        || result.names(who.user())
                        || views.queues().stream()
                                .map(QueueSpec::name)
                                .filter(queue ->
                                        who.uses(queue)
                                                && result.queues()
                                                        .anyMatch(
                                                                QueuePath.upward(queue)::contains))
                                .map(views::admission)
                                .anyMatch(rules ->
                                        rules.members().isEmpty()
                                                || rules.hasMember(who.user(), views::user)));
    }

    private boolean sees(Identity who, NamedResult result) {
        return !result.shown().isEmpty()
                && (who.everywhere() && who.role().includes(AccessRole.OPERATOR)
                        || reads(who, result));
    }

    private static String name(Request request) {
        try {
            return VersionName.requireName("name", request.pathValue("name"));
        } catch (IllegalArgumentException wrong) {
            throw new ProblemException(
                    Problem.of(ProblemCode.INVALID_PARAMETER, String.valueOf(wrong.getMessage())));
        }
    }

    private static VersionName named(Request request) {
        Optional<Long> number = request.query().number("version").map(Number::longValue);
        if (number.filter(one -> one < 1 || one > Integer.MAX_VALUE).isPresent()) {
            throw Problem.parameter("version", "expected a number from 1, found " + number.get());
        }
        return allVersions(request).withNumber(number.orElse(0L).intValue());
    }

    private static VersionName allVersions(Request request) {
        return new VersionName(
                request.query().value("owner").orElseGet(() -> Callers.submitter(request)),
                name(request),
                0);
    }

    /// A result that the caller may not see is one that does not exist.
    private NamedResult find(Request request, VersionName name) {
        return results.named(name.id())
                .filter(result ->
                        sees(request.caller(), result) && result.version(name.number()).isPresent())
                .orElseThrow(() ->
                        new ProblemException(
                                Problem.of(
                                        ProblemCode.UNKNOWN_RESULT,
                                        "there is no result %.200s that you may read; `stoker results` lists them"
                                                .formatted(name.text()))));
    }

    private Reply list(Request request) {
        List<NamedResult> seen =
                whole.views().resources(NamedResult.KIND, NamedResult.class).stream()
                        .filter(one -> sees(request.caller(), one))
                        .toList();
        return Listing.of(request.query())
                .page(
                        "ResultList",
                        whole.views().index(),
                        Listing.search(request, seen, one -> one.subject().id()),
                        one -> shape.of(one, one.version(0).stream().toList()));
    }

    private Reply get(Request request) {
        return shown(request, named(request));
    }

    private Reply shown(Request request, VersionName name) {
        NamedResult result = find(request, name);
        return Reply.json(
                shape.of(
                        result,
                        name.number() == 0
                                ? result.shown().reversed()
                                : result.version(name.number()).stream().toList()));
    }

    private Reply save(Request request) {
        String name = name(request);
        SaveRequest asked =
                Bodies.fields(
                        request,
                        fields -> {
                            if (!fields.has("job")) {
                                fields.missing("job", "expected the number of a job");
                            }
                            return new SaveRequest(
                                    fields.text("job").orElse(""),
                                    fields.truth("checkpoint").orElse(false));
                        });
        JobImage shown =
                JobNumbers.job(
                        JobNumbers.of(asked.job().toString(), controller.views()),
                        controller.views());
        controller.requireAccess(new TunnelRequest(0, shown.id(), 0, 0, OutputRoutes.FILES, ""));
        Provenance from =
                Boolean.TRUE.equals(asked.checkpoint()) ? ofCheckpoint(shown) : ofResult(shown);
        var version = new VersionName(shown.spec().user(), name, 0);
        long number =
                new Asking(controller)
                        .ask(at -> new NamedResultCommand.SaveResult(at, version, from))
                        .subject();
        return shown(request, version.withNumber((int) number));
    }

    private static Provenance ofCheckpoint(JobImage job) {
        return job.checkpoints()
                .newest()
                .filter(_ -> JobInputs.hasOutputs(job.spec()))
                .map(saved -> Provenance.ofCheckpoint(job.id(), job.spec(), saved))
                .orElseThrow(() -> refused(job, "it has reported no checkpoint"));
    }

    private Provenance ofResult(JobImage job) {
        if (job.tasks().isPresent()) {
            throw refused(job, "it is an array; name one of its tasks");
        }
        if (!job.state().terminal()) {
            throw refused(
                    job,
                    "its result can be saved once it has ended; `--checkpoint` saves its checkpoint");
        }
        return Provenance.ofRun(job.id(), job.spec(), results.of(job).current().number());
    }

    private static ProblemException refused(JobImage job, String why) {
        return new ProblemException(
                Problem.of(new Rejection.WrongState(job.id(), job.state(), why)));
    }

    private Reply share(Request request, boolean shares) {
        VersionName name = allVersions(request);
        List<String> with = Bodies.fields(request, NamedResultRoutes::with);
        find(request, name);
        new Asking(controller)
                .change(
                        request,
                        UnaryOperator.identity(),
                        at -> new NamedResultCommand.ShareResult(at, name, with, shares));
        return shown(request, name);
    }

    private static List<String> with(Fields fields) {
        List<String> with = fields.texts("with").orElse(List.of());
        if (with.isEmpty() || with.size() > NamedResult.MAX_SHARES) {
            fields.wrong(
                    "with",
                    "expected 1 to %d users and queues, such as [ada, queue:nlp], found %d"
                            .formatted(NamedResult.MAX_SHARES, with.size()));
        }
        with.stream()
                .filter(one -> !one.matches("[^\\p{Cntrl}\\s,]{1,%d}".formatted(User.MAX_NAME)))
                .limit(1)
                .forEach(one ->
                        fields.wrong(
                                "with",
                                "expected USER or queue:QUEUE, of at most %d characters without spaces, found '%.100s'"
                                        .formatted(User.MAX_NAME, one)));
        return with;
    }

    private Reply delete(Request request) {
        VersionName name = named(request);
        find(request, name);
        new Asking(controller).ask(at -> new NamedResultCommand.DeleteResult(at, name));
        return Reply.empty(204);
    }

    private Version readable(Request request) {
        VersionName name = named(request);
        NamedResult result = find(request, name);
        if (!reads(request.caller(), result)) {
            throw new NotAllowedException(
                    "%s has not shared %s with you".formatted(name.owner(), name.name()));
        }
        Version version = result.version(name.number()).orElseThrow();
        if (version.state() != Version.State.READY) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNKNOWN_FILE,
                            "%s %s"
                                    .formatted(
                                            name.withNumber(version.number()).text(),
                                            version.isFailed()
                                                    ? "has no files: " + version.problem()
                                                    : "is still being saved; try again")));
        }
        return version;
    }

    private Duplex open(Request request, Version version, boolean exact) {
        var reading = new FolderReading(whole, OutputRoutes.path(request), exact);
        VersionName name = named(request);
        return tunnels.connect(
                request.caller(),
                new TunnelRequest(0, version.from().jobId(), 0, 0, OutputRoutes.FILES, ""),
                () ->
                        Optional.of(
                                LocalTunnel.open(
                                        frames -> reading.sendVersion(name, version, frames))));
    }

    private Reply files(Request request) {
        TunnelRoutes.requireUpgrade(request);
        return new Reply.Tunnel(open(request, readable(request), request.query().flag("exact")));
    }

    private Reply download(Request request) {
        Version version = readable(request);
        try {
            return FileDownload.reply(
                    name(request) + "-" + version.number(),
                    version.savedAt(),
                    OutputRoutes.path(request),
                    () -> open(request, version, false));
        } catch (IOException failed) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNKNOWN_FILE,
                            "%s: %s".formatted(named(request).text(), failed.getMessage())));
        }
    }
}
