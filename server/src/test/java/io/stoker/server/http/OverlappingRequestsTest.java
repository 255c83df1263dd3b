package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.Input;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.AccessToken;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.TestWaits;
import io.stoker.server.access.AccessConfig;
import io.stoker.server.http.RequestPair.Copy;
import io.stoker.server.http.TestServer.Got;
import io.stoker.server.http.pipeline.HttpConfig;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Overlapping requests end as one of their two serial orders does.
class OverlappingRequestsTest {
    /// These only add something new, check nothing that a request changes, or store nothing in the
    /// journal. Ratis orders changes of controllers.
    private static final String UNRELATED =
            "POST /(submit|tasks|scheduler/run)|\\w+ /api/v1/(backup/failure|results/.*/versions|workflows|estimates|what-if|faults|node-tests|tokens|keys|oidc-users|(sessions|oidc|consoles|gateways|routing|controllers)(/.*)?|jobs/(accept-partial|delete-outputs)|jobs/.*/(console|outputs(/accept-partial)?))";

    private static Site current;

    private record Site(Door door, Map<String, String> tokens) {
        static Site open() {
            Instant start = Instant.now();
            var cluster = new TestCluster(() -> start, command -> command);
            cluster.controller().tell(new Input.PausePlanning(Long.MAX_VALUE));
            var config =
                    HttpConfig.loopback(FreePorts.next(), "1.2.3")
                            .withAccess(AccessConfig.TOKENS.withRequestsPerSecond(100_000));
            var door = new Door(new TestServer(cluster, config, Optional.empty()));
            return new Site(
                    door,
                    Map.of(
                            "root",
                            door.let("root", AccessRole.ADMIN),
                            "ada",
                            door.let("ada", AccessRole.SUBMITTER),
                            "bo",
                            door.let("bo", AccessRole.SUBMITTER)));
        }

        Copy copy(RequestPair pair) {
            return new Copy(pair, door, tokens);
        }

        /// The second request reads the views while the command of the first is not committed.
        List<Got> overlap(Supplier<Got> early, Supplier<Got> late) {
            door.server.cluster.stall(true);
            try {
                return finish(start(early), start(late));
            } finally {
                door.server.cluster.stall(false);
            }
        }

        private List<Got> finish(CompletableFuture<Got> early, CompletableFuture<Got> late) {
            door.server.cluster.stall(false);
            return List.of(early.join(), late.join());
        }

        private CompletableFuture<Got> start(Supplier<Got> request) {
            TestCluster cluster = door.server.cluster;
            int before = cluster.uncommitted();
            var reply = CompletableFuture.supplyAsync(request, Thread::startVirtualThread);
            TestWaits.await()
                    .until(() ->
                            reply.isDone()
                                    || cluster.uncommitted() > before
                                    || cluster.controller().locks().isContended());
            return reply;
        }
    }

    @BeforeAll
    static void start() {
        current = Site.open();
    }

    @AfterAll
    static void stop() {
        current.door().close();
    }

    static List<RequestPair> pairs() throws IOException {
        return RequestPair.all();
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void overlappingRequestsEndAsASerialOrder(RequestPair pair) {
        Copy forward = current.copy(pair);
        String inOrder = forward.outcome(forward.send(pair.first()), forward.send(pair.second()));
        Copy backward = current.copy(pair);
        Got second = backward.send(pair.second());
        String reversed = backward.outcome(backward.send(pair.first()), second);
        assertThat(inOrder).startsWith("20");

        Copy one = current.copy(pair);
        List<Got> got =
                current.overlap(() -> one.send(pair.first()), () -> one.send(pair.second()));
        assertThat(one.outcome(got.get(0), got.get(1))).isIn(inOrder, reversed);
        Copy other = current.copy(pair);
        got = current.overlap(() -> other.send(pair.second()), () -> other.send(pair.first()));
        assertThat(other.outcome(got.get(1), got.get(0))).isIn(inOrder, reversed);
    }

    static Stream<RequestPair> pairsOfStoredResources() throws IOException {
        return pairs().stream().filter(pair -> !pair.setUp().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("pairsOfStoredResources")
    void ifMatchTakesOnlyACurrentVersion(RequestPair pair) {
        String old =
                current.door().get(current.tokens().get("root"), "/api/v1/policies").header("etag");
        Copy copy = current.copy(pair);
        String version = copy.read().header("etag");

        Got refused = copy.send(pair.first(), "If-Match", old);
        assertThat(refused.status()).as(refused.body()).isEqualTo(412);
        assertThat(copy.send(pair.first(), "If-Match", version).status()).isLessThan(300);
    }

    @Test
    void ofTwoChangesWithOneVersionOnlyTheFirstHolds() throws IOException {
        RequestPair pair = pairs().getFirst();
        Copy copy = current.copy(pair);
        String version = copy.read().json().at("/metadata/resourceVersion").asText();
        // A change of another queue is no conflict.
        current.copy(pair);

        List<Got> got =
                current.overlap(
                        () -> copy.send(pair.first(), "If-Match", version),
                        () -> copy.send(pair.second(), "If-Match", version));

        assertThat(got).extracting(Got::status).containsExactly(200, 412);
        String next = got.getFirst().header("etag");
        assertThat(copy.send(pair.second(), "If-Match", "\"0\", W/" + next).status())
                .isEqualTo(200);
        assertThat(copy.send(pair.second(), "If-Match", "*").status()).isEqualTo(200);
        assertThat(copy.send("PUT queues/absent {}", "If-Match", "*").status()).isEqualTo(412);
        for (String wrong : List.of("latest", "999999999", "\"\"")) {
            assertThat(copy.send(pair.second(), "If-Match", wrong).status()).isEqualTo(412);
        }
    }

    @Test
    void twoAdministratorsCannotBothRevokeTheirLastTokens() {
        Site site = Site.open();
        try (Door door = site.door()) {
            String root = site.tokens().get("root");
            String other = door.let("other", AccessRole.ADMIN);
            Map<String, String> paths =
                    door.server.cluster.controller().views().access().tokens().values().stream()
                            .collect(
                                    Collectors.toMap(
                                            AccessToken::user,
                                            token -> "/api/v1/tokens/" + token.id()));

            List<Got> got =
                    site.overlap(
                            () -> door.send(root, "DELETE", paths.get("root"), ""),
                            () -> door.send(other, "DELETE", paths.get("other"), ""));

            assertThat(got).extracting(Got::status).containsExactly(200, 403);
        }
    }

    @Test
    void everyChangingRouteIsInAPair() throws IOException {
        List<String> sent =
                pairs().stream()
                        .flatMap(pair -> Stream.of(pair.first(), pair.second()))
                        .map(line ->
                                line.replaceFirst("(?:\\w+: )?(\\w+) ([^ ?]+).*", "$1 /api/v1/$2"))
                        .toList();

        assertThat(
                        current.door().server.routes().stream()
                                .map(route -> route.method() + " " + route.template())
                                .filter(route ->
                                        !route.startsWith("GET") && !route.matches(UNRELATED))
                                .filter(route ->
                                        sent.stream()
                                                .noneMatch(one ->
                                                        one.matches(
                                                                route.replaceAll(
                                                                        "\\{\\w+}", "[^/]+")))))
                .isEmpty();
    }
}
