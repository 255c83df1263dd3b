package io.stoker.kubernetes.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsExchange;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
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
    private TlsServer server;

    @BeforeEach
    void start() throws Exception {
        server =
                new TlsServer(
                        folder,
                        "127.0.0.1",
                        exchange -> {
                            ((HttpsExchange) exchange).getSSLSession().getPeerPrincipal();
                            TlsServer.reply(exchange, 200, "{}");
                        });
        authority = server.authority;
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String kubeconfig(KeyPair pair, byte[] pkcs8, boolean inline) throws Exception {
        Files.writeString(
                folder.resolve("client.pem"),
                Authority.pem(authority.issue(Holder.node("client"), pair.getPublic(), List.of())));
        Path key = Files.writeString(folder.resolve("key.pem"), TlsServer.keyPem(pkcs8));
        String text =
                server.kubeconfig(
                        "",
                        "client-certificate: client.pem, "
                                + (inline
                                        ? "client-key-data: "
                                                + Base64.getEncoder()
                                                        .encodeToString(Files.readAllBytes(key))
                                        : "client-key: key.pem"));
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
