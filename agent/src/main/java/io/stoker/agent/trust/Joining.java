package io.stoker.agent.trust;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.stoker.protocol.proto.JoinRequest;
import io.stoker.protocol.proto.KeyProof;
import io.stoker.protocol.proto.MembersGrpc;
import io.stoker.protocol.proto.Membership;
import io.stoker.protocol.proto.RenewRequest;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.JoinToken;
import io.stoker.trust.KeyRequest;
import io.stoker.trust.KnownAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Makes this machine a member of a cluster: its key is made here and stays here.
public final class Joining {

    private static final long ANSWER_SECONDS = 20;

    private Joining() {}

    /// Where a new member keeps what it gets.
    ///
    /// @param own for its key and its certificate
    /// @param common for the authority's certificate and what is revoked; a controller's authority
    public record Places(Path own, Path common) {}

    private interface Call {
        Membership run(MembersGrpc.MembersBlockingStub members);
    }

    /// Uses a token up.
    ///
    /// @param name that this machine wants to have in the cluster
    /// @param hosts names and addresses of this machine, for a controller
    /// @return a token for the API, for a controller that will ask the others to take it in; empty
    ///   for a node
    /// @throws IOException when it is refused, or nobody answers; the message says why
    public static String join(JoinToken token, String name, List<String> hosts, Places places)
            throws IOException {
        ManagedChannel channel =
                SecureLines.toJoin(
                                NettyChannelBuilder.forTarget("dns:///" + token.agents()),
                                new KnownAuthority(token.authority()))
                        .build();
        try {
            KeyPair pair = Credentials.newKey();
            Membership membership =
                    ask(
                            channel,
                            token.agents(),
                            members ->
                                    members.join(
                                            JoinRequest.newBuilder()
                                                    .setSecret(ByteString.copyFrom(token.secret()))
                                                    .setName(name)
                                                    .setKey(proof(pair, name))
                                                    .addAllHosts(hosts)
                                                    .build()));
            if (token.kind() == Holder.Kind.CONTROLLER) {
                Authority.copyTo(
                        places.common(),
                        membership.getAuthorityKey(),
                        authorities(membership),
                        membership.getRevocations());
            } else {
                Credentials.keepTrust(
                        places.common(), authorities(membership), membership.getRevocations());
            }
            Credentials.keep(
                    places.own(), pair.getPrivate(), membership.getCertificate().toByteArray());
            return membership.getApiToken();
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java cannot make keys on P-256: " + missing, missing);
        } finally {
            channel.shutdownNow();
        }
    }

    /// Gets a new key and certificate in place of those that a member has.
    ///
    /// @param controller a channel that was opened with them
    public static void renew(Channel controller, Credentials credentials, Places places)
            throws IOException {
        String name = credentials.holder().name();
        try {
            KeyPair pair = Credentials.newKey();
            Membership membership =
                    ask(
                            controller,
                            "the controller",
                            members ->
                                    members.renew(
                                            RenewRequest.newBuilder()
                                                    .setKey(proof(pair, name))
                                                    .build()));
            byte[] certificate = membership.getCertificate().toByteArray();
            if (!credentials.canPresent(certificate)) {
                throw new IOException("the controller follows another rotation of the authority");
            }
            Credentials.keep(places.own(), pair.getPrivate(), certificate);
            credentials.reload();
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java cannot make keys on P-256: " + missing, missing);
        }
    }

    /// The same for an expired certificate, with which no channel can be opened.
    ///
    /// @param controller `HOST:PORT`
    public static void renewExpired(String controller, Credentials credentials, Path own)
            throws IOException {
        String name = credentials.holder().name();
        ManagedChannel channel =
                SecureLines.toJoin(
                                NettyChannelBuilder.forTarget("dns:///" + controller),
                                credentials.peers(Holder.Kind.CONTROLLER))
                        .build();
        try {
            KeyPair pair = Credentials.newKey();
            JoinRequest request =
                    JoinRequest.newBuilder()
                            .setName(name)
                            .setKey(proof(pair, name))
                            .setExpiredCertificate(
                                    ByteString.copyFrom(credentials.certificate().getEncoded()))
                            .setEndorsement(
                                    ByteString.copyFrom(credentials.endorse(pair.getPublic())))
                            .build();
            Membership membership = ask(channel, controller, members -> members.join(request));
            // A rotation may have begun while this node was off.
            Credentials.keepTrust(own, authorities(membership), membership.getRevocations());
            Credentials.keep(own, pair.getPrivate(), membership.getCertificate().toByteArray());
            credentials.reload();
        } catch (GeneralSecurityException failed) {
            throw new IOException("cannot request a certificate: " + failed, failed);
        } finally {
            channel.shutdownNow();
        }
    }

    private static KeyProof proof(KeyPair pair, String name) {
        return KeyProof.newBuilder()
                .setPublicKey(ByteString.copyFrom(pair.getPublic().getEncoded()))
                .setSignature(ByteString.copyFrom(KeyRequest.sign(pair, name)))
                .build();
    }

    private static List<byte[]> authorities(Membership membership) {
        return Stream.concat(
                        membership.getAuthoritiesList().stream(),
                        membership.getLinksList().stream())
                .map(ByteString::toByteArray)
                .toList();
    }

    private static Membership ask(Channel channel, String whom, Call call) throws IOException {
        try {
            return call.run(
                    MembersGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS));
        } catch (StatusRuntimeException failed) {
            throw new IOException(words(whom, failed), failed);
        }
    }

    private static String words(String whom, StatusRuntimeException failed) {
        Status status = failed.getStatus();

        return switch (status.getCode()) {
            case PERMISSION_DENIED, ALREADY_EXISTS, INVALID_ARGUMENT, UNAUTHENTICATED ->
                    "refused by %s: %s".formatted(whom, status.getDescription());
            default -> "no answer from %s: %s".formatted(whom, SecureLines.cause(failed));
        };
    }
}
