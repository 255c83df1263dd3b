package io.stoker.gateway.usage;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// What a method and path do at an engine. Paths are compared exactly, so no other spelling of a
/// control path can pass for one of these.
public enum InferencePath {
    /// Generates text, and reports usage in a stream only when it is asked to.
    COMPLETION,
    /// Generates text.
    GENERATION,
    /// Embeddings, scores, audio and images.
    OTHER_INFERENCE,
    /// Uses a model's tokenizer only.
    TOKENIZER,
    /// Reads, cancels or deletes a response that was counted when it was made.
    STORED_RESPONSE,
    /// A WebSocket.
    REALTIME,
    /// Triton's and KServe's inference, whose model is in the path.
    MODEL_IN_PATH,
    /// Closed to keys.
    NONE;

    private static final Pattern STORED =
            Pattern.compile(
                    "(?:GET|DELETE) /v1/responses/[\\w-]+(?:/input_items)?|POST /v1/responses/[\\w-]+/cancel");

    private static final Pattern INFER =
            Pattern.compile(
                    "/v2/models/\\w[\\w.-]*(?:/versions/\\d+)?/(?:infer|generate|generate_stream)");

    /// @param uri as the replica gets it
    public static InferencePath of(String method, String uri) {
        int query = uri.indexOf('?');
        String path = decoded(query < 0 ? uri : uri.substring(0, query));
        InferencePath posted = method.equals("POST") ? posted(path) : NONE;
        if (posted != NONE) {
            return posted;
        }
        if (method.equals("GET") && path.equals("/v1/realtime")) {
            return REALTIME;
        }
        return path.startsWith("/v1/responses/") && STORED.matcher(method + " " + path).matches()
                ? STORED_RESPONSE
                : NONE;
    }

    /// Engines decode a path, so an escaped letter must not avoid the count.
    private static String decoded(String path) {
        try {
            return path.indexOf('%') < 0 ? path : URLDecoder.decode(path, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }

    private static InferencePath posted(String path) {
        return switch (path) {
            case "/v1/chat/completions", "/v1/completions", "/chat/completions" -> COMPLETION;
            case "/v1/responses",
                    "/responses",
                    "/v1/responses/compact",
                    "/v1/messages",
                    "/completion",
                    "/completions",
                    "/infill",
                    "/generate",
                    "/generate_stream" ->
                    GENERATION;
            case "/v1/embeddings",
                    "/embeddings",
                    "/embedding",
                    "/v1/rerank",
                    "/v2/rerank",
                    "/v2/embed",
                    "/reranking",
                    "/invocations",
                    "/rerank",
                    "/v1/score",
                    "/score",
                    "/classify",
                    "/pooling",
                    "/v1/moderations",
                    "/v1/audio/transcriptions",
                    "/v1/audio/translations",
                    "/v1/audio/speech",
                    "/v1/images/generations",
                    "/v1/images/edits",
                    "/v1/images/variations" ->
                    OTHER_INFERENCE;
            case "/tokenize",
                    "/detokenize",
                    "/apply-template",
                    "/v1/tokenize",
                    "/v1/detokenize",
                    "/v1/messages/count_tokens",
                    "/v1/responses/input_tokens" ->
                    TOKENIZER;
            default -> INFER.matcher(path).matches() ? MODEL_IN_PATH : NONE;
        };
    }

    public boolean generates() {
        return this == COMPLETION || this == GENERATION;
    }

    public boolean counted() {
        return generates() || this == OTHER_INFERENCE;
    }
}
