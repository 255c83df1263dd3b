package io.stoker.gateway;

import static io.stoker.gateway.ScriptedReplica.STREAM_END;
import static io.stoker.gateway.ScriptedReplica.STREAM_HEAD;
import static io.stoker.gateway.ScriptedReplica.readUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.gateway.ScriptedReplica.Seen;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class ForwardingTest {
    private GatewayRig rig;

    @BeforeEach
    void start() throws IOException {
        rig = GatewayRig.open();
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
    }

    @Test
    void passesMethodPathQueryBodyAndHeadersBothWays() throws Exception {
        ScriptedReplica replica =
                rig.replica(request ->
                        request.write(
                                "HTTP/1.1 201 X\r\nX-Answer: 1\r\nSet-Cookie: a=b\r\nAccess-Control-Allow-Origin: *\r\nContent-Length: 2\r\n\r\nok"));
        rig.serve("chat", replica);

        HttpResponse<String> answer =
                rig.call(
                        "/s/chat/a%20b/c?x=1&y=..",
                        "{}", "X-Question", "2", "X-Forwarded-For", "192.0.2.1");

        assertThat(answer.statusCode()).isEqualTo(201);
        assertThat(answer.body()).isEqualTo("ok");
        assertThat(answer.headers().map()).containsOnlyKeys("x-answer", "content-length");
        Seen seen = replica.seen.take();
        assertThat(seen.head())
                .startsWith("POST /a%20b/c?x=1&y=.. HTTP/1.1")
                .contains(
                        "X-Question: 2",
                        "X-Forwarded-For: 127.0.0.1",
                        "X-Forwarded-Prefix: /s/chat",
                        replica.address())
                .doesNotContain("192.0.2.1");
        assertThat(seen.body()).isEqualTo("{}");
        rig.call("/s/chat?q", "");
        assertThat(replica.seen.take().head()).startsWith("GET /?q HTTP/1.1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK\r\n\r\nbody",
                "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 4\r\n\r\nbody",
                "HTTP/1.1 200 OK\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nbo\r\n2\r\ndy\r\n0\r\n\r\n"
            })
    void readsEveryFramingOfAnAnswer(String bytes) throws Exception {
        rig.serve(
                "chat",
                rules -> rules.retries = 0,
                rig.replica(request -> {
                    request.write(bytes);
                    request.socket().close();
                }));

        for (int i = 0; i < 3; i++) {
            assertThat(rig.call("/s/chat/", "x").body()).isEqualTo("body");
        }
    }

    @Test
    void passesAnswersWithoutABodyAndChunkedRequestsOnOneConnection() throws Exception {
        rig.serve(
                "chat",
                rig.replica(request ->
                        request.write(
                                request.head().startsWith("HEAD")
                                        ? "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"
                                        : "HTTP/1.1 204 X\r\nX-Got: "
                                                + request.body()
                                                + "\r\n\r\n")));

        try (Socket caller =
                rig.raw(
                        "HEAD /s/chat/ HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                + "PUT /s/chat/ HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n1\r\nb\r\n0\r\n\r\n")) {
            assertThat(readUntil(caller.getInputStream(), "\r\n\r\n"))
                    .contains("Content-Length: 9");
            assertThat(readUntil(caller.getInputStream(), "\r\n\r\n"))
                    .startsWith("HTTP/1.1 204")
                    .contains("X-Got: ab");
        }
    }

    @Test
    void routesByModelAndAnswersAsOpenAi() throws Exception {
        rig.serve("a", rig.answering(200, "from a"));
        rig.serve("b", rules -> rules.models = List.of("org/model"), rig.answering(200, "from b"));

        assertThat(rig.call("/v1/completions", "{\"x\":{\"model\":\"b\"},\"model\":\"a\"}").body())
                .isEqualTo("from a");
        assertThat(rig.call("/v1/completions", "{\"model\":\"org/model\"}").body())
                .isEqualTo("from b");
        assertThat(rig.call("/v1/models", "").body())
                .contains("\"id\":\"a\"", "\"id\":\"b\"", "\"id\":\"org/model\"");
        assertThat(rig.call("/v1/models/org%2Fmodel", "").body()).contains("\"owned_by\":\"b\"");
        assertThat(rig.call("/v1/completions", "{\"model\":\"c\"}").body())
                .startsWith("{\"error\":{")
                .contains("model_not_found");
        assertThat(rig.call("/v1/completions", "{\"model\":1}").body()).contains("missing_model");
        assertThat(rig.call("/v1/completions", "{\"a\":" + "[".repeat(100_000)).body())
                .contains("malformed_json");
    }

    @Test
    void aRemovedReplicaFinishesItsStreamTokenByTokenAndOnlyThenCountsAsDrained() throws Exception {
        ScriptedReplica old = rig.silent();
        rig.serve("chat", old);
        try (Socket caller = rig.get("/s/chat/")) {
            Seen stream = old.seen.take();
            stream.write(STREAM_HEAD);
            stream.token("one");
            readUntil(caller.getInputStream(), "one");

            assertThat(rig.serve("chat", rig.answering(200, "new")).draining())
                    .containsExactly(rig.epoch(old));
            assertThat(rig.call("/s/chat/", "").body()).isEqualTo("new");
            stream.token("two");
            readUntil(caller.getInputStream(), "two");
            stream.write(STREAM_END);
            readUntil(caller.getInputStream(), STREAM_END);
        }
        rig.report(report -> report.draining().isEmpty());
        assertThat(old.seen).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aCallerWhoLeavesClosesTheConnectionToASilentReplica(int progress) throws Exception {
        ScriptedReplica replica = rig.silent();
        rig.serve("chat", replica);
        Seen seen;
        try (Socket caller = rig.get("/s/chat/")) {
            seen = replica.seen.take();
            seen.write(progress > 0 ? STREAM_HEAD : "");
            if (progress > 1) {
                seen.token("one");
                readUntil(caller.getInputStream(), "one");
            }
        }

        seen.closed().get();
        assertThat(rig.serve("chat").draining()).isEmpty();
        assertThat(replica.seen).isEmpty();
    }

    @Test
    void requestsWaitForTheFirstReplicaInABoundedQueue() throws Exception {
        rig.serve("chat", rules -> rules.queueSize = 2);
        var first = rig.send("/s/chat/", "1");
        try (var _ = rig.get("/s/chat/")) {
            rig.awaitWaiting(2);
            HttpResponse<String> full = rig.call("/s/chat/", "3");
            assertThat(full.body()).contains("queue_full");
            assertThat(full.headers().firstValue("Retry-After")).contains("1");
        }
        rig.awaitWaiting(1);

        ScriptedReplica replica = rig.answering(200, "ok");
        rig.serve("chat", replica);

        assertThat(first.get().body()).isEqualTo("ok");
        assertThat(replica.seen).hasSize(1);
    }

    @Test
    void noRequestWaitsForEverForAReplicaThatNeverGetsReady() throws Exception {
        rig.serve("late", rules -> rules.queueTimeoutMillis = 100);
        assertThat(rig.call("/s/late/", "").body())
                .contains("queue_timeout", "stoker service show late");

        rig.serve("gone");
        var waiting = rig.send("/s/gone/", "");
        rig.awaitWaiting(1);
        rig.delete("gone");
        assertThat(waiting.get().body()).contains("was deleted");
    }

    @Test
    void maxConcurrencyHoldsRequestsBack() throws Exception {
        ScriptedReplica replica = rig.silent();
        rig.serve("chat", rules -> rules.maxConcurrency = 1, replica);
        var first = rig.send("/s/chat/", "1");
        Seen seen = replica.seen.take();
        var second = rig.send("/s/chat/", "2");
        rig.awaitWaiting(1);

        seen.answer(200, "a");
        replica.seen.take().answer(200, "b");

        assertThat(first.get().body() + second.get().body()).isEqualTo("ab");
    }

    @Test
    void affinityFollowsThePromptAndLeavesAReplicaThatIsHot() throws Exception {
        ScriptedReplica[] all = {
            rig.answering(200, "a"), rig.answering(200, "b"), rig.answering(200, "c")
        };
        rig.serve("chat", rules -> rules.balance = "PREFIX", all);
        Map<String, Set<String>> servedBy = new TreeMap<>();
        for (int turn = 0; turn < 4; turn++) {
            for (String topic : List.of("x", "y")) {
                String body =
                        "{\"seed\":%d,\"model\":\"chat\",\"prompt\":\"%s\"}"
                                .formatted(turn, topic.repeat(300 + 100 * turn));
                servedBy.computeIfAbsent(topic, _ -> new TreeSet<>())
                        .add(rig.call("/v1/completions", body).body());
            }
        }
        assertThat(servedBy).isEqualTo(Map.of("x", Set.of("a"), "y", Set.of("b")));

        CountDownLatch arrived = new CountDownLatch(30);
        for (ScriptedReplica replica : all) {
            replica.seen.clear();
            replica.script = _ -> arrived.countDown();
        }
        for (int i = 0; i < 30; i++) {
            rig.send("/s/chat/", "{\"prompt\":\"%s\"}".formatted("x".repeat(600)));
        }
        arrived.await();
        assertThat(all)
                .allSatisfy(replica -> assertThat(replica.seen.size()).isLessThanOrEqualTo(15));
    }

    @Test
    void countsRequestsInItsMetrics() throws Exception {
        rig.serve("chat", rig.answering(500, "no"), rig.answering(200, "ok"));
        rig.call("/s/chat/", "");
        rig.call("/s/nobody/", "");

        assertThat(rig.call("/metrics", "").body())
                .contains(
                        "stoker_gateway_requests_total{code=\"200\",service=\"chat\"} 1.0",
                        "stoker_gateway_requests_total{code=\"404\",service=\"\"} 1.0",
                        "stoker_gateway_retries_total{service=\"chat\"} 1.0",
                        "stoker_gateway_first_token_seconds_count{service=\"chat\"} 1",
                        "stoker_gateway_request_duration_seconds_count{service=\"chat\"} 1",
                        "stoker_gateway_breaker_state{replica=\"1\",service=\"chat\",state=\"closed\"} 1.0");
    }

    @Test
    void aBackgroundRequestTakesNoPlaceOfALiveOne() throws Exception {
        ScriptedReplica replica = rig.silent();
        rig.serve("chat", rules -> rules.maxConcurrency = 1, replica);
        var batch = rig.send("/s/chat/x", "", "X-Stoker-Priority", "background");
        ScriptedReplica.Seen held = replica.seen.take();
        replica.script = request -> request.answer(200, "live");

        assertThat(rig.call("/s/chat/x", "").body()).isEqualTo("live");
        assertThat(rig.call("/s/chat/x", "", "X-Stoker-Priority", "low").body())
                .contains("expected background, found low");
        held.answer(200, "batch");
        assertThat(batch.join().body()).isEqualTo("batch");
    }
}
