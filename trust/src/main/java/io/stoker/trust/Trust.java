package io.stoker.trust;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// Whom a process believes.
///
/// @param authorities the cluster's authority; while it is rotated, the new one and then the old
/// @param revocations what it took back
/// @param signedRevocations the same as text that others believe
/// @param links see [Rollover]
@RecordBuilder
public record Trust(
        List<X509Certificate> authorities,
        Revocations revocations,
        String signedRevocations,
        List<X509Certificate> links) {

    public Trust {
        authorities = List.copyOf(authorities);
        links = List.copyOf(links);
    }

    public Trust(
            List<X509Certificate> authorities, Revocations revocations, String signedRevocations) {
        this(authorities, revocations, signedRevocations, List.of());
    }

    /// {@return whether an old authority is still trusted beside the new one}
    public boolean rotating() {
        return authorities.size() > 1 && !links.isEmpty();
    }

    /// {@return whether the newest authority signed a certificate}
    public boolean isCurrent(X509Certificate certificate) {
        return Rollover.signed(authorities.getFirst(), certificate);
    }

    /// {@return what a member presents after its own certificate}
    List<X509Certificate> published() {
        return Stream.concat(links.stream(), authorities.stream()).toList();
    }

    /// {@return the links and authorities as PEM, for other members to follow}
    public String publishedPem() {
        return Pem.text(published());
    }

    /// {@return the authorities as PEM, for clients of the API}
    public String authoritiesPem() {
        return Pem.text(authorities);
    }

    /// {@return whom a certificate is for, when it counts}
    ///
    /// @throws UntrustedException when it does not; the message says why
    public Holder check(X509Certificate certificate, Instant now) throws UntrustedException {
        return check(List.of(certificate), now);
    }

    /// {@return the holder of a chain's first certificate} A successor of a trusted authority may
    /// have signed it.
    public Holder check(List<X509Certificate> chain, Instant now) throws UntrustedException {
        X509Certificate certificate = chain.getFirst();
        Holder holder =
                Holder.of(certificate)
                        .filter(_ -> issued(chain))
                        .orElseThrow(() ->
                                new UntrustedException(
                                        Refusal.FOREIGN,
                                        "the certificate of '%s' was not issued by this cluster"
                                                .formatted(certificate.getSubjectX500Principal())));
        checkAgain(holder, certificate, now);
        return holder;
    }

    /// Looks whether a certificate that counted still does. Cheap, for connections that last.
    ///
    /// @throws UntrustedException when it does not; the message says why
    public void checkAgain(Holder holder, X509Certificate certificate, Instant now)
            throws UntrustedException {
        if (now.isAfter(certificate.getNotAfter().toInstant())) {
            throw new UntrustedException(
                    Refusal.EXPIRED,
                    "the certificate of %s expired at %s; it must join again (`stoker certs join`)"
                            .formatted(holder, certificate.getNotAfter().toInstant()));
        }
        if (now.isBefore(certificate.getNotBefore().toInstant())) {
            throw new UntrustedException(
                    Refusal.EXPIRED,
                    "the certificate of %s is not valid before %s; one of the two clocks is wrong"
                            .formatted(holder, certificate.getNotBefore().toInstant()));
        }
        if (revocations.cover(holder, certificate)) {
            throw new UntrustedException(
                    Refusal.REVOKED,
                    "the certificate of %s was revoked; it must join again (`stoker certs join`)"
                            .formatted(holder));
        }
    }

    /// {@return whether a trusted authority or its successor signed a chain's first certificate}
    public boolean issued(List<X509Certificate> chain) {
        X509Certificate member = chain.getFirst();
        return member.getBasicConstraints() < 0
                && Rollover.reachable(this, chain).stream()
                        .anyMatch(by -> Rollover.signed(by, member));
    }
}
