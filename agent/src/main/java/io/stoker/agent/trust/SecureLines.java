package io.stoker.agent.trust;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has channels and ports between machines speak TLS 1.3, with a certificate on both sides. Without
/// credentials they speak plainly: that is for one machine alone.
public final class SecureLines {

    private static final Logger LOG = LoggerFactory.getLogger(SecureLines.class);
    private static final String VERSION = "TLSv1.3";

    private SecureLines() {}

    /// {@return the channel, which from now on talks to members of these kinds alone}
    public static NettyChannelBuilder to(
            NettyChannelBuilder channel, Optional<Credentials> credentials, Holder.Kind... kinds) {
        return credentials
                .map(own ->
                        channel.sslContext(
                                context(
                                        SslContextBuilder.forClient().keyManager(own.keys()),
                                        own.peers(kinds))))
                .orElseGet(channel::usePlaintext);
    }

    /// {@return the channel for somebody who has no certificate yet}
    static NettyChannelBuilder toJoin(NettyChannelBuilder channel, TrustManager trust) {
        return channel.sslContext(context(SslContextBuilder.forClient(), trust));
    }

    /// {@return the port, which from now on lets members of the cluster in alone}
    public static NettyServerBuilder at(
            NettyServerBuilder port, Optional<Credentials> credentials) {
        return credentials
                .map(own ->
                        port.sslContext(
                                context(
                                        SslContextBuilder.forServer(own.keys())
                                                .clientAuth(ClientAuth.REQUIRE),
                                        own.peers(Holder.Kind.NODE, Holder.Kind.CONTROLLER))))
                .orElse(port);
    }

    /// Takes over what the cluster's authority revoked, as a controller passed it on.
    public static void learn(Optional<Credentials> credentials, String revocations) {
        try {
            if (credentials.isPresent()) {
                credentials.get().learn(revocations);
            }
        } catch (IOException | UntrustedException ignored) {
            LOG.error("revocations that came are ignored: {}", ignored.getMessage());
        }
    }

    private static SslContext context(SslContextBuilder builder, TrustManager trust) {
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK)
                    .trustManager(trust)
                    .protocols(VERSION)
                    .build();
        } catch (SSLException missing) {
            throw new IllegalStateException("this Java has no TLS 1.3", missing);
        }
    }
}
