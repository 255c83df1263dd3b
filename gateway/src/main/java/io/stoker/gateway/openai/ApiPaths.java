package io.stoker.gateway.openai;

import io.stoker.gateway.usage.InferencePath;
import java.util.regex.Pattern;

/// The paths at which a request's model chooses the service.
public final class ApiPaths {
    public static final String RESPONSES = "/v1/responses";

    private static final Pattern STORED =
            Pattern.compile(
                    "/v1/(batches|messages/batches|files|uploads|fine_tuning|vector_stores|assistants|threads|conversations|containers|evals|organization|videos(?=/)|chat/completions(?=/chatcmpl)|realtime(?=/))(/.*)?");

    private ApiPaths() {}

    public static boolean namesModel(String path) {
        InferencePath kind = InferencePath.of("POST", path);
        return path.startsWith("/v1/") || kind.counted() || kind == InferencePath.TOKENIZER;
    }

    /// {@return whether the path is about objects that OpenAI stores for an account}
    public static boolean isStoredObject(String path) {
        return STORED.matcher(path).matches();
    }

    /// {@return the id in `/v1/responses/ID` and below it; empty for other paths}
    public static String responseId(String path) {
        return path.startsWith(RESPONSES + "/resp") ? path.split("/", 5)[3] : "";
    }
}
