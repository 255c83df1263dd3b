package io.stoker.kubernetes.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An optional kind that is away stops nothing, and loses no object.
@Timeout(30)
class WatchTest implements Watch.Listener<String> {
    @TempDir private Path folder;
    private final BlockingQueue<Integer> statuses = new LinkedBlockingQueue<>();
    private final BlockingQueue<List<String>> lists = new LinkedBlockingQueue<>();
    private final BlockingQueue<Boolean> currents = new LinkedBlockingQueue<>();

    @Override
    public void listed(List<String> all) {
        lists.add(all);
    }

    @Override
    public void changed(String object, boolean deleted) {}

    @Override
    public void current(boolean current) {
        currents.add(current);
    }

    /// Serves only `v1beta1`. A list waits for the test's next status, and every watch has expired.
    private void answer(HttpExchange exchange) throws IOException {
        String uri = exchange.getRequestURI().toString();
        try {
            int status =
                    !uri.contains("v1beta1")
                            ? 404
                            : uri.contains("watch=1")
                                    ? 410
                                    : Objects.requireNonNullElse(
                                            statuses.poll(30, TimeUnit.SECONDS), 504);
            TlsServer.reply(
                    exchange,
                    status,
                    "{\"items\": [\"a\"], \"metadata\": {\"resourceVersion\": \"1\"}}");
        } catch (InterruptedException stopped) {
            throw new IOException(stopped);
        }
    }

    @Test
    void itIsPickedUpAndKeptUntilItIsRemoved() throws Exception {
        try (var server = new TlsServer(folder, "127.0.0.1", this::answer);
                var api =
                        new ApiServer(
                                Files.writeString(
                                                folder.resolve("config"), server.kubeconfig("", ""))
                                        .toString());
                var watch =
                        new Watch<>(
                                api,
                                "/apis/g/{v1,v1beta1}/things",
                                true,
                                JsonNode::asText,
                                this,
                                20)) {
            watch.start();
            assertThat(currents.take()).as("while the first list hangs").isTrue();
            statuses.addAll(List.of(200, 503, 403, 403, 404, 200, 404, 404));
            assertThat(List.of(lists.take(), lists.take(), lists.take()))
                    .containsExactly(List.of("a"), List.of("a"), List.of());
            assertThat(currents).containsOnly(true);
        }
    }
}
