package io.stoker.server.http.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.access.TokenRequest;
import io.stoker.server.access.Identity;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.http.RouteTable;
import io.stoker.server.http.TestServer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a repeated request does depends on its route's property, whatever record it takes.
class IdempotencyFilterTest {
    private final TestServer server = new TestServer();
    private final IdempotencyFilter filter = new IdempotencyFilter(server.metrics.http());
    private int handled;

    @AfterEach
    void close() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"BY_CACHE, 1", "BY_HANDLER, 2", "NONE, 2"})
    void onlyTheCacheKeepsARepeatFromTheHandler(Route.Idempotency how, int expected) {
        Route route =
                Route.post("/new", "", "", _ -> Reply.empty(200 + handled++))
                        .takes(TokenRequest.class)
                        .idempotency(how);

        for (int i = 0; i < 2; i++) {
            Request request =
                    new Request(
                            "POST",
                            "/new",
                            Request.Query.EMPTY,
                            _ -> Optional.of("key"),
                            Optional.of(new byte[0]),
                            "id");
            request.matched(new RouteTable.Found(route, Map.of()));
            request.identified(Identity.ANYBODY);
            filter.apply(request, route.handler());
        }

        assertThat(handled).isEqualTo(expected);
    }

    @Test
    void repliesWithSecretsAreNotCachedAndSubmissionsUseTheJournal() {
        assertThat(posts(Route.Idempotency.NONE))
                .containsExactlyInAnyOrder(
                        "/api/v1/tokens",
                        "/api/v1/sessions",
                        "/api/v1/oidc/device-codes",
                        "/api/v1/oidc/tokens",
                        "/api/v1/jobs/{id}/console",
                        "/api/v1/consoles/{id}",
                        "/api/v1/routing/caller",
                        "/api/v1/backup/failure",
                        "/api/v1/keys",
                        "/api/v1/gateways/{name}/usage");
        assertThat(posts(Route.Idempotency.BY_HANDLER))
                .containsExactlyInAnyOrder(
                        "/api/v1/jobs",
                        "/api/v1/workflows",
                        "/api/v1/services",
                        "/api/v1/estimates",
                        "/submit",
                        "/tasks");
    }

    private List<String> posts(Route.Idempotency how) {
        return server.routes().stream()
                .filter(route -> route.method().equals("POST") && route.idempotency() == how)
                .map(Route::template)
                .toList();
    }

    @Test
    void largeRepliesDisplaceThoseOfTheirUser() {
        var replays = new Replays(() -> 32 << 20);
        var reply = new Reply.Full(200, "text/plain", new byte[1 << 20], Map.of());
        for (int i = 0; i < 40; i++) {
            String key = (i == 0 ? "bo/" : "ada/") + i;
            replays.claim(key, "/", new byte[0], i);
            replays.keep(key, reply);
        }
        assertThat(replays.claim("bo/0", "/", new byte[0], 40)).isInstanceOf(Replays.Known.class);
        assertThat(replays.claim("ada/9", "/", new byte[0], 40)).isInstanceOf(Replays.Known.class);
        assertThat(replays.claim("ada/8", "/", new byte[0], 40)).isInstanceOf(Replays.Fresh.class);
    }
}
