package io.stoker.gateway;

import io.stoker.control.route.Demand;
import io.stoker.gateway.openai.IdRewriter;
import io.stoker.gateway.openai.RequestFields;
import io.stoker.gateway.openai.ResponseIds;
import io.stoker.gateway.usage.InferenceBody;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/// The replicas that suit one request, and what changes in it for the chosen one. Belongs to the
/// event loop.
final class Destination {
    /// The response that a request refers to.
    ///
    /// @param id as the caller knows it
    record FollowUp(String id, ResponseIds.Stored stored) {}

    private final Upstream service;
    private final RequestFields fields;
    private final @Nullable FollowUp followUp;
    private final @Nullable ResponseIds ids;
    private final String user;

    /// The request's model if the service knows it, or else empty.
    private final String named;

    private boolean refused;

    /// @param ids null unless the answer holds ids of responses
    Destination(
            Upstream service,
            RequestFields fields,
            @Nullable FollowUp followUp,
            @Nullable ResponseIds ids,
            String user) {
        this.service = service;
        this.fields = fields;
        this.followUp = followUp;
        this.ids = ids;
        this.user = user;
        this.named = service.catalog().knows(fields.model().value()) ? fields.model().value() : "";
    }

    /// {@return the model of the request, or of the response that it refers to; empty for none}
    String model() {
        return followUp == null || !fields.model().value().isEmpty()
                ? fields.model().value()
                : followUp.stored().model();
    }

    InferenceBody json() {
        return fields.json();
    }

    Demand.Only only() {
        if (followUp == null) {
            if (named.isEmpty() && !model().isEmpty()) {
                // The engine's list may show that the name is an adapter.
                return new Demand.Only("\n", epoch -> !service.catalog().isUnread(epoch));
            }
            return named.isEmpty() ? Demand.Only.ANY : new Demand.Only(named, this::serves);
        }
        // Once its replica is gone, another may find the response in a store that they share.
        long maker = followUp.stored().epoch();
        return new Demand.Only(
                named + "\n" + maker,
                epoch -> serves(epoch) && (epoch == maker || !mayServe(maker)));
    }

    private boolean mayServe(long epoch) {
        return service.isReady(epoch) && (serves(epoch) || service.catalog().isUnread(epoch));
    }

    /// A request whose model has gone leaves the queue, and fails in [#requireModel].
    private boolean serves(long epoch) {
        return service.catalog().serves(epoch, named) || !service.catalog().knows(named);
    }

    void requireModel(long epoch, String path) {
        if (path.endsWith("/generate")
                && !json().hasLoraPath()
                && service.catalog().isSglangAdapter(epoch, model())) {
            throw new GatewayError(
                    400,
                    "bad_request",
                    "model: SGLang's /generate would ignore the adapter %s; add lora_path, or use /v1/completions"
                            .formatted(GatewayError.quoted(model())));
        }
        if (!named.isEmpty() && !service.catalog().knows(named)) {
            throw Upstreams.unknownModel(named);
        }
    }

    String uri(long epoch, String uri) {
        return fields.uri(withEngineId(uri), engineName(epoch));
    }

    Buffer body(long epoch, Buffer body) {
        return fields.body(body, engineName(epoch), withEngineId(fields.previous().value()));
    }

    private String withEngineId(String text) {
        return followUp == null ? text : text.replace(followUp.id(), followUp.stored().engineId());
    }

    private String engineName(long epoch) {
        return service.catalog().engineName(epoch, fields.model().value(), refused);
    }

    /// The engine has answered 404.
    ///
    /// @return whether the request now has another name for its model
    boolean renamed(long epoch) {
        String before = engineName(epoch);
        refused = true;
        return !engineName(epoch).equals(before);
    }

    /// {@return null if the answer passes unchanged}
    @Nullable IdRewriter rewriter(long epoch) {
        if (!(ids instanceof ResponseIds keys)) {
            return null;
        }
        String model = fields.model().value().isEmpty() ? model() : named;
        return new IdRewriter(id -> {
            if (followUp != null && id.equals(followUp.stored().engineId())) {
                return followUp.id();
            }
            return ResponseIds.isEncrypted(id)
                    ? id
                    : keys.encrypt(user, new ResponseIds.Stored(service.name(), epoch, id, model));
        });
    }
}
