package io.stoker.server.listener;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/// Makes Vert.x use a given [SSLContext], whose key manager may change the certificate at any time.
final class TlsEngine extends JdkSSLEngineOptions {

    private final SSLContext context;
    private final ClientAuth clients;

    private TlsEngine(SSLContext context, ClientAuth clients) {
        this.clients = clients;
        this.context = context;
    }

    static void enable(HttpServerOptions options, SSLContext context, boolean asksForCertificates) {
        ClientAuth clients = asksForCertificates ? ClientAuth.OPTIONAL : ClientAuth.NONE;
        // Handshakes run on worker threads, so that they do not delay other connections.
        options.setSsl(true)
                // Off: the header timeout includes the handshake, and Vert.x would end it after 10
                // s.
                .setSslHandshakeTimeout(0)
                .setSslEngineOptions(new TlsEngine(context, clients).setUseWorkerThread(true))
                .setKeyCertOptions(unusedKeys());
    }

    /// Vert.x does not start without key options.
    private static KeyCertOptions unusedKeys() {
        try {
            var empty = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            empty.init(null, null);
            return KeyCertOptions.wrap(empty);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the JDK has no default key manager", impossible);
        }
    }

    @Override
    public JdkSSLEngineOptions copy() {
        return new TlsEngine(context, clients).setUseWorkerThread(getUseWorkerThread());
    }

    @Override
    public SslContextFactory sslContextFactory() {
        SSLParameters defaults = context.getDefaultSSLParameters();
        return () ->
                new JdkSslContext(
                        context,
                        false,
                        List.of(defaults.getCipherSuites()),
                        IdentityCipherSuiteFilter.INSTANCE,
                        null,
                        clients,
                        defaults.getProtocols(),
                        false);
    }
}
