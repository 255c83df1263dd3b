package io.stoker.gateway.http;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

/// The headers that let a page of an allowed origin call the gateway. Cookies are never allowed.
public final class Cors {
    private static final String METHOD = "Access-Control-Request-Method";

    private Cors() {}

    public static boolean isPreflight(HttpServerRequest request) {
        return request.method() == HttpMethod.OPTIONS && request.headers().contains(METHOD);
    }

    public static void allow(HttpServerRequest request, String origin) {
        MultiMap out = request.response().headers();
        out.add("Access-Control-Allow-Origin", origin).add("Vary", "Origin");
        if (isPreflight(request)) {
            out.add("Access-Control-Allow-Methods", request.headers().getAll(METHOD));
            out.add(
                    "Access-Control-Allow-Headers",
                    request.headers().getAll("Access-Control-Request-Headers"));
            out.add("Access-Control-Max-Age", "600");
        } else {
            out.add("Access-Control-Expose-Headers", "*");
        }
    }
}
