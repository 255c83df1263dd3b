package io.stoker.trust;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Which certificates no longer count although they have not expired. Signed by the authority, so
/// it may come from anybody; joining two of these loses nothing, so they may come in any order.
///
/// A certificate is named by its holder and its **generation**, a number in its serial that grows
/// with each one that is issued: "node n02, all up to generation 7". So nobody needs a list of what
/// was issued.
///
/// @param through of each holder the last generation that does not count
public record Revocations(SortedMap<Holder, Long> through) {

    /// Nothing is revoked.
    public static final Revocations NONE = new Revocations(Collections.emptySortedMap());

    /// Bits of a serial below the generation: drawn, so that nobody can guess a serial.
    static final int DRAWN_BITS = 72;

    private static final String TITLE = "stoker revocations 1";
    private static final String SIGNATURE = "signature ";
    static final int MOST_CHARACTERS = 16 << 20;

    public Revocations {
        through = Collections.unmodifiableSortedMap(new TreeMap<>(through));
    }

    /// {@return the generation of a certificate}
    static long generation(X509Certificate certificate) {
        BigInteger generation = certificate.getSerialNumber().shiftRight(DRAWN_BITS);
        return generation.bitLength() < Long.SIZE ? generation.longValue() : 0;
    }

    /// {@return whether a certificate of this holder no longer counts}
    public boolean cover(Holder holder, X509Certificate certificate) {
        Long last = through.get(holder);
        return last != null && generation(certificate) <= last;
    }

    /// {@return the last generation of this holder that does not count, 0 for none}
    long through(Holder holder) {
        return through.getOrDefault(holder, 0L);
    }

    /// {@return what either revokes}
    Revocations and(Revocations other) {
        SortedMap<Holder, Long> both = new TreeMap<>(through);
        other.through.forEach((holder, last) -> both.merge(holder, last, Math::max));
        return new Revocations(both);
    }

    /// {@return this as text that others believe}
    String signed(PrivateKey authority) throws GeneralSecurityException {
        StringBuilder text = new StringBuilder(TITLE).append('\n');
        through.forEach(
                (holder, last) -> text.append(holder.uri()).append(' ').append(last).append('\n'));
        byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
        byte[] signature = Signatures.sign(authority, bytes);
        return text.append(SIGNATURE)
                .append(Base64.getEncoder().encodeToString(signature))
                .append('\n')
                .toString();
    }

    /// {@return what an authority signed}
    ///
    /// @throws UntrustedException when the text is damaged or somebody else's
    static Revocations read(String text, Iterable<X509Certificate> authorities)
            throws UntrustedException {
        int end = text.lastIndexOf(SIGNATURE);
        if (!text.startsWith(TITLE + "\n") || end < 0 || text.length() > MOST_CHARACTERS) {
            throw damaged("expected '%s' and a signature".formatted(TITLE));
        }
        byte[] content = text.substring(0, end).getBytes(StandardCharsets.UTF_8);
        byte[] signature;
        try {
            signature =
                    Base64.getDecoder().decode(text.substring(end + SIGNATURE.length()).strip());
        } catch (IllegalArgumentException notBase64) {
            throw damaged("its signature is cut off");
        }
        for (X509Certificate authority : authorities) {
            if (Signatures.verify(authority.getPublicKey(), content, signature)) {
                return lines(text.substring(TITLE.length() + 1, end));
            }
        }
        throw damaged("it was not signed by this cluster's authority");
    }

    private static Revocations lines(String text) throws UntrustedException {
        SortedMap<Holder, Long> through = new TreeMap<>();
        for (String line : text.lines().toList()) {
            int space = line.lastIndexOf(' ');
            try {
                Holder holder =
                        Holder.parse(line.substring(0, Math.max(0, space)))
                                .orElseThrow(() -> damaged("no holder in '%s'".formatted(line)));
                through.put(holder, Long.parseLong(line.substring(space + 1)));
            } catch (NumberFormatException notANumber) {
                throw damaged("no generation in '%s'".formatted(line));
            }
        }
        return new Revocations(through);
    }

    private static UntrustedException damaged(String why) {
        return new UntrustedException(Refusal.FOREIGN, "list of revocations: " + why);
    }
}
