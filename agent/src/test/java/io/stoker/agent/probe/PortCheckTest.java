package io.stoker.agent.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.ReplicaTemplate;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortCheckTest {
    private static final ReplicaTemplate.Probe HEALTH =
            new ReplicaTemplate.Probe("/health", 100, 5_000, 1);

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 200 OK, ''",
        "HTTP/1.0 302 Found, ''",
        "HTTP/1.1 503 Loading, GET /health answered 503",
        "garbage, GET /health got an answer that is not HTTP"
    })
    void theStatusLineDecides(String line, String failure) throws IOException {
        try (ServerSocket server =
                new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                try (Socket socket = server.accept()) {
                    socket.getOutputStream()
                            .write((line + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
                    socket.getInputStream().readAllBytes();
                } catch (IOException closed) {
                    return;
                }
            });
            assertThat(
                            PortCheck.failure("127.0.0.1", server.getLocalPort(), HEALTH, "")
                                    .map(PortCheck.Failure::message)
                                    .orElse(""))
                    .isEqualTo(failure);
        }
    }

    @Test
    void aSilentServerPassesAConnectionProbeAndFailsAnHttpProbe() throws IOException {
        try (ServerSocket server =
                new ServerSocket(FreePorts.next(), 5, InetAddress.getLoopbackAddress())) {
            int port = server.getLocalPort();
            assertThat(PortCheck.failure("127.0.0.1", port, ReplicaTemplate.Probe.READINESS, ""))
                    .isEmpty();
            assertThat(
                            PortCheck.failure(
                                    "127.0.0.1",
                                    port,
                                    new ReplicaTemplate.Probe("/", 100, 100, 1),
                                    ""))
                    .contains(new PortCheck.Failure("no answer within 100 ms", true));
        }
    }

    @Test
    void aClosedPortNamesTheVariableToUse() {
        assertThat(
                        PortCheck.failure("127.0.0.1", FreePorts.next(), HEALTH, "")
                                .orElseThrow()
                                .message())
                .contains("$PORT");
    }

    @Test
    void anUnexpectedExceptionFailsOnlyThatTry() {
        assertThat(PortCheck.failure("127.0.0.1", -1, HEALTH, "").orElseThrow().message())
                .contains("IllegalArgumentException");
    }

    @Test
    void theNextAgentReadsTheNote(@TempDir Path directory) throws IOException {
        var note =
                new ReplicaNote(
                        12_345, ReplicaTemplate.Probe.READINESS, Optional.of(HEALTH), true, "key");
        note.write(directory);
        assertThat(ReplicaNote.read(directory)).contains(note);
        Files.writeString(directory.resolve("replica"), "12");
        assertThat(ReplicaNote.read(directory)).isEmpty();
    }
}
