package io.stoker.server.trust;

import io.grpc.Context;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import io.stoker.trust.Refusal;
import io.stoker.trust.UntrustedException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Who is at the other end of a call between machines, as its certificate says.
///
/// @param credentials whom this controller believes
/// @param refusals hears of it when it is not let in after all
public record Peer(
        Holder holder, List<X509Certificate> chain, Credentials credentials, Refusals refusals) {

    static final Context.Key<Peer> KEY = Context.key("stoker-peer");

    /// {@return who makes the call that this thread begins to answer; empty for a call that came
    /// without TLS, from this machine}
    public static Optional<Peer> current() {
        return Optional.ofNullable(KEY.get());
    }

    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /// Looks again whether it is to be believed.
    ///
    /// @throws UntrustedException when its certificate was revoked, or expired
    public void require(Instant now) throws UntrustedException {
        try {
            credentials.trust().checkAgain(holder, certificate(), now);
        } catch (UntrustedException over) {
            refusals.accept(over);
            throw over;
        }
    }

    /// Notes that it wanted to speak for somebody else.
    ///
    /// @return why it may not
    public String refuseToBe(Holder another) {
        String why =
                "the certificate is that of %s; it is not valid for %s".formatted(holder, another);
        refusals.accept(new UntrustedException(Refusal.WRONG_NAME, why));
        return why;
    }
}
