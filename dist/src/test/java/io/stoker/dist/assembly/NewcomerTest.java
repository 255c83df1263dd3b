package io.stoker.dist.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.stoker.client.StokerClient;
import io.stoker.protocol.net.FreePorts;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.storage.Seat;
import io.stoker.trust.EncryptionKeys;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewcomerTest {
    private static final UUID CLUSTER = new UUID(1, 2);
    private static final String UNCERTAIN =
            "{\"status\":503,\"code\":\"uncertain\",\"title\":\"t\",\"detail\":\"the leader stopped\"}";
    private static final String ADMISSION =
            """
            {"apiVersion":"v1","kind":"Admission","cluster":"%s","seat":"c3~12",
             "members":{"c1":{"name":"c1","http":"","raft":"127.0.0.1:1","agents":""}}}\
            """
                    .formatted(CLUSTER);

    @Test
    void aMemberAsksAgainWhenTheLeaderChangedDuringItsRequest(@TempDir Path data) throws Exception {
        var calls = new AtomicInteger();
        HttpServer others =
                HttpServer.create(new InetSocketAddress("127.0.0.1", FreePorts.next()), 0);
        others.createContext(
                "/",
                exchange -> {
                    boolean first = calls.getAndIncrement() == 0;
                    byte[] body = (first ? UNCERTAIN : ADMISSION).getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(first ? 503 : 200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        others.start();
        new Seat(CLUSTER, "c3~9").write(data);
        var journal = JournalConfig.of(data, new JournalMember("c3", "127.0.0.1:3", "", ""));
        URI url = URI.create("http://127.0.0.1:" + others.getAddress().getPort());

        try (HttpClient http = HttpClient.newHttpClient()) {
            var newcomer = new Newcomer(() -> StokerClient.of(url, Optional.empty(), http));

            assertThat(newcomer.join(journal, new EncryptionKeys(data)).admission()).isPresent();
        } finally {
            others.stop(0);
        }
    }
}
