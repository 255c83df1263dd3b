package io.stoker.gateway;

import io.stoker.gateway.http.Headers;
import io.stoker.gateway.usage.AnswerMeter;
import io.stoker.gateway.usage.InferenceBody;
import io.stoker.gateway.usage.InferencePath;
import io.stoker.model.key.TokenCount;
import io.stoker.model.key.TokenScope;
import io.stoker.model.key.UsageLabels;
import io.stoker.server.access.Identity;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/// Counts the tokens of one call, once, however often it is tried and however it ends. Belongs to
/// the event loop.
final class CallUsage {
    private final OpenCalls calls;
    private final InferencePath path;
    private final TokenScope scope;
    private final UsageLabels labels;
    private final KeyLimits.@Nullable Use use;
    private final long promptEstimate;
    private final boolean asksForUsage;
    private @Nullable AnswerMeter meter;
    private boolean sent;
    private boolean whole;

    private CallUsage(
            Call call, OpenCalls calls, Identity who, Upstream service, InferencePath path) {
        this.calls = calls;
        this.path = path;
        this.scope = who.scope();
        var body = new InferenceBody(call.body().getBytes());
        if (scope.isKey()) {
            KeyAccess.require(call, who, service, path, body);
        }
        String model =
                body.models().isEmpty() ? call.destination().model() : body.models().getLast();
        // Any other text of a caller must not be stored.
        boolean known = service.catalog().knows(model) && UsageLabels.isName(model);
        this.labels =
                new UsageLabels(
                        service.name(),
                        service.queue(),
                        service.owner(),
                        known ? model : service.name(),
                        who.user(),
                        scope.isKey() ? who.tokenId() : "");
        this.promptEstimate = body.estimatedTokens();
        this.asksForUsage =
                path == InferencePath.COMPLETION
                        && body.omitsUsage()
                        && service.rules().options().streamUsage();
        this.use = scope.isKey() ? calls.keys.admit(who.tokenId(), scope, path.counted()) : null;
    }

    /// {@return null if there is nothing to count or limit}
    ///
    /// @throws GatewayError if a key may not send the request
    static @Nullable CallUsage admit(Call call, OpenCalls calls, Identity who, Upstream service) {
        InferencePath path = InferencePath.of(call.request().method().name(), call.replicaUri());
        return path.counted() || Headers.opensWebSocket(call.request()) || who.scope().isKey()
                ? new CallUsage(call, calls, who, service, path)
                : null;
    }

    /// A replica gets the request. It may choose only an encoding that the gateway reads.
    void sending(MultiMap headers) {
        sent = true;
        if (path.counted() && headers.get("Accept-Encoding") instanceof String accepted) {
            headers.set(
                    "Accept-Encoding",
                    !asksForUsage && accepted.contains("gzip") && !accepted.contains(";")
                            ? "gzip"
                            : "identity");
        }
    }

    Buffer request(Buffer body) {
        return asksForUsage ? new InferenceBody(body.getBytes()).withUsage() : body;
    }

    void answering(int status, MultiMap headers) {
        if (path.counted() && status / 100 == 2) {
            meter =
                    new AnswerMeter(
                            headers.get("Content-Type"),
                            headers.get("Content-Encoding"),
                            asksForUsage);
            if (meter.rewrites()) {
                headers.remove("Content-Length").remove("Content-Encoding");
            }
        }
    }

    /// {@return what the caller gets for a chunk of the answer}
    Buffer answer(Buffer chunk, boolean last) {
        whole = last;
        try {
            return meter == null ? chunk : meter.pass(chunk, last);
        } catch (DataFormatException damaged) {
            throw new GatewayError(
                    502,
                    "replica_failed",
                    "the replica's answer cannot be decompressed: " + damaged.getMessage());
        }
    }

    /// @param abandoned whether the caller left before any answer
    void close(boolean abandoned) {
        if (use != null) {
            use.release();
        }
        if (meter != null || abandoned && sent && path.counted()) {
            TokenCount count =
                    meter == null
                            ? new TokenCount(0, 1, promptEstimate, 0, 1)
                            : meter.finish(path, whole, promptEstimate);
            add(count);
        }
    }

    void add(TokenCount count) {
        calls.keys.ledger.add(labels, scope, count, System.currentTimeMillis());
        calls.metrics.counted(labels.service(), count);
    }
}
