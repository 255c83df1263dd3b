package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.protocol.net.FreePorts;
import io.stoker.server.TestWaits;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.trust.Doorkeeper;
import io.stoker.trust.Authority;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The API over TLS, asked by the JDK's own client with nothing but the authority's certificate.
class TlsPortTest {

    @TempDir Path data;
    private Doorkeeper door;
    private TestServer server;

    @BeforeEach
    void start() throws Exception {
        door = Doorkeeper.open(data, "c1", List.of("127.0.0.1", "localhost"));
        SSLContext tls = door.credentials().context(Optional.empty());
        server =
                new TestServer(
                        HttpConfig.loopback(FreePorts.next(), "1.2.3").withTls(Optional.of(tls)),
                        Optional.empty());
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
        door.close();
    }

    private String ask(X509Certificate believed) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("ca", believed);
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        try (HttpClient client = HttpClient.newBuilder().sslContext(context).build()) {
            URI uri = URI.create("https://127.0.0.1:%d/version".formatted(server.port()));
            return client.send(
                            HttpRequest.newBuilder(uri).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private Authority authority() throws IOException {
        return Authority.open(Doorkeeper.authorityIn(data), java.time.InstantSource.system());
    }

    @Test
    void answersThoseWhoKnowTheAuthority() throws Exception {
        assertThat(ask(authority().certificate())).contains("1.2.3");
    }

    @Test
    void isNotBelievedByThoseWhoKnowAnotherOne() throws Exception {
        Authority other = Authority.open(data.resolve("other"), java.time.InstantSource.system());
        assertThatThrownBy(() -> ask(other.certificate())).isInstanceOf(IOException.class);
    }

    @Test
    void showsANewCertificateWithoutRestart() throws Exception {
        ask(authority().certificate());
        var before = door.credentials().certificate();
        Doorkeeper.renew(data);
        // Files are looked at once a second.
        TestWaits.await()
                .untilAsserted(
                        () -> assertThat(door.credentials().certificate()).isNotEqualTo(before));
        assertThat(ask(authority().certificate())).contains("1.2.3");
    }
}
