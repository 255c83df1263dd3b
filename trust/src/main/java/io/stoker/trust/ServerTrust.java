package io.stoker.trust;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.FileModes;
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

    private final Path file;
    private Trust controllers;
    private final X509ExtendedTrustManager others;

    private ServerTrust(Path file, Trust controllers, List<X509Certificate> ofOthers)
            throws GeneralSecurityException, IOException {
        this.file = file;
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
        return context(authorities, trust, trust.authorities());
    }

    /// {@return connections to a cluster's controllers, and to other servers such as its proxy}
    ///
    /// @param others the authorities of other servers; empty for those that Java trusts
    public static SSLContext context(Path cluster, Optional<Path> others) throws IOException {
        return context(
                cluster,
                trust(cluster),
                others.isPresent() ? Certificates.read(others.get()) : List.of());
    }

    private static SSLContext context(Path file, Trust controllers, List<X509Certificate> ofOthers)
            throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            ServerTrust trust = new ServerTrust(file, controllers, ofOthers);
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
    private synchronized boolean controller(X509Certificate[] chain) throws CertificateException {
        if (Holder.of(chain[0]).isEmpty()) {
            return false;
        }
        Holder holder = controllers.check(List.of(chain), Instant.now());
        if (holder.kind() != Holder.Kind.CONTROLLER) {
            throw new UntrustedException(
                    Refusal.WRONG_KIND, "expected a controller, found " + holder);
        }
        Trust next = Rollover.after(controllers, List.of(chain));
        // A member's files, which have revocations, are kept by its daemon.
        if (!next.authorities().equals(controllers.authorities())
                && controllers.signedRevocations().isEmpty()) {
            replaceFile(next);
        }
        controllers = next;
        return true;
    }

    /// Follows a rotation in a file of this user that holds nothing but certificates.
    private void replaceFile(Trust next) {
        try {
            Path real = file.toRealPath();
            if (!Files.isWritable(real)
                    || !KeyFiles.read(real).strip().equals(controllers.authoritiesPem().strip())) {
                return;
            }
            if (!FileModes.supported(real)) {
                AtomicFile.secret(real).writeDurably(next.authoritiesPem());
            } else if (Files.getOwner(real).getName().equals(System.getProperty("user.name"))) {
                var permissions = Files.getPosixFilePermissions(real);
                AtomicFile.secret(real)
                        .writeDurably(unfinished ->
                                Files.setPosixFilePermissions(
                                        Files.writeString(unfinished, next.authoritiesPem()),
                                        permissions));
            }
        } catch (IOException readOnly) {
            // The links still lead from the old authority to the new one.
        }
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
