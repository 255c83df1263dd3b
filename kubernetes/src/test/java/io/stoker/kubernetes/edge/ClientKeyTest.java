package io.stoker.kubernetes.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Calls a TLS server that demands a client certificate.
class ClientKeyTest {
    @TempDir private Path folder;
    private Authority authority;
    private HttpsServer server;

    @BeforeEach
    void start() throws Exception {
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
                    authority.issue(Holder.node("apiserver"), own.getPublic(), List.of("127.0.0.1"))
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
                        SSLParameters demanding = tls.getDefaultSSLParameters();
                        demanding.setNeedClientAuth(true);
                        parameters.setSSLParameters(demanding);
                    }
                });
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private String kubeconfig(KeyPair pair, byte[] pkcs8, boolean inline) throws Exception {
        Files.writeString(
                folder.resolve("client.pem"),
                Authority.pem(authority.issue(Holder.node("client"), pair.getPublic(), List.of())));
        Path key =
                Files.writeString(
                        folder.resolve("key.pem"),
                        "-----BEGIN PRIVATE KEY-----\n"
                                + Base64.getMimeEncoder().encodeToString(pkcs8)
                                + "\n-----END PRIVATE KEY-----\n");
        String text =
                """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: ca/ca.pem}}]
                users: [{name: test, user: {client-certificate: client.pem, %s}}]
                """
                        .formatted(
                                server.getAddress().getPort(),
                                inline
                                        ? "client-key-data: "
                                                + Base64.getEncoder()
                                                        .encodeToString(Files.readAllBytes(key))
                                        : "client-key: key.pem");
        return Files.writeString(folder.resolve("kubeconfig"), text).toString();
    }

    @ParameterizedTest
    @CsvSource({
        "EC, 256, true",
        "EC, 256, false",
        "EC, 384, true",
        "EC, 521, false",
        "RSA, 2048, true"
    })
    void aPkcs8KeySignsIn(String algorithm, int bits, boolean inline) throws Exception {
        var generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();

        try (var api = new ApiServer(kubeconfig(pair, pair.getPrivate().getEncoded(), inline))) {
            assertThat(api.send("GET", "/version", null).join().status()).isEqualTo(200);
        }
    }

    @Test
    void aDamagedKeyIsRefused() throws Exception {
        String kubeconfig = kubeconfig(Credentials.newKey(), new byte[] {1, 2, 3}, false);

        assertThatThrownBy(() -> new ApiServer(kubeconfig))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot be used");
    }
}
