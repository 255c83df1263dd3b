package io.stoker.gateway.engine;

import io.vertx.core.buffer.Buffer;

/// Lets the fuzz test reach readers that are not public.
public final class EngineReaders {

    private EngineReaders() {}

    public static double gauge(String page, String selector) {
        return EngineGauge.parse(page, selector).orElse(0);
    }

    public static Object models(String body) {
        return ModelList.parse(Buffer.buffer(body));
    }
}
