package io.stoker.gateway;

import static io.stoker.gateway.ScriptedReplica.STREAM_HEAD;
import static io.stoker.gateway.ScriptedReplica.readUntil;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class BadCallersTest {
    private GatewayRig rig;

    @BeforeEach
    void start() throws IOException {
        rig = GatewayRig.open();
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/s/chat/../x",
                "/s/chat/..",
                "/s/chat/%2e%2E/x",
                "/s/chat/a%2f..%2fb",
                "/s/chat/..;/x",
                "/s/chat/a\\..\\b",
                "/v1/../x",
                "/s/chat//OTHER/",
                "http://OTHER/",
                "http://OTHER/s/chat/",
                "*",
                "/s/chat/%zz"
            })
    void pathsReachOnlyTheServicesOwnReplicas(String target) throws Exception {
        ScriptedReplica own = rig.answering(200, "own");
        ScriptedReplica other = rig.answering(200, "other");
        rig.serve("chat", own);

        assertThat(status(rig.get(target.replace("OTHER", other.address())))).isEqualTo(400);
        assertThat(own.seen).isEmpty();
        assertThat(other.seen).isEmpty();
    }

    @Test
    void neitherHostNorARedirectLeadsElsewhere() throws Exception {
        ScriptedReplica other = rig.answering(200, "other");
        rig.serve(
                "chat",
                rig.replica(request ->
                        request.write(
                                "HTTP/1.1 302 X\r\nLocation: http://"
                                        + other.address()
                                        + "/\r\nContent-Length: 0\r\n\r\n")));

        assertThat(
                        status(
                                rig.raw(
                                        "GET /s/chat/ HTTP/1.1\r\nHost: "
                                                + other.address()
                                                + "\r\n\r\n")))
                .isEqualTo(302);
        assertThat(other.seen).isEmpty();
    }

    @Test
    void pagesOfOtherSitesAreRefused() throws Exception {
        rig.serve("chat", rig.answering(200, "ok"));

        assertThat(status(rig.raw("GET /s/chat/ HTTP/1.1\r\nHost: rebound.example\r\n\r\n")))
                .isEqualTo(403);
        assertThat(rig.call("/s/chat/", "", "Origin", "https://other.example").statusCode())
                .isEqualTo(403);
        assertThat(rig.call("/s/chat/", "x", "Origin", rig.gateway.url()).statusCode())
                .isEqualTo(200);
    }

    @Test
    void hugeBodiesAndHeadersAndGarbageGetAnError() throws Exception {
        ScriptedReplica replica = rig.answering(200, "ok");
        rig.serve("large", rules -> rules.maxBodyBytes = 1 << 30);
        rig.serve("chat", rules -> rules.maxBodyBytes = 100, replica);
        String post = "POST /s/chat/ HTTP/1.1\r\nHost: localhost\r\n";

        assertThat(rig.call("/s/chat/", "x".repeat(4 << 20)).body()).contains("over 100 bytes");
        assertThat(rig.call("/v1/completions", "{\"model\":\"chat\"}" + " ".repeat(100)).body())
                .contains("over 100 bytes");
        assertThat(rig.call("/s/large/", "x".repeat(5 << 20)).body()).contains("STOKER_HEAP");
        assertThat(status(rig.raw(post + "Content-Length: 99999999999\r\n\r\n"))).isEqualTo(413);
        assertThat(
                        status(
                                rig.raw(
                                        post
                                                + "Transfer-Encoding: chunked\r\n\r\n65\r\n"
                                                + "x".repeat(101)
                                                + "\r\n")))
                .isEqualTo(413);
        assertThat(status(rig.raw(post + "Content-Length: -1\r\n\r\n"))).isEqualTo(400);
        assertThat(status(rig.raw(post + "X: " + "x".repeat(17_000) + "\r\n\r\n"))).isEqualTo(400);
        assertThat(status(rig.get("/" + "x".repeat(5_000)))).isEqualTo(400);
        assertThat(status(rig.raw("garbage in here\r\n\r\n"))).isEqualTo(400);
        assertThat(replica.seen).isEmpty();
        assertThat(rig.call("/s/chat/", "x".repeat(100)).body()).isEqualTo("ok");
    }

    @Test
    void aCallerWhoStopsSendingOrReadingIsDroppedWithoutFillingMemory() throws Exception {
        rig.close();
        rig = new GatewayRig(true, Duration.ofMillis(500));
        AtomicLong written = new AtomicLong();
        String token = "x".repeat(1 << 16);
        ScriptedReplica endless =
                rig.replica(request -> {
                    request.write(STREAM_HEAD);
                    while (written.addAndGet(token.length()) < 1 << 28) {
                        request.token(token);
                    }
                });
        rig.serve("chat", endless);

        assertThat(
                        status(
                                rig.raw(
                                        "POST /s/chat/ HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\nx")))
                .isEqualTo(408);
        try (var _ = rig.get("/s/chat/")) {
            endless.seen.take().closed().get();
        }
        assertThat(written.get())
                .as("no more than the buffers of two sockets")
                .isLessThan(64 << 20);
        assertThat(rig.serve("chat", endless).ejected()).isEmpty();
    }

    @Test
    void aLargeAnswerArrivesWhole() throws Exception {
        String large = "0123456789".repeat(2_000_000);
        rig.serve("chat", rig.answering(200, large));

        assertThat(rig.call("/s/chat/", "").body().equals(large)).isTrue();
    }

    private static int status(Socket caller) throws IOException {
        try (caller) {
            return Integer.parseInt(readUntil(caller.getInputStream(), "\r\n").split(" ")[1]);
        }
    }
}
