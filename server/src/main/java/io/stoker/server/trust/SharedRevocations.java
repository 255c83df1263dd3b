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
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges revocations and the state of a [Rotation] with the other controllers. Not by the
/// journal: it must work when no majority is there to agree. For one thread.
final class SharedRevocations {

    private static final Logger LOG = LoggerFactory.getLogger(SharedRevocations.class);
    private static final long ANSWER_SECONDS = 5;

    private final Authority authority;
    private final Credentials credentials;
    private final Rotation rotation;
    private X509Certificate presented;
    private final Supplier<List<String>> others;
    private final Map<String, ManagedChannel> channels = new HashMap<>();

    /// @param others where the agents' ports of the other controllers are now, `HOST:PORT`
    SharedRevocations(
            Authority authority,
            Credentials credentials,
            Rotation rotation,
            Supplier<List<String>> others) {
        this.rotation = rotation;
        this.presented = credentials.certificate();
        this.authority = authority;
        this.credentials = credentials;
        this.others = others;
    }

    /// {@return the answers of the others by address, after asking each once}
    Map<String, RevocationList> talk() {
        // A connection keeps the certificate that it was opened with.
        X509Certificate own = credentials.certificate();
        boolean renewed = !own.equals(presented);
        presented = own;
        List<String> now = others.get();
        channels.entrySet()
                .removeIf(open -> {
                    boolean gone = renewed || !now.contains(open.getKey());
                    if (gone) {
                        open.getValue().shutdownNow();
                    }
                    return gone;
                });
        Map<String, RevocationList> answers = new HashMap<>();
        now.forEach(other -> talk(other).ifPresent(answer -> answers.put(other, answer)));
        return answers;
    }

    private Optional<RevocationList> talk(String other) {
        try {
            ManagedChannel channel = channels.get(other);
            if (channel == null) {
                channel = open(other);
                channels.put(other, channel);
            }
            channel.resetConnectBackoff();
            // Keys go only to the addresses of members, never to whoever asks.
            RevocationList.Builder told = rotation.state();
            if (authority.trust().rotating()) {
                told.setAuthorityKeys(authority.keyText());
            }
            RevocationList known =
                    MembersGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                            .tellRevocations(told.build());
            rotation.learn(known);
            return Optional.of(known);
        } catch (StatusRuntimeException notThere) {
            LOG.debug("controller at {}: {}", other, notThere.getMessage());
        } catch (IOException | UntrustedException odd) {
            LOG.warn("what the controller at {} revoked is not known: {}", other, odd.getMessage());
        }
        return Optional.empty();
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
