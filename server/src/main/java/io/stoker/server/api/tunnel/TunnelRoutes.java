package io.stoker.server.api.tunnel;

import io.stoker.model.AccessRole;
import io.stoker.model.Allocation;
import io.stoker.model.AttemptImage;
import io.stoker.model.JobImage;
import io.stoker.model.Rejection;
import io.stoker.model.WorkerImage;
import io.stoker.model.WorkerState;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.server.access.Identity;
import io.stoker.server.api.job.JobNumbers;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.port.TunnelRequest;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/// Upgrades a request to a tunnel to a worker's agent. The agent does the rest.
public final class TunnelRoutes implements ResourceApi {

    private static final int MAX_TUNNELS = 2_000;
    private static final int MAX_TUNNELS_OF_USER = 250;
    private static final long RECHECK_MILLIS = 2_000;

    private final Controller controller;
    private final Predicate<Identity> stillLetsIn;
    private final Map<String, Integer> open = new HashMap<>();

    /// @param stillLetsIn whether a token has neither expired nor been revoked
    public TunnelRoutes(Controller controller, Predicate<Identity> stillLetsIn) {
        this.controller = controller;
        this.stillLetsIn = stillLetsIn;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                route("exec", "runs a command in a worker"),
                route("stdin", "writes the standard input of a job that waits for it"),
                route("port", "connects to a port that a worker listens on")
                        .query("port", "string", "a number, or a name from the job's `ports`"));
    }

    private Route route(String kind, String what) {
        return Route.get(
                        "/api/v1/jobs/{id}/" + kind,
                        "jobs",
                        "With `Upgrade: stoker-tunnel`: " + what,
                        request -> open(request, kind, request.query().value(kind).orElse("")))
                .needs(AccessRole.SUBMITTER)
                .from(Route.Source.LEADER)
                .audited()
                .query("rank", "integer", "the worker; default the first");
    }

    private Reply open(Request request, String kind, String argument) {
        if (request.header("upgrade").filter(Frames.PROTOCOL::equals).isEmpty()) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.MALFORMED_REQUEST,
                            "Upgrade: expected %s, found %s; a reverse proxy must pass this header on"
                                    .formatted(
                                            Frames.PROTOCOL,
                                            request.header("upgrade").orElse("none"))));
        }
        JobImage job = JobNumbers.job(request, controller.views());
        AttemptImage attempt =
                job.liveAttempt()
                        .orElseThrow(() ->
                                new ProblemException(
                                        Problem.of(
                                                new Rejection.WrongState(
                                                        job.id(),
                                                        job.state(),
                                                        job.tasks().isPresent()
                                                                ? "it is an array; name one of its tasks"
                                                                : "only a running job can be entered"))));
        Allocation worker = worker(request, attempt);
        Identity who = request.caller();
        count(who.user(), 1);
        try {
            Duplex agent =
                    controller
                            .tunnel(
                                    new TunnelRequest(
                                            worker.nodeId(),
                                            job.id(),
                                            attempt.epoch(),
                                            worker.rank(),
                                            kind,
                                            argument))
                            .join();
            Thread watch = Thread.startVirtualThread(() -> closeWhenRevoked(who, agent));
            return new Reply.Tunnel(new Duplex(agent.in(), agent.out(), watch::interrupt));
        } catch (CompletionException failed) {
            count(who.user(), -1);
            String why =
                    failed.getCause() instanceof IOException known
                            ? known.getMessage()
                            : "its agent did not answer";
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.WORKER_UNREACHABLE,
                            "job %d, rank %d: %s".formatted(job.id(), worker.rank(), why)));
        } catch (RuntimeException refused) {
            count(who.user(), -1);
            throw refused;
        }
    }

    private static Allocation worker(Request request, AttemptImage attempt) {
        List<Allocation> workers =
                attempt.workers().stream()
                        .filter(one -> one.member() && one.state() != WorkerState.SPARE)
                        .map(WorkerImage::allocation)
                        .toList();
        Optional<Long> rank = request.query().number("rank");
        return workers.stream()
                .filter(one -> rank.isEmpty() || one.rank() == rank.get())
                .findFirst()
                .orElseThrow(() ->
                        Problem.parameter(
                                "rank",
                                "expected 0 to %d, found %d"
                                        .formatted(workers.getLast().rank(), rank.orElse(0L))));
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
