package io.stoker.gateway;

import io.stoker.api.service.RoutingTable;
import io.stoker.gateway.http.Headers;
import io.stoker.gateway.openai.ApiPaths;
import io.stoker.gateway.openai.RequestFields;
import io.stoker.gateway.openai.ResponseIds;
import io.stoker.server.access.Identity;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the service of a request whose body has arrived, and applies that service's `paths` and
/// `origins`. Belongs to the event loop.
final class RequestRouter {
    private final Upstreams services;
    private @Nullable ResponseIds ids;

    RequestRouter(Upstreams services) {
        this.services = services;
    }

    void update(RoutingTable table) {
        if (table.responseKey() instanceof String key) {
            ids = new ResponseIds(key);
        }
    }

    /// Routes a request below `/s/NAME`, whose body may be anything.
    void byName(Call call, Identity who, String token, String name, byte[] body) {
        String prefix = Dispatcher.SERVICES + name;
        String path = path(call, prefix);
        Upstream service = services.named(name, who);
        submit(
                call,
                who,
                token,
                prefix,
                service,
                ApiPaths.namesModel(path) ? fields(call, body) : RequestFields.NONE);
    }

    /// Routes a request by its model, or by the response that it refers to.
    void byModel(Call call, Identity who, String token, byte[] body) {
        RequestFields fields = fields(call, body);
        String model = fields.model().value();
        if (model.isEmpty()) {
            String path = path(call, "");
            Destination.FollowUp followUp = followUp(path, fields, who);
            if (followUp == null) {
                throw withoutModel(path, fields);
            }
            submit(call, who, token, "", services.named(followUp.stored().service(), who), fields);
        } else if (services.find(model, who) instanceof Upstream service) {
            submit(call, who, token, "", service, fields);
        } else {
            // An engine may have loaded it a moment ago.
            services.refreshModels()
                    .onComplete(_ ->
                            call.guarded(() ->
                                    submit(
                                            call,
                                            who,
                                            token,
                                            "",
                                            services.serving(model, who),
                                            fields)));
        }
    }

    private void submit(
            Call call,
            Identity who,
            String token,
            String prefix,
            Upstream service,
            RequestFields fields) {
        String path = path(call, prefix);
        String method = call.request().method().name();
        call.belongsTo(service);
        if (!service.allowsOrigin(call.origin())) {
            String origin = GatewayError.quoted(call.origin());
            call.fromOrigin("");
            throw new GatewayError(
                    403,
                    "foreign_origin",
                    "Origin: service %s does not allow %s; its owner can add it to route.origins"
                            .formatted(service.name(), origin));
        }
        if (!service.rules().options().allowsPath(method, path)) {
            throw new GatewayError(
                    403,
                    "path_not_allowed",
                    "URL: service %s does not allow %s; its owner can add it to route.paths"
                            .formatted(service.name(), GatewayError.quoted(method + " " + path)));
        }
        Destination.FollowUp followUp = followUp(path, fields, who);
        if (followUp != null && !followUp.stored().service().equals(service.name())) {
            throw new GatewayError(
                    404,
                    "response_not_found",
                    "the response is stored in the service %s, not in %s; send the whole conversation as input"
                            .formatted(followUp.stored().service(), service.name()));
        }
        call.routedTo(
                new Destination(
                        service,
                        fields,
                        followUp,
                        path.startsWith(ApiPaths.RESPONSES) ? ids : null,
                        who.user()));
        call.submit(service, who, token, prefix);
    }

    private static String path(Call call, String prefix) {
        String path = Objects.requireNonNull(call.request().path()).substring(prefix.length());
        return path.isEmpty() ? "/" : path;
    }

    private static RequestFields fields(Call call, byte[] body) {
        RequestFields fields =
                RequestFields.read(
                        call.request().getHeader("Content-Type"),
                        call.request().uri(),
                        // A handshake is passed on without a body.
                        Headers.opensWebSocket(call.request()) ? new byte[0] : body);
        if (fields.ambiguous()) {
            throw new GatewayError(
                    400, "bad_request", "model: expected it once, found two different values");
        }
        return fields;
    }

    private Destination.@Nullable FollowUp followUp(
            String path, RequestFields fields, Identity who) {
        String inPath = ApiPaths.responseId(path);
        String id = inPath.isEmpty() ? fields.previous().value() : inPath;
        return ids == null || !ResponseIds.isEncrypted(id)
                ? null
                : new Destination.FollowUp(
                        id, ids.decrypt(who.user(), id).orElseThrow(() -> unknownResponse(id)));
    }

    private static GatewayError unknownResponse(String id) {
        return new GatewayError(
                404,
                "response_not_found",
                "this user has no response %s; use the id that POST /v1/responses returned"
                        .formatted(GatewayError.quoted(id)));
    }

    private static GatewayError withoutModel(String path, RequestFields fields) {
        if (path.startsWith(ApiPaths.RESPONSES + "/")
                && !path.endsWith("/input_tokens")
                && !path.endsWith("/compact")) {
            return unknownResponse(path.split("/", 5)[3]);
        }
        if (ApiPaths.isStoredObject(path)) {
            return new GatewayError(
                    404,
                    "not_supported",
                    "URL: %s is not served, because the gateway stores no files, batches or other objects; an engine that does is at /s/SERVICE/v1/..., and `stoker batch` runs a file of requests"
                            .formatted(GatewayError.quoted(path)));
        }
        if (fields.malformed()) {
            return fields.format() == RequestFields.Format.FORM
                    ? new GatewayError(
                            400,
                            "malformed_form",
                            "the body is not a whole form of at most 1000 parts with the boundary of its Content-Type")
                    : new GatewayError(
                            400,
                            "malformed_json",
                            "the body is neither JSON nor a multipart form, so it names no model; other bodies go to /s/SERVICE/v1/...");
        }
        return new GatewayError(
                400,
                "missing_model",
                "model: expected the name of a model in the body, or as ?model= without a body, found none; GET /v1/models lists them");
    }
}
