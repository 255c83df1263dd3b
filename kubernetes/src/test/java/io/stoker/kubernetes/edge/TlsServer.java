package io.stoker.kubernetes.edge;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/// An HTTPS server on loopback that asks for a client certificate. Its authority is in `ca/ca.pem`.
final class TlsServer implements AutoCloseable {
    final Authority authority;
    private final HttpsServer server;

    TlsServer(Path folder, String name, HttpHandler handler) throws Exception {
        authority = Authority.open(folder.resolve("ca"), InstantSource.system());
        KeyPair own = Credentials.newKey();
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("ca", authority.certificate());
        store.setKeyEntry(
                "own",
                own.getPrivate(),
                new char[0],
                new Certificate[] {
                    authority.issue(Holder.node("apiserver"), own.getPublic(), List.of(name))
                });
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, new char[0]);
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        server =
                HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(tls) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters asking = tls.getDefaultSSLParameters();
                        asking.setWantClientAuth(true);
                        parameters.setSSLParameters(asking);
                    }
                });

        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", handler);
        server.start();
    }

    static void reply(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    static String keyPem(byte[] pkcs8) {
        return "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(pkcs8)
                + "\n-----END PRIVATE KEY-----\n";
    }

    int port() {
        return server.getAddress().getPort();
    }

    /// {@return a kubeconfig with these further keys of the cluster, and keys of the user}
    String kubeconfig(String cluster, String user) {
        return """
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: me}}]
        clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: ca/ca.pem, %s}}]
        users: [{name: me, user: {%s}}]
        """
                .formatted(port(), cluster, user);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
