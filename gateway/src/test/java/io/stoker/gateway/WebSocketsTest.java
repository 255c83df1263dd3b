package io.stoker.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.stoker.api.service.GatewayCaller;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class WebSocketsTest {
    private static final String SWITCH =
            "HTTP/1.1 101 X\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: yes\r\n\r\n";

    @AutoClose private final GatewayRig rig;

    WebSocketsTest() throws IOException {
        rig = new GatewayRig(false, Duration.ofMinutes(1));
        rig.tokens.put("secret", new GatewayCaller("ada", "operator", List.of(), "1", 0, 0, null));
    }

    private Socket open(String target) throws IOException {
        return open(target, "secret");
    }

    private Socket open(String target, String token) throws IOException {
        return rig.raw(
                "GET "
                        + target
                        + " HTTP/1.1\r\nHost: localhost\r\nConnection: keep-alive, Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Protocol: realtime, openai-insecure-api-key."
                        + token
                        + "\r\n\r\n");
    }

    private static String read(Socket socket, String end) throws IOException {
        return ScriptedReplica.readUntil(socket.getInputStream(), end);
    }

    @Test
    void itIsAnOpenRequestThatDrains() throws Exception {
        ScriptedReplica replica =
                rig.replica(request -> {
                    request.write(SWITCH + "hello");
                    request.socket()
                            .getInputStream()
                            .transferTo(request.socket().getOutputStream());
                });
        rig.serve("voice", rules -> rules.models = List.of("org/voice"), replica);

        try (Socket socket = open("/v1/realtime?model=org%2Fvoice")) {
            assertThat(read(socket, "\r\n\r\nhello"))
                    .contains(" 101 ", "Accept: yes", "Upgrade: websocket")
                    .doesNotContainIgnoringCase("content-length", "chunked");
            assertThat(rig.serve("voice").draining()).containsExactly(rig.epoch(replica));
            socket.getOutputStream().write('x');
            assertThat(read(socket, "x")).isEqualTo("x");
        }
        ScriptedReplica.Seen seen = replica.seen.take();
        assertThat(seen.head())
                .contains("Protocol: realtime\r\n")
                .doesNotContain("secret", "chunked");
        seen.closed().get();
        rig.report(one -> one.draining().isEmpty());
    }

    /// The caller is slow, so the replica's end arrives while its last bytes wait in the gateway.
    @ParameterizedTest
    @ValueSource(ints = {1, 16 << 20})
    void allBytesArriveBeforeTheEnd(int bytes) throws Exception {
        rig.serve(
                "voice",
                rig.replica(request -> {
                    request.write(SWITCH + "x".repeat(bytes));
                    request.socket().close();
                }));

        try (Socket socket = open("/s/voice/ws")) {
            read(socket, "\r\n\r\n");
            int received = 0;
            byte[] small = new byte[16];
            for (int count; (count = socket.getInputStream().read(small)) >= 0; ) {
                received += count;
            }
            assertThat(received).isEqualTo(bytes);
        }
    }

    /// The replica is slow, so the caller's end arrives while its last bytes wait in the gateway.
    @ParameterizedTest
    @ValueSource(ints = {1, 16 << 20})
    void allBytesOfTheCallerArriveBeforeItsEnd(int bytes) throws Exception {
        var received = new AtomicInteger();
        ScriptedReplica replica =
                rig.replica(request -> {
                    request.write(SWITCH);
                    InputStream in = request.socket().getInputStream();
                    byte[] small = new byte[16];
                    for (int count; (count = in.read(small)) >= 0; ) {
                        received.addAndGet(count);
                    }
                });
        rig.serve("voice", replica);

        try (Socket socket = open("/s/voice/ws")) {
            read(socket, "\r\n\r\n");
            socket.getOutputStream().write(new byte[bytes]);
        }

        replica.seen.take().closed().get();
        assertThat(received).hasValue(bytes);
    }

    @Test
    void aReplicaThatStillAnswersGetsAllBytesOfACallerWhoLeft() throws Exception {
        var received = new AtomicInteger();
        var left = new CompletableFuture<Boolean>();
        ScriptedReplica replica =
                rig.replica(request -> {
                    request.write(SWITCH);
                    left.join();
                    InputStream in = request.socket().getInputStream();
                    byte[] small = new byte[64];
                    for (int count; (count = in.read(small)) >= 0; ) {
                        received.addAndGet(count);
                        request.write("ok");
                    }
                });
        // Only the end of its input may end the replica.
        rig.serve("voice", rules -> rules.idleMillis = 3_600_000, replica);
        try (Socket socket = open("/s/voice/ws")) {
            read(socket, "\r\n\r\n");
            socket.getOutputStream().write(new byte[200_000]);
            socket.shutdownOutput();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            left.complete(true);
        }

        replica.seen.take().closed().get();
        assertThat(received).hasValue(200_000);
    }

    /// Without backpressure the bytes would flow for ever, and it would never be idle.
    @Test
    void aCallerWhoDoesNotReadStopsTheReplica() throws Exception {
        ScriptedReplica replica =
                rig.replica(request -> {
                    request.write(SWITCH);
                    while (true) {
                        request.write("x".repeat(1 << 16));
                    }
                });
        rig.serve("voice", rules -> rules.idleMillis = 200, replica);

        try (Socket _ = open("/s/voice/ws")) {
            replica.seen.take().closed().get();
        }
    }

    /// The gateway holds bytes that it can never deliver, so only the idle timeout ends the
    /// request.
    @Test
    void aReplicaThatDoesNotReadStopsTheCallerAndStillDrains() throws Exception {
        var done = new CompletableFuture<Void>();
        ScriptedReplica replica =
                rig.replica(request -> {
                    request.write(SWITCH);
                    done.join();
                });
        rig.serve("voice", rules -> rules.idleMillis = 200, replica);

        try (Socket socket = open("/s/voice/ws")) {
            assertThat(read(socket, "\r\n\r\n")).contains(" 101 ");
            assertThatIOException()
                    .isThrownBy(() -> {
                        while (true) {
                            socket.getOutputStream().write(new byte[1 << 16]);
                        }
                    });
            rig.serve("voice");
            rig.report(one -> one.draining().isEmpty());
        } finally {
            done.complete(null);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 403, 503})
    void aRefusedHandshakeIsAnOrdinaryAnswer(int status) throws Exception {
        rig.serve("voice", rig.answering(status, "refused"));

        try (Socket socket = open("/s/voice/ws")) {
            assertThat(read(socket, "refused")).startsWith("HTTP/1.1 " + status);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | {"type":"error","error":"engine is dead","code":"processing_error"}
                    true  | {"type":"error","error":{"type":"server_error"}}
                    true  | {"type":"response.done","response":{"status":"failed"}}
                    false | {"type":"error","error":"no JSON","code":"invalid_json"}
                    false | {"type":"transcription.delta","delta":"server_error"}
                    false | {"code":"processing_error"};{"usage":{"prompt_tokens":1}}
                    """)
    void aSessionThatEndsAfterAFailureOfTheEngineCountsForItsBreaker(boolean fails, String messages)
            throws Exception {
        rig.tokens.put("other", new GatewayCaller("bob", "operator", List.of(), "2", 0, 0, null));
        ScriptedReplica replica =
                rig.replica(request -> {
                    request.write(SWITCH);
                    for (String message : messages.split(";")) {
                        request.write("" + (char) 0x81 + (char) message.length() + message);
                    }
                    request.socket().close();
                });
        rig.serve("voice", replica);

        for (String token : List.of("secret", "secret", "secret", "secret", "other")) {
            try (Socket socket = open("/s/voice/v1/realtime", token)) {
                socket.getInputStream().readAllBytes();
            }
        }

        assertThat(rig.serve("voice", replica).ejected()).hasSize(fails ? 1 : 0);
    }
}
