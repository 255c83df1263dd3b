package io.stoker.server.http.pipeline;

import io.stoker.api.WaitHeaders;
import io.stoker.server.access.Allowances;
import io.stoker.server.access.Caller;
import io.stoker.server.access.Tokens;
import io.stoker.server.audit.AuditLog;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.RouteTable;
import io.stoker.server.metrics.HttpMetrics;
import io.stoker.server.pace.ServedRequest;
import io.stoker.server.port.Controller;
import java.util.List;
import java.util.Optional;

/// The request path: finds the route, and leads the request through the filters to its handler.
/// Safe for any thread.
public final class Front implements AutoCloseable {
    private final RouteTable routes;
    private final Gate gate;
    private final HttpMetrics metrics;
    private final Relay relay;
    private final Route.Handler path;

    /// @param whole the controller, not as one caller sees it
    /// @param caller told who is served while a route answers
    public Front(
            HttpConfig config,
            RouteTable routes,
            Controller whole,
            Tokens tokens,
            Caller caller,
            Optional<AuditLog> audit,
            HttpMetrics metrics) {
        this.routes = routes;
        this.metrics = metrics;
        this.gate = new Gate(config, tokens);
        this.relay = new Relay(whole, config.others());
        Allowances allowances = new Allowances(config.access().requestsPerSecond());
        this.path =
                chain(
                        List.of(
                                this::measure,
                                new ErrorFilter(metrics),
                                new OriginFilter(config),
                                Front::requireRoute,
                                new AuditFilter(audit, whole::now),
                                new AccessFilter(gate, caller, allowances, whole::now),
                                this::requireBody,
                                new QueryFilter(),
                                // The leader checks the token again: a relayed request carries no
                                // identity.
                                relay,
                                new IdempotencyFilter(metrics),
                                Front::pace,
                                new ChangeFilter(whole)));
    }

    private static Route.Handler chain(List<Filter> filters) {
        Route.Handler rest = request -> request.route().handler().handle(request);
        for (Filter filter : filters.reversed()) {
            Route.Handler next = rest;
            rest = request -> filter.apply(request, next);
        }
        return rest;
    }

    /// {@return the reply to a request}
    ///
    /// @throws ProblemException only when the path cannot be decoded
    Reply answer(Request request) {
        request.matched(routes.find(request.method(), request.path()));
        return path.handle(request);
    }

    /// {@return whether a request has a valid token}
    boolean knows(Request request) {
        return gate.knows(request);
    }

    private Reply measure(Request request, Route.Handler next) {
        long began = System.nanoTime();
        String template =
                request.match() instanceof RouteTable.Found found
                        ? found.route().template()
                        : "unknown";
        metrics.began(template);
        Reply reply = next.handle(request);
        long size = reply instanceof Reply.Full full ? full.body().length : 0;
        // A wait that the caller asked for is no latency.
        long waitedMillis = Long.parseLong(reply.headers().getOrDefault(WaitHeaders.WAITED, "0"));
        long nanos = Math.max(0, System.nanoTime() - began - waitedMillis * 1_000_000);
        metrics.ended(request.method(), template, reply.status(), size, nanos);
        return reply;
    }

    private static Reply requireRoute(Request request, Route.Handler next) {
        return switch (request.match()) {
            case RouteTable.Found _ -> next.handle(request);
            case RouteTable.OtherMethods other -> otherMethod(request, other);
            case RouteTable.Nothing _ ->
                    throw new ProblemException(
                            Problem.of(
                                    ProblemCode.UNKNOWN_PATH,
                                    "%s is not a path of this server; GET / lists them"
                                            .formatted(request.path())));
        };
    }

    private static Reply pace(Request request, Route.Handler next) {
        try {
            return new ServedRequest(request.client()::isGone, request.route().isPaced())
                    .serve(() -> next.handle(request));
        } catch (ServedRequest.DroppedException dropped) {
            throw new ProblemException(
                    Problem.of(ProblemCode.OVERLOADED, String.valueOf(dropped.getMessage())));
        }
    }

    private static Reply otherMethod(Request request, RouteTable.OtherMethods other) {
        String allowed = String.join(", ", other.allowed());
        if (request.method().equals("OPTIONS")) {
            return Reply.empty(204).with("Allow", allowed);
        }
        String detail =
                "%s: expected %s, found %s".formatted(request.path(), allowed, request.method());
        return Reply.problem(
                        Problem.of(ProblemCode.METHOD_NOT_ALLOWED, detail),
                        request.path(),
                        request.id())
                .with("Allow", allowed);
    }

    private Reply requireBody(Request request, Route.Handler next) {
        if (request.bodyTooLarge()) {
            boolean unknown = request.unknownWhenRead();
            if (unknown && knows(request)) {
                throw Gate.problem(Tokens.NOT_CAUGHT_UP);
            }
            int limit = unknown ? BodyReader.MAX_STRANGER_BYTES : BodyReader.MAX_BODY_BYTES;
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.BODY_TOO_LARGE,
                            "the body is over %d bytes".formatted(limit)));
        }
        return next.handle(request);
    }

    @Override
    public void close() {
        relay.close();
    }
}
