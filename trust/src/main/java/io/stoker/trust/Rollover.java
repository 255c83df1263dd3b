package io.stoker.trust;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// How trust passes from one key of the authority to the next.
///
/// A new authority has the name of the old one, and a **link**: a certificate for its key that the
/// old key signed (RFC 4210, section 4.4). Members present the links and the trusted authorities
/// after their own certificate. A client that knows only an older authority therefore still
/// verifies them, and learns which ones the cluster trusts now.
final class Rollover {
    static final String LINKS = "links.pem";
    static final String RETIRED = "retired.pem";

    /// The JDK accepts eight certificates from a client: its own, these, and the authorities.
    private static final int MAX_LINKS = 4;

    private static final int MAX_PRESENTED = 16;

    /// A successor's serial number is higher than its predecessor's.
    private static final Comparator<X509Certificate> NEWEST_FIRST =
            Comparator.comparing(X509Certificate::getSerialNumber).reversed();

    private Rollover() {}

    /// {@return the trusted authorities, and the presented links that descend from them}
    static List<X509Certificate> reachable(Trust trust, List<X509Certificate> presented) {
        List<X509Certificate> known = new ArrayList<>(trust.authorities());
        for (X509Certificate one : authorityCertificates(presented).reversed()) {
            if (!known.contains(one) && known.stream().anyMatch(by -> signed(by, one))) {
                known.add(one);
            }
        }
        return known;
    }

    /// {@return the trust after a controller presented these certificates} Only a successor can be
    /// added, so a retired authority never returns. Unrelated authorities of a bundle stay.
    static Trust after(Trust trust, List<X509Certificate> presented) {
        List<X509Certificate> told = authorityCertificates(presented);
        if (Set.copyOf(told).equals(Set.copyOf(trust.published()))) {
            return trust;
        }
        List<PublicKey> keys =
                reachable(trust, told).stream().map(X509Certificate::getPublicKey).toList();
        List<X509Certificate> next =
                new ArrayList<>(
                        told.stream()
                                .filter(one ->
                                        keys.contains(one.getPublicKey()) && signed(one, one))
                                .toList());
        if (next.isEmpty()) {
            return trust;
        }
        X509Certificate newest = next.getFirst();
        for (X509Certificate own : trust.authorities()) {
            if (!own.getSubjectX500Principal().equals(newest.getSubjectX500Principal())) {
                next.add(own);
            } else if (NEWEST_FIRST.compare(own, newest) < 0) {
                return trust;
            }
        }
        return TrustBuilder.builder(trust)
                .authorities(next)
                .links(told.stream().filter(one -> !signed(one, one)).limit(MAX_LINKS).toList())
                .build();
    }

    /// {@return the new trust with the link that a member's certificate needs} Of two rotations
    /// that began at once the later one wins, and a node may still hold a certificate of the other.
    static Trust keepingLinkOf(X509Certificate member, Trust before, Trust after) {
        Stream<X509Certificate> own = before.links().stream().filter(link -> signed(link, member));
        return TrustBuilder.builder(after)
                .links(Stream.concat(after.links().stream(), own).distinct().toList())
                .build();
    }

    private static List<X509Certificate> authorityCertificates(List<X509Certificate> presented) {
        return presented.stream()
                .limit(MAX_PRESENTED)
                .filter(one -> one.getBasicConstraints() >= 0)
                .distinct()
                .sorted(NEWEST_FIRST)
                .toList();
    }

    static boolean signed(X509Certificate signer, X509Certificate certificate) {
        try {
            certificate.verify(signer.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }

    /// Stores a change. After each write, `ca.pem` holds the signer of the stored revocations.
    static void store(Path directory, Trust before, Trust after, String revocations)
            throws IOException {
        List<X509Certificate> dropped = new ArrayList<>(before.authorities());
        dropped.removeAll(after.authorities());
        write(directory, RETIRED, read(directory, RETIRED), dropped);
        write(directory, LINKS, after.links(), List.of());
        write(directory, Authority.CERTIFICATE, after.authorities(), dropped);
        KeyFiles.write(directory.resolve(Authority.REVOKED), revocations);
        write(directory, Authority.CERTIFICATE, after.authorities(), List.of());
    }

    /// {@return the certificates of a file that exists only after a rotation}
    static List<X509Certificate> read(Path directory, String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file) ? Certificates.read(file) : List.of();
    }

    private static void write(
            Path directory, String name, List<X509Certificate> first, List<X509Certificate> more)
            throws IOException {
        List<X509Certificate> all = Stream.concat(first.stream(), more.stream()).toList();
        if (!all.isEmpty()) {
            KeyFiles.write(directory.resolve(name), Pem.text(all));
        }
    }
}
