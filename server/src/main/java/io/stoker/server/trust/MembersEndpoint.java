package io.stoker.server.trust;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.stoker.protocol.proto.JoinRequest;
import io.stoker.protocol.proto.KeyProof;
import io.stoker.protocol.proto.MembersGrpc;
import io.stoker.protocol.proto.Membership;
import io.stoker.protocol.proto.RenewRequest;
import io.stoker.protocol.proto.RevocationList;
import io.stoker.trust.Authority;
import io.stoker.trust.Holder;
import io.stoker.trust.Invitations;
import io.stoker.trust.KeyRequest;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets new machines join, and gives members new certificates.
final class MembersEndpoint extends MembersGrpc.MembersImplBase {

    private static final Logger LOG = LoggerFactory.getLogger(MembersEndpoint.class);
    private static final int MOST_HOSTS = 64;

    private final Authority authority;
    private final Invitations invitations;
    private final Refusals refusals;
    private final Predicate<String> nodeThere;
    private final Predicate<String> suspended;
    private final Path adminToken;
    private final Exchange exchange;

    /// Answers what another member knows of revocations and authorities.
    interface Exchange {
        RevocationList hear(Peer peer, RevocationList heard) throws IOException, UntrustedException;
    }

    /// @param nodeThere whether there is a node of this name now, whoever let it in
    /// @param adminToken file with the token by which a new controller asks to take part
    MembersEndpoint(
            Authority authority,
            Invitations invitations,
            Refusals refusals,
            Predicate<String> nodeThere,
            Predicate<String> suspended,
            Path adminToken,
            Exchange exchange) {
        this.exchange = exchange;
        this.suspended = suspended;
        this.authority = authority;
        this.invitations = invitations;
        this.refusals = refusals;
        this.nodeThere = nodeThere;
        this.adminToken = adminToken;
    }

    private interface Work<T> {
        T run() throws IOException, UntrustedException;
    }

    @Override
    public void join(JoinRequest request, StreamObserver<Membership> answer) {
        answer(
                answer,
                () -> request.getExpiredCertificate().isEmpty() ? join(request) : rejoin(request));
    }

    @Override
    public void renew(RenewRequest request, StreamObserver<Membership> answer) {
        Peer peer = Peer.current().orElseThrow();
        answer(
                answer,
                () -> {
                    // Else a stolen old key could fetch the new one. Controllers certify
                    // themselves.
                    if (peer.holder().kind() == Holder.Kind.CONTROLLER
                            && !authority.trust().isCurrent(peer.certificate())) {
                        throw new UntrustedException(
                                Refusal.REVOKED,
                                "a controller cannot renew a certificate of the old authority");
                    }
                    X509Certificate renewed =
                            authority.renew(
                                    peer.certificate(),
                                    key(request.getKey(), peer.holder().name()),
                                    hosts(peer.holder(), request.getHostsList()));
                    LOG.info("{} gets a new certificate", peer.holder());
                    return membership(peer.holder(), renewed);
                });
    }

    @Override
    public void tellRevocations(RevocationList heard, StreamObserver<RevocationList> answer) {
        Peer peer = Peer.current().orElseThrow();
        answer(answer, () -> exchange.hear(peer, heard));
    }

    private <T> void answer(StreamObserver<T> to, Work<T> work) {
        try {
            T done = work.run();
            to.onNext(done);
            to.onCompleted();
        } catch (UntrustedException refused) {
            refusals.accept(refused);
            Status status =
                    refused.refusal() == Refusal.NAME_TAKEN
                            ? Status.ALREADY_EXISTS
                            : Status.PERMISSION_DENIED;
            to.onError(status.withDescription(refused.getMessage()).asException());
        } catch (IllegalArgumentException misuse) {
            to.onError(Status.INVALID_ARGUMENT.withDescription(misuse.getMessage()).asException());
        } catch (IOException broken) {
            LOG.error("a certificate could not be made: {}", broken.toString());
            to.onError(
                    Status.INTERNAL
                            .withDescription(
                                    "the controller cannot make a certificate now; its log says why")
                            .asException());
        }
    }

    /// One at a time: of two machines that want one name, the second finds it taken.
    private synchronized Membership join(JoinRequest request)
            throws IOException, UntrustedException {
        byte[] secret = request.getSecret().toByteArray();
        Invitations.Invitation invitation = invitations.find(secret);
        Holder holder = new Holder(invitation.kind(), request.getName());
        PublicKey key = key(request.getKey(), holder.name());
        List<String> hosts = hosts(holder, request.getHostsList());
        if (invitation.name().isPresent()) {
            requireName(invitation.name().get(), holder);
        } else {
            requireFree(holder);
        }
        invitations.use(secret);
        if (invitation.name().isPresent()) {
            // Whoever had the name before is out from now on.
            authority.revoke(holder);
        }
        LOG.info("{} joined with a token", holder);
        return membership(holder, authority.issue(holder, key, hosts));
    }

    private synchronized Membership rejoin(JoinRequest request)
            throws IOException, UntrustedException {
        Holder holder = Holder.node(request.getName());
        if (!suspended.test(holder.name())) {
            throw new UntrustedException(
                    Refusal.EXPIRED,
                    "only a suspended node of a pool can renew an expired certificate");
        }
        X509Certificate renewed =
                authority.renewExpired(
                        holder,
                        request.getExpiredCertificate().toByteArray(),
                        request.getEndorsement().toByteArray(),
                        key(request.getKey(), holder.name()),
                        hosts(holder, List.of()));
        LOG.info("{} gets a new certificate; the old one expired while it was suspended", holder);
        return membership(holder, renewed);
    }

    private static void requireName(String invited, Holder holder) throws UntrustedException {
        if (!invited.equals(holder.name())) {
            throw new UntrustedException(
                    Refusal.BAD_TOKEN,
                    "the token is for %s %s, not for %s"
                            .formatted(holder.kind().word(), invited, holder.name()));
        }
    }

    private void requireFree(Holder holder) throws IOException, UntrustedException {
        boolean there = holder.kind() == Holder.Kind.NODE && nodeThere.test(holder.name());
        if (there || authority.current(holder).isPresent()) {
            throw new UntrustedException(
                    Refusal.NAME_TAKEN,
                    ("there is a %s already; choose another name with --name, or, if this machine replaces"
                                    + " it, use a token of `stoker certs join --name %s`")
                            .formatted(holder, holder.name()));
        }
    }

    private static PublicKey key(KeyProof proof, String name) {
        return KeyRequest.verified(
                proof.getPublicKey().toByteArray(), name, proof.getSignature().toByteArray());
    }

    private static List<String> hosts(Holder holder, List<String> asked) {
        if (holder.kind() == Holder.Kind.NODE) {
            // A scraper needs a name to check, and no real host can have this one (RFC 6761).
            return List.of("node.stoker.invalid");
        }
        if (asked.size() > MOST_HOSTS
                || asked.stream().anyMatch(host -> !host.matches("[A-Za-z0-9:._-]{1,253}"))) {
            throw new IllegalArgumentException(
                    "hosts: expected at most 64 names or addresses, found "
                            + (asked.size() > MOST_HOSTS ? asked.size() : asked));
        }
        return asked;
    }

    private Membership membership(Holder holder, X509Certificate certificate) throws IOException {
        try {
            Membership.Builder out =
                    Membership.newBuilder()
                            .setCertificate(ByteString.copyFrom(certificate.getEncoded()))
                            .setRevocations(authority.revocations());
            for (X509Certificate one : authority.trust().authorities()) {
                out.addAuthorities(ByteString.copyFrom(one.getEncoded()));
            }
            for (X509Certificate one : authority.trust().links()) {
                out.addLinks(ByteString.copyFrom(one.getEncoded()));
            }
            if (holder.kind() == Holder.Kind.CONTROLLER) {
                out.setAuthorityKey(authority.keyText());
                if (Files.isReadable(adminToken)) {
                    out.setApiToken(Files.readString(adminToken).strip());
                }
            }
            return out.build();
        } catch (CertificateEncodingException never) {
            throw new IOException(never);
        }
    }
}
