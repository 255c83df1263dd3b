package io.stoker.trust;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/// kube-scheduler's key and client certificate. They are one PEM text, so that they are replaced
/// together.
public final class SchedulerKey {
    public static final Holder HOLDER = new Holder(Holder.Kind.SCHEDULER, "kube-scheduler");

    private SchedulerKey() {}

    /// {@return a new key and certificate; earlier ones stay valid}
    public static String issue(Authority authority) throws IOException {
        try {
            KeyPair pair = Credentials.newKey();
            return Pem.text(pair.getPrivate())
                    + Authority.pem(authority.issue(HOLDER, pair.getPublic(), List.of()));
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java cannot make keys on P-256: " + missing, missing);
        }
    }

    /// {@return whether a text needs replacing: it is not valid, or within the last third of its
    /// time}
    public static boolean renewalDue(String text, Trust trust, Instant now) {
        try {
            X509Certificate certificate = Certificates.parse("certificate", text).getFirst();
            return !trust.isCurrent(certificate)
                    || !trust.check(certificate, now.plus(Authority.MEMBER_LIFE.dividedBy(3)))
                            .equals(HOLDER);
        } catch (IOException | UntrustedException invalid) {
            return true;
        }
    }
}
