package io.stoker.trust;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Whom a process believes.
///
/// @param authorities certificates of the cluster's authority: one, or two while it is replaced
/// @param revocations what it took back
/// @param signedRevocations the same as text that others believe
public record Trust(
        List<X509Certificate> authorities, Revocations revocations, String signedRevocations) {

    public Trust {
        authorities = List.copyOf(authorities);
    }

    /// {@return whom a certificate is for, when it counts}
    ///
    /// @throws UntrustedException when it does not; the message says why
    public Holder check(X509Certificate certificate, Instant now) throws UntrustedException {
        Holder holder =
                Holder.of(certificate)
                        .filter(_ -> signer(certificate).isPresent())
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

    /// {@return who signed a certificate: one authority, or none}
    List<X509Certificate> signers(X509Certificate certificate) {
        return signer(certificate).stream().toList();
    }

    private Optional<X509Certificate> signer(X509Certificate certificate) {
        return authorities.stream().filter(authority -> signed(authority, certificate)).findFirst();
    }

    /// The authority signs every certificate itself, so there is no chain to follow.
    private static boolean signed(X509Certificate authority, X509Certificate certificate) {
        try {
            certificate.verify(authority.getPublicKey());
            return certificate.getBasicConstraints() < 0;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }
}
