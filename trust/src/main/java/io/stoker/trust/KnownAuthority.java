package io.stoker.trust;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/// Knows nothing of a cluster but the hash of its authority's certificate, and believes its
/// controllers by that: for a machine that is about to join.
public final class KnownAuthority implements X509TrustManager {

    private final byte[] fingerprint;

    /// @param fingerprint SHA-256 of the authority's certificate
    public KnownAuthority(byte[] fingerprint) {
        this.fingerprint = fingerprint.clone();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        for (X509Certificate authority : chain) {
            if (known(authority)) {
                Trust trust = new Trust(List.of(authority), Revocations.NONE, "");
                Holder holder = trust.check(List.of(chain), Instant.now());
                if (holder.kind() == Holder.Kind.CONTROLLER) {
                    return;
                }
            }
        }
        throw new UntrustedException(
                Refusal.FOREIGN,
                "the server at that address is not a controller of the token's cluster");
    }

    private boolean known(X509Certificate authority) throws CertificateException {
        try {
            return MessageDigest.isEqual(Authority.fingerprint(authority), fingerprint);
        } catch (GeneralSecurityException unreadable) {
            throw new CertificateException(unreadable);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        throw new CertificateException("this machine accepts no connections yet");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
