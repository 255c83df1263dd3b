package io.stoker.trust;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// Client certificates at the HTTP port, where only kube-scheduler needs one.
///
/// The handshake proves that a client holds a certificate's key, and refuses no certificate: a
/// proxy may present an unrelated one. [#check] decides at each request, so a revocation also
/// reaches open connections.
public record ClientCertificates(Credentials own) implements X509TrustManager {

    /// {@return the port's TLS settings}
    public SSLContext context() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {own.keys()}, new TrustManager[] {this}, null);
        return context;
    }

    /// {@return whom this cluster gave a certificate}
    ///
    /// @throws UntrustedException when it is foreign, expired or revoked
    public Holder check(X509Certificate certificate) throws UntrustedException {
        return own.trust().check(certificate, Instant.now());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        throw new CertificateException("a server opens no connections");
    }

    /// With an issuer named, browsers do not ask their user to choose a certificate.
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return own.trust().authorities().toArray(X509Certificate[]::new);
    }
}
