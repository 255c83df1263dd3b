package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiesTest {
    private static final URI SERVER = URI.create("https://example.org");

    @Test
    void noProxyIsReadAsInPython() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../python/tests/proxies.txt"));
        for (String row : rows.subList(1, rows.size())) {
            String[] cells = row.split("; ");
            var proxies =
                    new Proxies(
                            Map.of(
                                    "HTTPS_PROXY",
                                    "p:1",
                                    "http_proxy",
                                    "p:1",
                                    "NO_PROXY",
                                    cells[1]));

            assertThat(proxies.apply(URI.create(cells[0])).isPresent() ? "proxy" : "direct")
                    .as(row)
                    .isEqualTo(cells[2]);
        }
    }

    @Test
    void eachSchemeHasItsVariableAndLowerCaseWins() {
        assertThat(new Proxies(Map.of("HTTP_PROXY", "p")).apply(SERVER)).isEmpty();
        assertThat(new Proxies(Map.of("https_proxy", "p", "HTTPS_PROXY", "q")).apply(SERVER))
                .contains(new HttpProxy("https_proxy", "p", 80, ""));
    }

    @ParameterizedTest
    @CsvSource({
        "http://a:s%40c+ret%@p:3128/, the proxy p:3128 of V, a:s@c+ret%",
        "a:s@cret@[::1]:1, the proxy [::1]:1 of V, a:s@cret",
        "http://token@p, the proxy p:80 of V, token:",
        "socks5://a:secret@p:1080, the proxy of V, ''",
        "http://a:secret, the proxy of V, ''",
        "p:99999, the proxy of V, ''"
    })
    void credentialsAreDecodedAndNeverShown(String value, String shown, String credentials) {
        HttpProxy proxy = HttpProxy.parse("V", value);

        assertThat(proxy).hasToString(shown);
        assertThat(proxy.credentials()).isEqualTo(credentials);
    }
}
