package io.stoker.agent.trust;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.stoker.protocol.proto.MembersGrpc;
import io.stoker.protocol.proto.RenewRequest;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has channels and ports between machines speak TLS 1.3, with a certificate on both sides. Without
/// credentials they speak plainly: that is for one machine alone.
public final class SecureLines {

    private static final Logger LOG = LoggerFactory.getLogger(SecureLines.class);
    private static final String VERSION = "TLSv1.3";
    private static final long PROBE_SECONDS = 10;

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

    /// {@return why a call to a controller failed, in one line}
    public static String cause(Throwable failure) {
        Throwable root = failure;
        boolean tls = false;
        while (root.getCause() != null && !(root instanceof UntrustedException)) {
            root = root.getCause();
            tls |= root instanceof SSLException;
        }
        String detail =
                Objects.requireNonNullElse(
                                root == failure
                                        ? Status.fromThrowable(failure).getDescription()
                                        : root.getMessage(),
                                root.toString())
                        .lines()
                        .findFirst()
                        .orElse("");
        return switch (root) {
            case UntrustedException refused when refused.refusal() == Refusal.FOREIGN ->
                    "it belongs to another cluster: " + detail;
            case UntrustedException _ -> detail;

            case UnknownHostException _ -> "no such host";
            case NotSslRecordException _ -> "it does not use TLS";
            default ->
                    tls
                            ? "TLS failed (%s); the controller's log says why".formatted(detail)
                            : detail;
        };
    }

    /// {@return why a controller does not take this machine's calls; empty if it does}
    public static String probe(Channel controller) {
        try {
            // It passes every check of a call, and changes nothing: the request has no key.
            MembersGrpc.newBlockingStub(controller)
                    .withDeadlineAfter(PROBE_SECONDS, TimeUnit.SECONDS)
                    .renew(RenewRequest.getDefaultInstance());
            return "";
        } catch (StatusRuntimeException failed) {
            return switch (failed.getStatus().getCode()) {
                case INVALID_ARGUMENT, UNIMPLEMENTED -> "";
                case DEADLINE_EXCEEDED -> "no answer within %d s".formatted(PROBE_SECONDS);
                default -> cause(failed);
            };
        }
    }
}
