package io.stoker.server.trust;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.stoker.protocol.proto.MembersGrpc;
import io.stoker.protocol.proto.RevocationList;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the other controllers what was revoked here, and learns what was revoked there. Not by the
/// journal: it must work when no majority is there to agree. For one thread.
final class SharedRevocations {

    private static final Logger LOG = LoggerFactory.getLogger(SharedRevocations.class);
    private static final long ANSWER_SECONDS = 5;

    private final Authority authority;
    private final Credentials credentials;
    private final Supplier<List<String>> others;
    private final Map<String, ManagedChannel> channels = new HashMap<>();

    /// @param others where the agents' ports of the other controllers are now, `HOST:PORT`
    SharedRevocations(Authority authority, Credentials credentials, Supplier<List<String>> others) {
        this.authority = authority;
        this.credentials = credentials;
        this.others = others;
    }

    /// Asks each of the others once.
    void talk() {
        List<String> now = others.get();
        channels.entrySet()
                .removeIf(open -> {
                    boolean gone = !now.contains(open.getKey());
                    if (gone) {
                        open.getValue().shutdownNow();
                    }
                    return gone;
                });
        now.forEach(this::talk);
    }

    private void talk(String other) {
        try {
            ManagedChannel channel = channels.get(other);
            if (channel == null) {
                channel = open(other);
                channels.put(other, channel);
            }
            RevocationList known =
                    MembersGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                            .tellRevocations(
                                    RevocationList.newBuilder()
                                            .setRevocations(authority.revocations())
                                            .build());
            authority.learn(known.getRevocations());
        } catch (StatusRuntimeException notThere) {
            LOG.debug("controller at {}: {}", other, notThere.getMessage());
        } catch (IOException | UntrustedException odd) {
            LOG.warn("what the controller at {} revoked is not known: {}", other, odd.getMessage());
        }
    }

    private ManagedChannel open(String other) throws IOException {
        return NettyChannelBuilder.forTarget("dns:///" + other)
                .sslContext(
                        GrpcSslContexts.configure(
                                        SslContextBuilder.forClient()
                                                .keyManager(credentials.keys()),
                                        SslProvider.JDK)
                                .trustManager(credentials.peers(Holder.Kind.CONTROLLER))
                                .protocols("TLSv1.3")
                                .build())
                .build();
    }

    void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
