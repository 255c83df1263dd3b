package io.stoker.dist.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.stoker.agent.trust.SecureLines;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.testing.Slow;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// New certificates, by the clock and by hand.
@Timeout(60)
@Slow
class RenewalIT {

    @TempDir Path data;
    private Doorkeeper door;

    @BeforeEach
    void open() throws Exception {
        door = Doorkeeper.open(data, "c1", List.of("head.example"));
    }

    @AfterEach
    void close() {
        door.close();
    }

    @Test
    void aNodeRenewsItsCertificateWhenThatIsDue() throws Exception {
        Authority past =
                Authority.open(
                        Doorkeeper.authorityIn(data),
                        () -> Instant.now().minus(Duration.ofDays(70)));
        Path folder = data.resolve("keys/node");
        KeyPair pair = Credentials.newKey();
        Credentials.keep(
                folder,
                pair.getPrivate(),
                past.issue(Holder.node("n1"), pair.getPublic(), List.of()));
        Credentials.keepTrust(folder, List.of(past.certificate().getEncoded()), past.revocations());
        Server port =
                door.open(
                                new InetSocketAddress("127.0.0.1", FreePorts.next()),
                                _ -> false,
                                _ -> false)
                        .build()
                        .start();
        NodeKeys keys = NodeKeys.in(data).orElseThrow();
        Credentials own = keys.credentials(List.of());
        ManagedChannel channel =
                SecureLines.to(
                                NettyChannelBuilder.forAddress("127.0.0.1", port.getPort()),
                                Optional.of(own),
                                Holder.Kind.CONTROLLER)
                        .build();
        try (keys) {
            keys.renewOver(() -> channel, () -> true);
            TestWaits.await()
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(own.renewalDue()).isFalse());

            assertThat(own.certificate().getPublicKey()).isNotEqualTo(pair.getPublic());
            assertThat(own.trust().check(own.certificate(), Instant.now()))
                    .isEqualTo(Holder.node("n1"));
        } finally {
            channel.shutdownNow();
            port.shutdownNow();
        }
    }

    @Test
    void certsRenewGivesARunningControllerANewKeyForTheSameNames() throws Exception {
        Credentials own = door.credentials();
        var before = own.certificate().getPublicKey();

        Shell.Ran ran =
                new Shell(data).set("STOKER_DATA_DIR", data.toString()).run("certs", "renew");

        assertThat(ran.out()).as(ran.err()).startsWith("renewed");
        TestWaits.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(own.certificate().getPublicKey()).isNotEqualTo(before));
        assertThat(own.holder()).isEqualTo(Holder.controller("c1"));
        assertThat(Holder.hosts(own.certificate())).containsExactly("head.example");
    }
}
