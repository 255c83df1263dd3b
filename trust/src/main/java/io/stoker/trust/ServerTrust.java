package io.stoker.trust;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// How a command line knows that an `https` server is the cluster it means: by the certificate of
/// the authority. A controller is known by what its certificate says that it is, whatever the name
/// under which it was called; any other server, such as a proxy before it, by its host name as
/// usual.
public final class ServerTrust extends X509ExtendedTrustManager {

    private final Trust controllers;
    private final X509ExtendedTrustManager others;

    private ServerTrust(Trust controllers, List<X509Certificate> ofOthers)
            throws GeneralSecurityException, IOException {
        this.controllers = controllers;
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (X509Certificate one : ofOthers) {
            store.setCertificateEntry(one.getSerialNumber().toString(), one);
        }
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(ofOthers.isEmpty() ? null : store);
        this.others =
                Stream.of(factory.getTrustManagers())
                        .filter(X509ExtendedTrustManager.class::isInstance)
                        .map(X509ExtendedTrustManager.class::cast)
                        .findFirst()
                        .orElseThrow();
    }

    /// {@return connections to servers that the authorities in a file stand for. What was revoked
    /// counts where it is known: beside the file, on controllers and nodes}
    ///
    /// @throws IOException when it holds no certificate; the message names it
    public static SSLContext context(Path authorities) throws IOException {
        Trust trust = trust(authorities);
        return context(trust, trust.authorities());
    }

    /// {@return connections to a cluster's controllers, and to other servers such as its proxy}
    ///
    /// @param others the authorities of other servers; empty for those that Java trusts
    public static SSLContext context(Path cluster, Optional<Path> others) throws IOException {
        return context(
                trust(cluster), others.isPresent() ? Certificates.read(others.get()) : List.of());
    }

    private static SSLContext context(Trust controllers, List<X509Certificate> ofOthers)
            throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            ServerTrust trust = new ServerTrust(controllers, ofOthers);
            context.init(null, new TrustManager[] {trust}, new SecureRandom());
            return context;
        } catch (GeneralSecurityException missing) {
            throw new IOException("this Java has no TLS: " + missing, missing);
        }
    }

    private static Trust trust(Path authorities) throws IOException {
        boolean ofMember =
                authorities.endsWith(Authority.CERTIFICATE)
                        && Files.isReadable(authorities.resolveSibling(Authority.REVOKED));
        return ofMember
                ? Authority.trustIn(authorities.toAbsolutePath().resolveSibling(".").normalize())
                : new Trust(Certificates.read(authorities), Revocations.NONE, "");
    }

    /// {@return whether the certificate was that of a member of a cluster, and counts}
    private boolean controller(X509Certificate[] chain) throws CertificateException {
        if (Holder.of(chain[0]).isEmpty()) {
            return false;
        }
        Holder holder = controllers.check(chain[0], Instant.now());
        if (holder.kind() != Holder.Kind.CONTROLLER) {
            throw new UntrustedException(
                    Refusal.WRONG_KIND, "expected a controller, found " + holder);
        }
        return true;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        if (!controller(chain)) {
            others.checkServerTrusted(chain, authType, socket);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        if (!controller(chain)) {
            others.checkServerTrusted(chain, authType, engine);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        if (!controller(chain)) {
            others.checkServerTrusted(chain, authType);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw new CertificateException("a client accepts no connections");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw new CertificateException("a client accepts no connections");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        throw new CertificateException("a client accepts no connections");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return others.getAcceptedIssuers();
    }
}
