package io.stoker.gateway;

import io.stoker.gateway.http.TrustedProxies;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.listener.HttpLimits;
import java.nio.file.Path;
import java.util.Optional;

/// How a gateway runs.
///
/// @param http its address, its TLS and whether it asks for tokens
/// @param advertisedHost the host in its URL
/// @param builtIn whether it runs inside a controller, which then serves its metrics
/// @param memoryBytes for open requests and their bodies
/// @param usageFolder where token counts outlast a kill
public record GatewayConfig(
        HttpConfig http,
        String advertisedHost,
        boolean builtIn,
        HttpLimits limits,
        long memoryBytes,
        TrustedProxies proxies,
        Optional<Path> usageFolder) {

    public GatewayConfig withProxies(TrustedProxies value) {
        return new GatewayConfig(
                http, advertisedHost, builtIn, limits, memoryBytes, value, usageFolder);
    }

    public GatewayConfig withUsageFolder(Path value) {
        return new GatewayConfig(
                http, advertisedHost, builtIn, limits, memoryBytes, proxies, Optional.of(value));
    }

    /// {@return the default limits, with a quarter of the heap for requests}
    public static GatewayConfig of(HttpConfig http, String advertisedHost, boolean builtIn) {
        return new GatewayConfig(
                http,
                advertisedHost,
                builtIn,
                HttpLimits.DEFAULT,
                Runtime.getRuntime().maxMemory() / 4,
                TrustedProxies.NONE,
                Optional.empty());
    }
}
