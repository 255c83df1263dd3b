package io.stoker.server.trust;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.stoker.protocol.proto.MembersGrpc;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.Refusal;
import io.stoker.trust.Trust;
import io.stoker.trust.UntrustedException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/// Asks for a certificate at every call but the one that gives the first one. The handshake has
/// looked at it already; but a connection may be older than a revocation, or resumed.
final class PeerGuard implements ServerInterceptor {

    private final Credentials credentials;
    private final Refusals refusals;
    private final Rotation rotation;
    private final Set<String> joining = ConcurrentHashMap.newKeySet();

    PeerGuard(Credentials credentials, Refusals refusals, Rotation rotation) {
        this.rotation = rotation;
        this.credentials = credentials;
        this.refusals = refusals;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(
            ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (method.equals(MembersGrpc.getJoinMethod().getFullMethodName())) {
            return join(call, headers, next);
        }
        try {
            Context context = Context.current().withValue(Peer.KEY, peer(call));
            return Contexts.interceptCall(context, call, headers, next);
        } catch (UntrustedException stranger) {
            refusals.accept(stranger);
            call.close(
                    Status.UNAUTHENTICATED.withDescription(stranger.getMessage()), new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }

    /// Bytes, time and number of joins are bounded by [StrangerLimits], which knows connections
    /// alone, and only those without a certificate.
    private <A, B> ServerCall.Listener<A> join(
            ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
        String from = String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        if (!shown(call).isEmpty() || !joining.add(from)) {
            call.close(
                    Status.PERMISSION_DENIED.withDescription(
                            "join: expected one at a time, on a connection without a certificate; open another one"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        // A call's context is cancelled however the call ends.
        Context.current().addListener(_ -> joining.remove(from), Runnable::run);
        return next.startCall(call, headers);
    }

    private static List<X509Certificate> shown(ServerCall<?, ?> call) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session == null
                    ? List.of()
                    : Stream.of(session.getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (SSLPeerUnverifiedException noneShown) {
            return List.of();
        }
    }

    private Peer peer(ServerCall<?, ?> call) throws UntrustedException {
        List<X509Certificate> shown = shown(call);
        if (!shown.isEmpty()) {
            Trust trust = credentials.trust();
            Holder holder = trust.check(shown, Instant.now());
            if (trust.rotating() && trust.isCurrent(shown.getFirst())) {
                rotation.followed(trust, List.of(holder.toString()));
            }
            return new Peer(holder, shown, credentials, refusals);
        }
        throw new UntrustedException(
                Refusal.NO_CERTIFICATE,
                "no certificate was presented; let this machine join first: `stoker certs join` on a controller prints how");
    }
}
