package io.stoker.server.api.tunnel;

import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Rejection;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.model.event.NamedResultChanged;
import io.stoker.model.event.ResultChanged;
import io.stoker.model.feature.KubeNodes;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.RunResult;
import io.stoker.model.worker.WorkerState;
import io.stoker.protocol.files.ChunkSender;
import io.stoker.server.access.Caller;
import io.stoker.server.access.Identity;
import io.stoker.server.api.job.JobNumbers;
import io.stoker.server.api.job.JobShape;
import io.stoker.server.api.resource.EventFamily;
import io.stoker.server.api.resource.EventText;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.port.TunnelRequest;
import io.stoker.server.result.ResultViews;
import io.stoker.server.view.Ranks;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Upgrades a request to a tunnel to a worker's agent. The agent does the rest.
public final class TunnelRoutes implements ResourceApi {

    private static final String STDIN = "stdin";
    private static final String STDOUT = "stdout";
    private static final String TASK_FILES = "task-files";
    private static final int MAX_TUNNELS = 2_000;
    private static final int MAX_TUNNELS_OF_USER = 250;
    private static final long RECHECK_MILLIS = 2_000;

    private final Controller controller;
    private final Predicate<Identity> stillLetsIn;
    private final OutputRoutes outputs;
    private final TaskFiles tasks;
    private final NamedResultRoutes named;
    private final Consoles consoles =
            new Consoles(request -> connect(request.caller(), target(request, "exec")));
    private final Map<String, Integer> open = new HashMap<>();

    /// @param stillLetsIn whether a token has neither expired nor been revoked
    public TunnelRoutes(
            Controller controller,
            Controller whole,
            Caller caller,
            Predicate<Identity> stillLetsIn) {
        this.outputs = new OutputRoutes(controller, whole, this);
        this.tasks = new TaskFiles(controller, whole, caller, this, outputs);
        this.named = new NamedResultRoutes(controller, whole, this);
        this.controller = controller;
        this.stillLetsIn = stillLetsIn;
    }

    @Override
    public List<Route> routes() {
        return Stream.of(tunnels(), outputs.routes(), named.routes(), consoles.routes())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public List<EventFamily<?>> events() {
        return List.of(
                new EventFamily<>(
                        ResultChanged.class,
                        e -> EventText.of("the result of job %d changed", e.result().jobId())),
                new EventFamily<>(
                        NamedResultChanged.class,
                        e -> EventText.of("the result %s changed", e.subject().id())));
    }

    /// {@return why the outputs of some of these jobs are not deleted}
    public Map<Long, RuntimeException> deleteOutputs(List<JobImage> jobs) {
        return outputs.deletion().deleteAll(jobs);
    }

    private List<Route> tunnels() {
        return List.of(
                route("exec", "runs a command in a worker"),
                route("stacks", "reads the stacks of a worker's Python processes"),
                route(STDIN, "writes the standard input of a job that waits for it")
                        .query(
                                "attempt",
                                "integer",
                                "one of the job's last attempts; default the newest"),
                route(STDOUT, "reads the unchanged output of a job that `stoker run` has started")
                        .query(
                                "attempt",
                                "integer",
                                "one of the job's last attempts; default the newest"),
                route("port", "connects to a port that a worker listens on")
                        .query("port", "string", "a number, or a name from the job's `ports`"),
                filesRoute(
                        OutputRoutes.FILES,
                        "sends a file or directory that a running or ended job has made"),
                filesRoute(TASK_FILES, "sends the same of each task of an array that has run"));
    }

    private Route filesRoute(String kind, String what) {
        return route(kind, what)
                .query("path", "string", "relative to its outputs, or to its own working directory")
                .query("attempt", "integer", "one of the job's last attempts; default the newest")
                .query("partial", "boolean", "send what can be read of a partial result")
                .query("checkpoint", "boolean", "send its newest checkpoint in place of its result")
                .query(
                        "exact",
                        "boolean",
                        "also send times and hard links, for a client that reads them");
    }

    private Route route(String kind, String what) {
        return Route.get(
                        "/api/v1/jobs/{id}/" + kind,
                        "jobs",
                        "With `Upgrade: stoker-tunnel`: " + what,
                        request -> open(request, kind))
                .needs(AccessRole.SUBMITTER)
                .from(Route.Source.LEADER)
                .audited()
                .query(
                        "rank",
                        "string",
                        "a rank, a role such as server or server.1, or a member such as m4; default the first");
    }

    public static void requireUpgrade(Request request) {
        if (request.header("upgrade").filter(Frames.PROTOCOL::equals).isEmpty()) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.MALFORMED_REQUEST,
                            "Upgrade: expected %s, found %s; a reverse proxy must pass this header on"
                                    .formatted(
                                            Frames.PROTOCOL,
                                            request.header("upgrade").orElse("none"))));
        }
    }

    TunnelRequest target(Request request, String kind) {
        return target(JobNumbers.job(request, controller.views()), request.query(), kind);
    }

    /// Files stay when an attempt has ended.
    TunnelRequest target(JobImage job, Request.Query query, String kind) {
        boolean files =
                List.of(OutputRoutes.FILES, OutputRoutes.LIST, OutputRoutes.LOCATE).contains(kind);
        boolean stored =
                files
                        || kind.equals(STDOUT)
                        || kind.equals(STDIN) && query.value("attempt").isPresent();
        AttemptImage attempt =
                (stored ? attempt(query, job) : job.liveAttempt())
                        .orElseThrow(() ->
                                new ProblemException(
                                        Problem.of(
                                                new Rejection.WrongState(
                                                        job.id(),
                                                        job.state(),
                                                        job.tasks().isPresent()
                                                                ? "it is an array; name one of its tasks"
                                                                : files
                                                                        ? "it has not run, so it has no files"
                                                                        : "exec, attach, stacks and port-forward need a running job"))));
        Allocation worker = worker(query, Ranks.of(job, attempt), files);
        String argument =
                files
                        ? String.join(
                                "\0",
                                job.spec().user(),
                                folder(job, attempt, worker),
                                kind.equals(OutputRoutes.LOCATE)
                                        ? ""
                                        : query.value("path").orElse(""))
                        : kind.equals("port") ? query.value("port").orElse("") : "";
        return new TunnelRequest(
                worker.nodeId(), job.id(), attempt.epoch(), worker.rank(), kind, argument);
    }

    private String folder(JobImage job, AttemptImage attempt, Allocation worker) {
        var results = new ResultViews(controller.views());
        JobResult result = results.of(job);
        int run =
                results.hasOldAgent(worker.nodeId())
                        ? 1
                        : result.runOf(attempt.number()).map(RunResult::number).orElse(1);
        return JobResult.folder(result.folder(), run);
    }

    private static Optional<AttemptImage> attempt(Request.Query query, JobImage job) {
        return query.number("attempt")
                .map(number ->
                        job.attempts().stream()
                                .filter(one -> one.number() == number)
                                .findFirst()
                                .orElseThrow(() ->
                                        Problem.parameter(
                                                "attempt",
                                                "expected one of %s, found %d"
                                                        .formatted(
                                                                job.attempts().stream()
                                                                        .map(AttemptImage::number)
                                                                        .toList(),
                                                                number))))
                .or(() -> JobShape.newest(job));
    }

    ProblemException unreachable(TunnelRequest target, @Nullable Throwable cause) {
        String why =
                cause instanceof IOException known
                        ? known.getMessage()
                        : "its agent did not answer";
        boolean noFile =
                cause instanceof ChunkSender.RefusedException
                        && List.of(OutputRoutes.FILES, OutputRoutes.LIST).contains(target.kind());
        return new ProblemException(
                Problem.of(
                        noFile ? ProblemCode.UNKNOWN_FILE : ProblemCode.WORKER_UNREACHABLE,
                        "job %d, rank %d: %s".formatted(target.jobId(), rank(target), why)));
    }

    private Reply open(Request request, String kind) {
        requireUpgrade(request);
        if (kind.equals(TASK_FILES)) {
            return tasks.open(request);
        }
        if (kind.equals(OutputRoutes.FILES)) {
            return new Reply.Tunnel(outputs.open(request, request.query().flag("exact")));
        }
        TunnelRequest target = target(request, kind);
        if (kind.equals(STDIN) || kind.equals(STDOUT)) {
            requirePipes(JobNumbers.job(request, controller.views()), target);
        }
        return new Reply.Tunnel(connect(request.caller(), target));
    }

    /// A client tries again while a node cannot be reached, so it must learn which never can.
    private void requirePipes(JobImage job, TunnelRequest target) {
        boolean pod =
                controller
                        .views()
                        .node(target.nodeId())
                        .filter(node -> KubeNodes.is(node.spec()))
                        .isPresent();
        if (pod || job.spec().realm() != Realm.REAL) {
            throw new ProblemException(
                    Problem.of(
                            new Rejection.WrongState(
                                    job.id(),
                                    job.state(),
                                    "a pod or a simulated worker has only its log")));
        }
    }

    private Duplex connect(Identity who, TunnelRequest target) {
        return connect(who, target, Optional::empty);
    }

    /// @param own a tunnel that the leader serves in place of the node
    Duplex connect(Identity who, TunnelRequest target, Supplier<Optional<Duplex>> own) {
        count(who.user(), 1);
        try {
            Duplex agent = own.get().orElseGet(() -> controller.tunnel(target).join());
            Thread watch = Thread.startVirtualThread(() -> closeWhenRevoked(who, agent));
            return new Duplex(agent.in(), agent.out(), watch::interrupt);
        } catch (CompletionException failed) {
            count(who.user(), -1);
            throw unreachable(target, failed.getCause());
        } catch (RuntimeException refused) {
            count(who.user(), -1);
            throw refused;
        }
    }

    /// The files of a replaced worker stay on its node.
    private static Allocation worker(Request.Query query, Ranks ranks, boolean files) {
        Predicate<WorkerImage> usable =
                one ->
                        one.state() != WorkerState.SPARE
                                && (one.member() || files && ranks.replaceable());
        List<WorkerImage> workers = ranks.current().stream().filter(usable).toList();
        Optional<String> name =
                query.value("rank")
                        .filter(text -> text.matches("m\\d+") || !ranks.roles().isEmpty())
                        .or(() -> query.number("rank").map(String::valueOf));
        if (name.isEmpty()) {
            return workers.getFirst().allocation();
        }
        List<WorkerImage> ofRole = ranks.ofRole(name.get());
        Optional<WorkerImage> found =
                ofRole.stream()
                        .filter(usable)
                        .findFirst()
                        .or(() -> ofRole.stream().findFirst())
                        .or(() -> ranks.find(name.get()));
        return found.filter(usable)
                .map(WorkerImage::allocation)
                .orElseThrow(() ->
                        Problem.parameter(
                                "rank",
                                found.isPresent() && ranks.replaceable()
                                        ? "%s has no running worker; `stoker job` shows its replacement"
                                                .formatted(name.get())
                                        : "expected 0 to %d%s, found %s"
                                                .formatted(
                                                        ranks.rank(workers.getLast()),
                                                        ranks.orRoles(),
                                                        name.get())));
    }

    int rank(TunnelRequest target) {
        return Ranks.of(controller.views(), target.jobId(), target.epoch()).rank(target.rank());
    }

    /// Owns the tunnel; an interrupt closes it.
    private void closeWhenRevoked(Identity who, Duplex agent) {
        try (agent) {
            do {
                Thread.sleep(RECHECK_MILLIS);
            } while (stillLetsIn.test(who));
        } catch (InterruptedException closed) {
            // The client or the agent has ended it.
        } finally {
            count(who.user(), -1);
        }
    }

    private synchronized void count(String user, int change) {
        if (change > 0
                && (open.getOrDefault(user, 0) >= MAX_TUNNELS_OF_USER
                        || open.values().stream().mapToInt(Integer::intValue).sum()
                                >= MAX_TUNNELS)) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.OVERLOADED,
                            "expected at most %d open tunnels of one user and %d in all; close some"
                                    .formatted(MAX_TUNNELS_OF_USER, MAX_TUNNELS)));
        }
        open.merge(user, change, (a, b) -> a + b == 0 ? null : a + b);
    }
}
