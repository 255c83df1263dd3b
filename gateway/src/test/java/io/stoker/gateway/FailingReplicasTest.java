package io.stoker.gateway;

import static io.stoker.gateway.ScriptedReplica.STREAM_END;
import static io.stoker.gateway.ScriptedReplica.STREAM_HEAD;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.service.RoutingOptions;
import io.stoker.gateway.ScriptedReplica.Seen;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class FailingReplicasTest {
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
    void aDeadReplicaCostsNoRequestAndIsEjected() throws Exception {
        ScriptedReplica dead = rig.answering(200, "dead");
        rig.serve("chat", dead, rig.answering(200, "ok"));
        assertThat(rig.call("/s/chat/", "x").body()).isEqualTo("dead");
        dead.close();

        for (int i = 0; i < 10; i++) {
            assertThat(rig.call("/s/chat/", "x").body()).isEqualTo("ok");
        }
        assertThat(rig.report(report -> !report.ejected().isEmpty()).ejected())
                .containsExactly(rig.epoch(dead));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "garbage\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n",
                "HTTP/1.1 999 X\r\n\r\n",
                "HTTP/1.1 101 X\r\nUpgrade: other\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n",
                STREAM_HEAD,
                STREAM_HEAD + "zz\r\n"
            })
    void whatGivesNoByteOfABodyIsRetriedOrA502(String bytes) throws Exception {
        ScriptedReplica bad =
                rig.replica(request -> {
                    request.write(bytes);
                    request.socket().close();
                });
        rig.serve("two", bad, rig.answering(200, "ok"));
        rig.serve("one", bad);

        assertThat(rig.call("/s/two/", "x").body()).isEqualTo("ok");
        HttpResponse<String> alone = rig.call("/s/one/", "x");
        assertThat(alone.statusCode()).isEqualTo(502);
        assertThat(alone.body()).contains("replica_failed", "tries: 3");
    }

    @Test
    void hugeHeadersOfAReplicaAreA502() throws Exception {
        rig.serve(
                "chat",
                rig.replica(
                        request -> request.write("HTTP/1.1 200 OK\r\nX: " + "a".repeat(100_000))));

        assertThat(rig.call("/s/chat/", "x").statusCode()).isEqualTo(502);
    }

    @Test
    void aRequestThatTimesOutIsCancelledAndNotSentAgain() throws Exception {
        ScriptedReplica hung = rig.answering(200, "ok");
        rig.serve("chat", hung);
        // Leaves a connection in the pool, so that the timeout never comes while it is made.
        rig.call("/s/chat/", "x");
        hung.seen.take();
        hung.script = request -> request.write(STREAM_HEAD);
        rig.serve("chat", rules -> rules.firstByteMillis = 200, hung);

        assertThat(rig.call("/s/chat/", "x").body()).contains("replica_timeout", "tries: 1");
        hung.seen.take().closed().get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStreamThatHangsOrBreaksIsNotRetriedAndDoesNotEndLikeAWholeOne(boolean hangs)
            throws Exception {
        ScriptedReplica replica =
                rig.replica(request -> {
                    request.write(STREAM_HEAD);
                    request.token("one");
                    if (!hangs) {
                        request.socket().close();
                    }
                });
        rig.serve("chat", rules -> rules.idleMillis = hangs ? 200 : 60_000, replica);

        try (Socket caller = rig.get("/s/chat/")) {
            assertThat(new String(caller.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .endsWith("one\r\n")
                    .doesNotEndWith(STREAM_END);
        }
        assertThat(replica.seen).hasSize(1);
        assertThat(rig.call("/metrics", "").body())
                .contains("stoker_gateway_broken_streams_total{service=\"chat\"} 1.0");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 404, 429, 500, 501, 503, 504})
    void badRequestsAndBusyAnswersOpenNoBreaker(int status) throws Exception {
        ScriptedReplica replica = rig.answering(status, "own words");
        rig.serve("chat", rules -> rules.retries = 0, replica);

        for (int i = 0; i < 12; i++) {
            HttpResponse<String> answer = rig.call("/s/chat/", "x");
            assertThat(answer.statusCode() + answer.body()).isEqualTo(status + "own words");
        }
        assertThat(rig.serve("chat", replica).ejected()).isEmpty();
    }

    @Test
    void theFirstByteOfAStreamClosesTheBreaker() throws Exception {
        ScriptedReplica replica = rig.answering(500, "no");
        rig.serve("chat", replica, rig.answering(200, "ok"));
        for (int i = 0; i < 5; i++) {
            assertThat(rig.call("/s/chat/", "x").body()).isEqualTo("ok");
        }
        replica.script =
                request -> {
                    request.write(STREAM_HEAD);
                    request.token("one");
                };
        assertThat(rig.serve("chat", replica).ejected()).hasSize(1);

        try (Socket caller = rig.get("/s/chat/")) {
            assertThat(caller.getInputStream().readNBytes(12)).asString().endsWith("200");
            assertThat(rig.serve("chat", replica).ejected()).isEmpty();
        }
    }

    @Test
    void onlyWhatIsSafeIsRepeatedUnlessTheServiceNamesRetries() throws Exception {
        ScriptedReplica replica = rig.answering(500, "stored");
        var usual = new RoutingOptions(0, List.of(), List.of(), "", false, true, false);
        rig.serve("store", rules -> rules.options = usual, replica);

        assertThat(rig.call("/s/store/documents", "x").body()).isEqualTo("stored");
        assertThat(replica.seen).hasSize(1);
        rig.call("/s/store/v1/embeddings", "{}");
        assertThat(replica.seen).hasSize(4);
    }

    @Test
    void aStalledServiceLeavesMemoryForOthers() throws Exception {
        ScriptedReplica stalled = rig.silent();
        rig.serve("stalled", stalled);
        rig.serve("other", rig.answering(200, "ok"));
        String body = "x".repeat(1 << 20);
        List<Seen> held = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            rig.send("/s/stalled/", body);
            held.add(stalled.seen.take());
        }

        assertThat(rig.call("/s/stalled/", body).body()).contains("overloaded");
        assertThat(rig.call("/s/other/", body).body()).isEqualTo("ok");

        stalled.script = request -> request.answer(200, "again");
        for (Seen seen : held) {
            seen.answer(200, "late");
        }
        rig.report(report -> report.healthy().contains(rig.epoch(stalled)));
        assertThat(rig.call("/s/stalled/", body).body()).isEqualTo("again");
    }

    @Test
    void requestsLeaveALostReplicaAndStayAtADrainingOne() throws Exception {
        ScriptedReplica draining = rig.silent();
        ScriptedReplica lost = rig.silent();
        rig.serve("chat", draining, lost);
        var kept = rig.send("/s/chat/", "x");
        Seen held = draining.seen.take();
        var moved = rig.send("/s/chat/", "x");
        lost.seen.take();
        rig.serve(
                "chat",
                rules -> rules.running = List.of(rig.epoch(draining)),
                rig.answering(200, "new"));

        assertThat(moved.join().body()).isEqualTo("new");
        held.answer(200, "old");
        assertThat(kept.join().body()).isEqualTo("old");
    }

    @Test
    void anEngineCannotProlongTheLifeOfAnIdleConnection() throws Exception {
        ScriptedReplica replica =
                rig.replica(request ->
                        request.write(
                                "HTTP/1.1 200 OK\r\nKeep-Alive: timeout=600, max=5\r\nContent-Length: 2\r\n\r\nok"));
        rig.serve("chat", replica);

        assertThat(rig.call("/s/chat/", "x").body()).isEqualTo("ok");
        replica.seen.take().closed().get();
    }
}
