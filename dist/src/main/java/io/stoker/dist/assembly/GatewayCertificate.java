package io.stoker.dist.assembly;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file of `gatewayCertificate`. A new connection gets what the file holds then; a file that
/// cannot be used leaves the last certificate in place.
final class GatewayCertificate extends SSLContextSpi {

    private static final Logger LOG = LoggerFactory.getLogger(GatewayCertificate.class);

    private record Loaded(SSLContext context, long expiresAt) {}

    private final File file;
    private long modifiedAt;
    private Loaded loaded;

    /// @throws IllegalArgumentException if the file holds no certificate and key
    GatewayCertificate(File file) throws IOException {
        this.file = file;
        this.modifiedAt = file.lastModified();
        this.loaded = load(file);
    }

    private static Loaded load(File file) throws IOException {
        var built = SslContextBuilder.forServer(file, file).sslProvider(SslProvider.JDK).build();
        String text = Files.readString(file.toPath(), StandardCharsets.ISO_8859_1);
        String chain = text.substring(Math.max(0, text.indexOf("-----BEGIN CERTIFICATE")));
        try {
            var first =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509")
                                    .generateCertificate(
                                            new ByteArrayInputStream(
                                                    chain.getBytes(StandardCharsets.ISO_8859_1)));
            return new Loaded(((JdkSslContext) built).context(), first.getNotAfter().getTime());
        } catch (CertificateException damaged) {
            throw new IOException(damaged);
        }
    }

    private synchronized Loaded current() {
        long modified = file.lastModified();
        if (modified != modifiedAt) {
            modifiedAt = modified;
            try {
                loaded = load(file);
                LOG.info("gatewayCertificate: reloaded {}", file);
            } catch (IOException | IllegalArgumentException unusable) {
                LOG.warn(
                        "gatewayCertificate: {} cannot be used, so the previous certificate stays in use: {}",
                        file,
                        unusable.toString());
            }
        }
        return loaded;
    }

    long expiresAt() {
        return current().expiresAt();
    }

    SSLContext context() {
        SSLContext first = current().context();
        return new SSLContext(this, first.getProvider(), first.getProtocol()) {};
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
        throw new UnsupportedOperationException("the keys come from " + file);
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        return current().context().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return current().context().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return current().context().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
        return current().context().createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return current().context().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return current().context().getClientSessionContext();
    }
}
