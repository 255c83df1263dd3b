package io.stoker.bench.gateway;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

/// A replica that costs almost nothing, so that the proxy before it is what gets measured.
public final class StandInReplica {
    static final int TOKENS = 100;
    static final String TOKEN = "data: {\"choices\":[{\"delta\":{\"content\":\"token\"}}]}\n\n";
    static final long SLOW_MILLIS = 200;
    private static final long TOKEN_MILLIS = 100;
    private static final String USAGE =
            "\"usage\":{\"prompt_tokens\":200,\"completion_tokens\":" + TOKENS + "}";

    private final Vertx vertx = Vertx.vertx();
    private final Buffer answer =
            Buffer.buffer(
                    "{\"object\":\"chat.completion\",\"choices\":[{\"index\":0,\"message\":{\"role\":\"assistant\",\"content\":\"%s\"},\"finish_reason\":\"stop\"}],%s}"
                            .formatted("word ".repeat(170), USAGE));

    private StandInReplica() {}

    /// @param arguments the port
    public static void main(String[] arguments) {
        StandInReplica replica = new StandInReplica();
        replica.vertx
                .createHttpServer(
                        new HttpServerOptions()
                                .setAcceptBacklog(4_096)
                                .setHttp2ClearTextEnabled(false))
                .requestHandler(request -> request.endHandler(_ -> replica.answer(request)))
                .listen(Integer.parseInt(arguments[0]), "127.0.0.1");
    }

    private void answer(HttpServerRequest request) {
        HttpServerResponse response =
                request.response().putHeader("Content-Type", "application/json");
        switch (request.uri()) {
            case "/pid" -> response.end(Long.toString(ProcessHandle.current().pid()));
            case Callers.PATH + "?stream" ->
                    stream(
                            response.putHeader("Content-Type", "text/event-stream")
                                    .setChunked(true),
                            TOKENS);
            case Callers.PATH + "?stall" -> {}
            case Callers.PATH + "?slow" -> vertx.setTimer(SLOW_MILLIS, _ -> response.end(answer));
            default -> response.end(answer);
        }
    }

    private void stream(HttpServerResponse response, int left) {
        if (left == 0) {
            response.end("data: {\"choices\":[]," + USAGE + "}\n\n");
        } else if (!response.closed()) {
            response.write(TOKEN);
            vertx.setTimer(TOKEN_MILLIS, _ -> stream(response, left - 1));
        }
    }
}
