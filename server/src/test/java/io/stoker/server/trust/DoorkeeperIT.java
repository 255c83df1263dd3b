package io.stoker.server.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.stoker.protocol.net.FreePorts;
import io.stoker.protocol.proto.JoinRequest;
import io.stoker.protocol.proto.KeyProof;
import io.stoker.protocol.proto.MembersGrpc;
import io.stoker.protocol.proto.Membership;
import io.stoker.protocol.proto.RenewRequest;
import io.stoker.server.TestWaits;
import io.stoker.testing.Slow;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.KeyRequest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Guarded agents' ports without controllers behind them, and who knocks there.
@Timeout(60)
class DoorkeeperIT {

    private static final Doorkeeper.Pace QUICK = new Doorkeeper.Pace(50, 50, 600_000);
    private static final Holder NODE = Holder.node("n1");

    @TempDir Path folder;
    private final List<AutoCloseable> opened = new ArrayList<>();

    private record Port(Doorkeeper door, Authority authority, int number) {}

    /// A call whose request is still to be sent.
    private static final class Begun<T> extends ClientCall.Listener<Membership> {
        private final CompletableFuture<Status> end = new CompletableFuture<>();
        private final ClientCall<T, Membership> call;

        Begun(ManagedChannel channel, MethodDescriptor<T, Membership> method) {
            // The headers of a unary call would wait for its request.
            call =
                    channel.newCall(
                            method.toBuilder()
                                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                    .build(),
                            CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.request(1);
        }

        Status finish(T request) throws Exception {
            call.sendMessage(request);
            call.halfClose();
            return end.get();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status);
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened.reversed()) {
            one.close();
        }
    }

    private Path ca(String controller) {
        return Doorkeeper.authorityIn(folder.resolve(controller));
    }

    private Port port(String name, Doorkeeper.Pace pace) throws Exception {
        Doorkeeper door = new Doorkeeper(folder.resolve(name), name, List.of(), pace);
        opened.add(door);
        Server server =
                door.open(
                                new InetSocketAddress("127.0.0.1", FreePorts.next()),
                                _ -> false,
                                _ -> false)
                        .build()
                        .start();
        opened.add(server::shutdownNow);
        return new Port(door, Authority.open(ca(name), InstantSource.system()), server.getPort());
    }

    private ManagedChannel channel(Port to, SslContextBuilder tls) throws Exception {
        GrpcSslContexts.configure(tls, SslProvider.JDK)
                .trustManager(to.door().credentials().peers(Holder.Kind.CONTROLLER));
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", to.number())
                        .sslContext(tls.build())
                        .build();
        opened.add(channel::shutdownNow);
        return channel;
    }

    private ManagedChannel stranger(Port to) throws Exception {
        return channel(to, SslContextBuilder.forClient());
    }

    private ManagedChannel member(Port to) throws Exception {
        Path keys = folder.resolve("n1");
        certify(keys, NODE, to.authority());
        Credentials own = Credentials.open(keys, ca("c1"), InstantSource.system(), _ -> {});
        return channel(to, SslContextBuilder.forClient().keyManager(own.keys()));
    }

    private static void certify(Path keys, Holder holder, Authority by) throws Exception {
        KeyPair pair = Credentials.newKey();
        Credentials.keep(keys, pair.getPrivate(), by.issue(holder, pair.getPublic(), List.of()));
    }

    private static RenewRequest renewal() throws Exception {
        KeyPair pair = Credentials.newKey();
        return RenewRequest.newBuilder()
                .setKey(
                        KeyProof.newBuilder()
                                .setPublicKey(ByteString.copyFrom(pair.getPublic().getEncoded()))
                                .setSignature(
                                        ByteString.copyFrom(KeyRequest.sign(pair, NODE.name()))))
                .build();
    }

    private static Status renew(ManagedChannel channel) throws Exception {
        return new Begun<>(channel, MembersGrpc.getRenewMethod()).finish(renewal());
    }

    private static Begun<JoinRequest> join(ManagedChannel channel) {
        return new Begun<>(channel, MembersGrpc.getJoinMethod());
    }

    @Test
    void aStrangerCannotSendMuchPackedOrNot() throws Exception {
        Port port = port("c1", QUICK);
        JoinRequest large = JoinRequest.newBuilder().setName("x".repeat(1 << 20)).build();
        var packing = MembersGrpc.newBlockingStub(stranger(port)).withCompression("gzip");

        assertThat(join(stranger(port)).finish(large).getCode())
                .isIn(Status.Code.UNAVAILABLE, Status.Code.UNKNOWN);
        assertThatThrownBy(() -> packing.join(large)).hasMessageContaining("gzip");
    }

    @Test
    void aConnectionHasOneUnfinishedJoinAtMost() throws Exception {
        ManagedChannel channel = stranger(port("c1", QUICK));

        Status first = join(channel).end.applyToEither(join(channel).end, status -> status).get();

        assertThat(first.getDescription()).contains("one at a time");
    }

    @Test
    void aJoinThatStallsIsEndedWhileMembersStayAndSendMuch() throws Exception {
        Port port = port("c1", new Doorkeeper.Pace(50, 50, 300));
        ManagedChannel member = member(port);
        var slow = new Begun<>(member, MembersGrpc.getRenewMethod());
        assertThat(renew(member).isOk()).isTrue();

        assertThat(join(stranger(port)).end.get().isOk()).isFalse();

        assertThat(slow.finish(renewal().toBuilder().addHosts("x".repeat(1 << 20)).build()).isOk())
                .isTrue();
        assertThat(join(member).end.get().getDescription()).contains("without a certificate");
    }

    @Test
    void aRenewalThatBeganBeforeTheRevocationGetsNothing() throws Exception {
        Port port = port("c1", QUICK);
        ManagedChannel channel = member(port);
        var early = new Begun<>(channel, MembersGrpc.getRenewMethod());
        assertThat(renew(channel).isOk()).isTrue();

        port.authority().revoke(NODE);

        assertThat(early.finish(renewal()).getDescription()).contains("was revoked");
        assertThat(port.authority().current(NODE)).isEmpty();
    }

    @Test
    void whatOneControllerRevokesTheOtherRefuses() throws Exception {
        Port c1 = port("c1", QUICK);
        Authority first = c1.authority();
        Authority.copyTo(
                ca("c2"),
                first.keyText(),
                List.of(first.certificate().getEncoded()),
                first.revocations());
        Port c2 = port("c2", QUICK);
        ManagedChannel channel = member(c2);
        first.revoke(NODE);
        c2.authority().revoke(Holder.node("n2"));
        assertThat(renew(channel).isOk()).as("before c2 has heard of it").isTrue();

        c1.door()
                .shareWith(
                        () -> List.of("127.0.0.1:" + c2.number()),
                        () -> new Rotation.Members(Map.of(), List.of(), List.of()));
        TestWaits.await()
                .atMost(Duration.ofSeconds(30))
                .until(first::revocations, revoked -> revoked.contains("node/n2"));

        assertThat(renew(channel).getDescription()).contains("was revoked");
        assertThat(c2.authority().current(NODE)).as("what it got meanwhile").isEmpty();
    }

    @Test
    @Slow
    void aControllerRenewsItsCertificateWhenThatIsDue() throws Exception {
        Credentials own = port("c1", QUICK).door().credentials();
        var first = own.certificate();
        InstantSource longAgo = InstantSource.offset(InstantSource.system(), Duration.ofDays(-70));

        certify(
                folder.resolve("c1/keys/controller"),
                own.holder(),
                Authority.open(ca("c1"), longAgo));

        TestWaits.await()
                .atMost(Duration.ofSeconds(30))
                .until(own::certificate, now -> !now.equals(first) && !own.renewalDue());
    }
}
