package io.stoker.gateway.http;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/// The load balancers whose `X-Forwarded-` headers count.
public final class TrustedProxies {
    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    private final List<IpSubnetFilterRule> networks;

    private TrustedProxies(List<IpSubnetFilterRule> networks) {
        this.networks = networks;
    }

    /// @param text addresses and networks such as `10.0.0.0/24`, with commas between
    /// @throws IllegalArgumentException for any other text
    public static TrustedProxies parse(String text) {
        return new TrustedProxies(
                Headers.items(List.of(text)).stream().map(TrustedProxies::network).toList());
    }

    private static IpSubnetFilterRule network(String text) {
        String[] parts = text.split("/", 2);
        InetAddress address = InetAddress.ofLiteral(parts[0]);
        int bits = parts.length > 1 ? Integer.parseInt(parts[1]) : 8 * address.getAddress().length;
        return new IpSubnetFilterRule(address, bits, IpFilterRuleType.ACCEPT);
    }

    /// {@return whether the request comes from one of them}
    public boolean sent(HttpServerRequest request) {
        if (networks.isEmpty()) {
            return false;
        }
        var peer =
                new InetSocketAddress(
                        InetAddress.ofLiteral(request.remoteAddress().hostAddress()), 0);
        return networks.stream().anyMatch(network -> network.matches(peer));
    }
}
