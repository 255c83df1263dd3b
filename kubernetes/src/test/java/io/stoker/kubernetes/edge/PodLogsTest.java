package io.stoker.kubernetes.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.stoker.kubernetes.edge.log.PodLogLines;
import io.stoker.kubernetes.edge.log.PodLogPiece;
import io.stoker.kubernetes.edge.log.PodLogs;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.port.Controller;
import io.stoker.server.port.WorkerLines;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A pod's log is all that a piped `stoker run` gets of it.
class PodLogsTest {
    private static final String AT = "2026-01-01T00:00:00Z ";

    private static WorkerLines read(String log, long offset) {
        var reader = lines(offset, 0);
        reader.read(StandardCharsets.UTF_8.encode(log));
        return reader.finish();
    }

    private static PodLogLines lines(long offset, int tail) {
        return new PodLogLines(
                new WorkerLines.Question(
                        1, new WorkerLines.Worker(1, 1, 0), offset, 0, "", tail, 1 << 20, false),
                0);
    }

    private static <T> T fetch(ApiServer api, PodLogs<T> reader) {
        assertThat(api.read("/log", reader::read).join().status()).isEqualTo(200);
        return reader.finish();
    }

    private static String text(WorkerLines read) {
        return read.lines().stream()
                .map(line -> line.text() + (line.open() ? "" : "\n"))
                .collect(Collectors.joining());
    }

    @Test
    void aLineWithoutAnEndGetsNoneAndGoesOnLater() {
        String log = AT + "a\n" + AT + "\n" + AT + "b";
        WorkerLines first = read(log, 0);

        assertThat(text(first)).isEqualTo("a\n\nb");
        assertThat(first.dropped()).isFalse();
        assertThat(text(read(log + "c\n" + AT + "d\n", first.nextOffset()))).isEqualTo("c\nd\n");
        assertThat(text(read(log + "\n", first.nextOffset()))).isEqualTo("\n");
    }

    @Test
    void aLogThatIsRotatedSaysSo() {
        assertThat(read(AT + "new\n", 100).dropped()).isTrue();
    }

    @Test
    void aVeryLongLineComesInPartsOfWholeCharacters() {
        String line = "€".repeat(1 << 20) + "\n";
        var all = new StringBuilder();
        WorkerLines part = read(AT + line, 0);
        assertThat(part.more()).isTrue();
        for (; part.more(); part = read(AT + line, part.nextOffset())) {
            all.append(text(part));
        }
        assertThat(all + text(part)).isEqualTo(line);
    }

    @Test
    void theEndOfALongLogIsRead(@TempDir Path folder) throws IOException {
        String line = "x".repeat(1023) + "\n";
        long end = 20 << 20;
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", FreePorts.next()), 0);
        server.createContext(
                "/log",
                exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    try (var out = exchange.getResponseBody()) {
                        out.write(
                                ((AT + line).repeat(20 << 10) + AT + "error\n")
                                        .getBytes(StandardCharsets.UTF_8));
                    }
                });
        server.start();
        Path config =
                Files.writeString(
                        folder.resolve("config"),
                        """
                        current-context: c
                        contexts: [{name: c, context: {cluster: c, user: u}}]
                        clusters: [{name: c, cluster: {server: "http://127.0.0.1:%d"}}]
                        users: [{name: u, user: {token: t}}]
                        """
                                .formatted(server.getAddress().getPort()));
        try (var api = new ApiServer(config.toString())) {
            WorkerLines first = fetch(api, lines(0, 0));
            assertThat(first.more()).isTrue();
            assertThat(first.nextOffset()).isEqualTo(1 << 20);

            WorkerLines tail = fetch(api, lines(0, 2));
            assertThat(text(tail)).isEqualTo(line + "error\n");
            assertThat(tail.dropped()).isFalse();
            assertThat(tail.nextOffset()).isEqualTo(end + 6);
            assertThat(text(fetch(api, lines(end, 0)))).isEqualTo("error\n");

            assertThat(fetch(api, new PodLogPiece(-8, 100)))
                    .usingRecursiveComparison()
                    .isEqualTo(piece(end - 2, end + 6, "x\nerror\n"));
            assertThat(fetch(api, new PodLogPiece(end - 2, 4)))
                    .usingRecursiveComparison()
                    .isEqualTo(piece(end - 2, end + 6, "x\ner"));

            ApiServer.Response missing = api.read("/other", _ -> true).join();
            assertThat(missing.status()).isEqualTo(404);
            assertThat(missing.body()).isNotEmpty();
        } finally {
            server.stop(0);
        }
    }

    private static Controller.LogPiece piece(long offset, long size, String text) {
        return new Controller.LogPiece(true, offset, size, text.getBytes(StandardCharsets.UTF_8));
    }
}
