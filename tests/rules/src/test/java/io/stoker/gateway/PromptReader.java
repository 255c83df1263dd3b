package io.stoker.gateway;

import io.stoker.gateway.usage.InferenceBody;

/// Lets the fuzz test reach a reader that is not public.

public final class PromptReader {

    private PromptReader() {}

    public static Object blocks(byte[] body) {
        return Prompts.blocks(body, InferenceBody.EMPTY);
    }
}
