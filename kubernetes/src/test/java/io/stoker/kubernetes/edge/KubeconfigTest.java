package io.stoker.kubernetes.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import io.stoker.kubernetes.object.Call;
import io.stoker.trust.Authority;
import io.stoker.trust.Credentials;
import io.stoker.trust.Holder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each kind of user reaches the server with its credentials, or not at all.
class KubeconfigTest {
    private static final String EXEC =
            "exec: {apiVersion: client.authentication.k8s.io/v1, command: './my plugin'%s}";

    @TempDir private Path folder;
    private TlsServer server;
    private final List<HttpsExchange> calls = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws Exception {
        server = new TlsServer(folder, "127.0.0.1", this::answer);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void answer(HttpExchange exchange) throws IOException {
        calls.add((HttpsExchange) exchange);
        String body =
                exchange.getRequestURI().getPath().equals("/token")
                        ? "{\"id_token\": \"fresh\", \"refresh_token\": \"second\"}"
                        : "{\"token_endpoint\": \"https://127.0.0.1:%d/token\"}"
                                .formatted(server.port());
        TlsServer.reply(exchange, "Bearer stale".equals(header("Authorization")) ? 401 : 200, body);
    }

    private @Nullable String header(String name) {
        return calls.getLast().getRequestHeaders().getFirst(name);
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private ApiServer open(String text) throws IOException {
        return new ApiServer(write("config", text).toString());
    }

    private static ApiServer.Response get(ApiServer api) {
        return api.send("GET", "/version", null).join();
    }

    private Call.Reply call(String cluster, String user) throws IOException {
        try (ApiServer api = open(server.kubeconfig(cluster, user))) {
            return get(api).reply();
        }
    }

    private void plugin(String script, Map<String, String> status) throws IOException {
        write(
                "answer",
                ApiServer.JSON.writeValueAsString(
                        Map.of("kind", "ExecCredential", "status", status)));
        write("my plugin", "#!/bin/sh\ncd \"${0%/*}\"\necho >>runs\n" + script + "\ncat answer\n")
                .toFile()
                .setExecutable(true);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "token: abc | Bearer abc",
                "tokenFile: token | Bearer filed",
                "token: abc, tokenFile: token | Bearer filed",
                "token: abc, tokenFile: none | Bearer abc",
                "username: a, password: b | Basic YTpi"
            })
    void sendsTheUsersAuthorization(String user, String expected) throws IOException {
        write("token", "filed\r\n");
        assertThat(call("", user).status()).isEqualTo(200);
        assertThat(calls.getLast().getRequestHeaders().get("Authorization"))
                .containsExactly(expected);
    }

    @Test
    void impersonates() throws IOException {
        call(
                "",
                "token: abc, as: ada, as-uid: '7', as-groups: [a, b], as-user-extra: {x.io/team: [c]}");
        Headers headers = calls.getLast().getRequestHeaders();
        assertThat(
                        Stream.of("User", "Uid", "Group", "Extra-x.io%2Fteam")
                                .map(name -> headers.get("Impersonate-" + name)))
                .containsExactly(List.of("ada"), List.of("7"), List.of("a", "b"), List.of("c"));
    }

    @Test
    void aPluginGetsItsArgumentsAndTheClusterAndMayWarn() throws IOException {
        plugin(
                "echo Warning >&2; printf '%s\\n' \"$1\" \"$REGION\" \"$KUBERNETES_EXEC_INFO\" >seen",
                Map.of("token", "abc"));
        call(
                "extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: x}}]",
                EXEC.formatted(
                        ", args: ['a $b; c'], env: [{name: REGION, value: west}], provideClusterInfo: true"));
        assertThat(header("Authorization")).isEqualTo("Bearer abc");
        List<String> seen = Files.readAllLines(folder.resolve("seen"));
        assertThat(seen).startsWith("a $b; c", "west");
        JsonNode cluster = ApiServer.JSON.readTree(seen.getLast()).at("/spec/cluster");
        assertThat(cluster.fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("server", "certificate-authority-data", "config");
        assertThat(cluster.at("/config/audience").asText()).isEqualTo("x");
    }

    @Test
    void aPluginRunsAgainOnlyWhenItsTokenIsRefused() throws IOException {
        plugin("[ -e ran ] && sed -i s/stale/fresh/ answer; touch ran", Map.of("token", "stale"));
        try (ApiServer api =
                open(server.kubeconfig("", EXEC.formatted(", args: null, env: null")))) {
            assertThat(List.of(get(api).status(), get(api).status())).containsOnly(200);
        }
        assertThat(Files.readAllLines(folder.resolve("runs"))).hasSize(2);
    }

    @Test
    @Timeout(30)
    void anExpiredCertificateOfAPluginIsReplaced() throws Exception {
        plugin("", Map.of());
        try (ApiServer api = open(server.kubeconfig("", EXEC.formatted("")))) {
            for (String name : List.of("first", "second")) {
                KeyPair pair = Credentials.newKey();
                X509Certificate issued =
                        server.authority.issue(Holder.node(name), pair.getPublic(), List.of());
                plugin(
                        "",
                        Map.of(
                                "clientCertificateData",
                                Authority.pem(issued),
                                "clientKeyData",
                                TlsServer.keyPem(pair.getPrivate().getEncoded()),
                                "expirationTimestamp",
                                Instant.now().toString()));
                do {

                    assertThat(get(api).reply()).isEqualTo(new Call.Reply(200, ""));
                } while (!calls.getLast().getSSLSession().getPeerCertificates()[0].equals(issued));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "echo log in >&2; exit 3, exit code 3: log in",
        "echo '{secret', no valid ExecCredential",
        "true, neither a token",
        "exec yes, exit code"
    })
    void aFailingPluginSendsNoRequest(String script, String expected) throws IOException {
        plugin(script, Map.of());
        assertThat(call("", EXEC.formatted("")).message())
                .contains(expected)
                .doesNotContain("secret");
        assertThat(calls).isEmpty();
    }

    @Test
    void missingCredentialsSendNoRequest() throws IOException {
        assertThat(call("", "tokenFile: none").message()).contains("tokenFile: expected");
        assertThat(call("", "auth-provider: {name: gcp}").message()).contains("auth-provider gcp");
        assertThatThrownBy(() -> call("", EXEC.formatted(", installHint: ask Ada")))
                .hasMessageContaining("ask Ada");
        assertThatThrownBy(() -> open(server.kubeconfig("", "").replace("user: me", "user: you")))
                .hasMessageContaining("no user named you");
        assertThatThrownBy(() -> open("")).hasMessageContaining("it is empty");
        assertThat(calls).isEmpty();
    }

    @Test
    void aChangedFileGivesItsNewTokenButNotItsNewContext() throws IOException {
        try (ApiServer api = open(server.kubeconfig("", "token: stale"))) {
            write(
                    "config",
                    server.kubeconfig("", "token: fresh")
                            .replace("current-context: test", "current-context: other"));
            assertThat(get(api).status()).isEqualTo(200);
        }
    }

    @Test
    void anOidcTokenIsRefreshedAndStored() throws IOException {
        call(
                "",
                "auth-provider: {name: oidc, config: {client-id: c, refresh-token: first, idp-certificate-authority: ca/ca.pem, idp-issuer-url: 'https://127.0.0.1:%d'}}"
                        .formatted(server.port()));
        assertThat(header("Authorization")).isEqualTo("Bearer fresh");
        assertThat(folder.resolve("config")).content().contains("second");
    }

    @Test
    void theServerNameReplacesTheHost() throws Exception {
        assertThat(call("tls-server-name: api.test", "").status()).isZero();
        server.close();
        server = new TlsServer(folder, "api.test", this::answer);
        assertThat(call("", "").status()).isZero();
        try (ApiServer api =
                open(
                        server.kubeconfig("tls-server-name: api.test", "")
                                .replace("127.0.0.1", "localhost"))) {
            assertThat(get(api).status()).isEqualTo(200);
        }
        assertThat(((ExtendedSSLSession) calls.getLast().getSSLSession()).getRequestedServerNames())
                .containsExactly(new SNIHostName("api.test"));
    }
}
