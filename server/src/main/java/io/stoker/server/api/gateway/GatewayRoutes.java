package io.stoker.server.api.gateway;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.stoker.api.service.GatewayCaller;
import io.stoker.api.service.GatewayUpdate;
import io.stoker.api.service.LiveGateway;
import io.stoker.api.service.RoutingTable;
import io.stoker.model.AccessRole;
import io.stoker.server.api.resource.ResourceApi;
import io.stoker.server.http.Json;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.view.Views;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// `/api/v1/gateways`.
public record GatewayRoutes(GatewayHub hub, Views views) implements ResourceApi {
    private static final String TAG = "gateways";
    private static final String PATH = "/api/v1/gateways";
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,100}");
    private static final Pattern URL = Pattern.compile("https?://[\\w.:%\\[\\]-]{1,300}");
    private static final double MAX_LOAD = 1e9;

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, TAG, "The gateways that take requests for services", this::list)
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.LEADER)
                        .paged()
                        .lists(LiveGateway.class),
                Route.put(
                                PATH + "/{name}",
                                TAG,
                                "Takes a gateway's report of load and open requests",
                                this::report)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .routine()
                        .takes(GatewayUpdate.class),
                Route.get("/api/v1/routing/table", TAG, "What gateways route by", this::poll)
                        .needsClusterWide(AccessRole.OPERATOR)
                        .from(Route.Source.LEADER)
                        .query(
                                "known",
                                "string",
                                "wait up to a second for a version other than this")
                        .replies(RoutingTable.class),
                // A POST, so that the session of a dashboard is refused.
                Route.post(
                                "/api/v1/routing/caller",
                                TAG,
                                "Tells a gateway who holds the token of this call",
                                request -> Reply.json(GatewayHub.caller(request.caller())))
                        .needs(AccessRole.VIEWER)
                        .from(Route.Source.SELF)
                        .routine()
                        .replies(GatewayCaller.class));
    }

    private Reply list(Request request) {
        return Listing.of(request.query())
                .page(
                        "GatewayList",
                        views.index(),
                        Listing.search(request, hub.gateways(), LiveGateway::name),
                        one -> one);
    }

    private Reply poll(Request request) {
        try {
            return Reply.json(hub.poll(request.query().value("known").orElse("")));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new ProblemException(Problem.of(ProblemCode.NOT_READY, "the server stops"));
        }
    }

    private Reply report(Request request) {
        String name = request.pathValue("name");
        require(
                NAME.matcher(name).matches(),
                "name: expected 1 to 100 letters, digits, '.', '_' or '-'");
        if (!hub.report(name, update(request))) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.NOT_LEADER, "this member does not lead; ask another one"));
        }
        return Reply.empty(204);
    }

    private static GatewayUpdate update(Request request) {
        GatewayUpdate update;
        try {
            update =
                    Json.read(
                            new String(request.body(), StandardCharsets.UTF_8),
                            GatewayUpdate.class);
        } catch (JsonProcessingException malformed) {
            throw new ProblemException(
                    Problem.of(ProblemCode.MALFORMED_JSON, "expected a gateway's report as JSON"));
        }
        require(
                update != null && update.url() != null && URL.matcher(update.url()).matches(),
                "url: expected http://HOST:PORT or https://HOST:PORT");
        require(
                Stream.of(
                                update.draining(),
                                update.healthy(),
                                update.ejected(),
                                update.failing(),
                                update.loads())
                        .allMatch(list -> list != null && !list.contains(null)),
                "draining, healthy, ejected, failing, loads: expected a list without null for each");
        require(
                update.loads().stream().allMatch(GatewayRoutes::plausible),
                "loads: expected a service and numbers from 0 to 1000000000 in each");
        return update;
    }

    private static boolean plausible(GatewayUpdate.Load load) {
        return load.service() != null
                && java.util.stream.DoubleStream.of(
                                load.millis(),
                                load.requests(),
                                load.concurrency(),
                                load.queued(),
                                load.waiting())
                        .allMatch(number -> number >= 0 && number <= MAX_LOAD);
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new ProblemException(Problem.of(ProblemCode.INVALID_FIELD, message));
        }
    }
}
