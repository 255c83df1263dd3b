package io.stoker.dist.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.stoker.client.StokerClient;
import io.stoker.protocol.net.FreePorts;
import io.stoker.raft.api.JournalConfig;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.storage.Seat;
import io.stoker.trust.EncryptionKeys;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewcomerTest {
    private static final UUID CLUSTER = new UUID(1, 2);
    private static final String PROBLEM =
            "{\"status\":%d,\"code\":\"%s\",\"title\":\"t\",\"detail\":\"d\"}";
    private static final String ADMISSION =
            """
            {"apiVersion":"v1","kind":"Admission","cluster":"%s","seat":"c3~12",
             "members":{"c1":{"name":"c1","http":"","raft":"127.0.0.1:1","agents":""}}}\
            """
                    .formatted(CLUSTER);

    @TempDir private Path data;
    @AutoClose private final HttpClient http = HttpClient.newHttpClient();
    private final Queue<Map.Entry<Integer, String>> refusals = new ConcurrentLinkedQueue<>();
    private HttpServer others;
    private Newcomer newcomer;

    @BeforeEach
    void start() throws IOException {
        others = HttpServer.create(new InetSocketAddress("127.0.0.1", FreePorts.next()), 0);
        others.createContext(
                "/",
                exchange -> {
                    var reply = refusals.isEmpty() ? Map.entry(200, ADMISSION) : refusals.remove();
                    byte[] body = reply.getValue().getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(reply.getKey(), body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        others.start();
        URI url = URI.create("http://127.0.0.1:" + others.getAddress().getPort());
        newcomer = new Newcomer(() -> StokerClient.of(url, Optional.empty(), http));
    }

    @AfterEach
    void stop() {
        others.stop(0);
    }

    @Test
    void aMemberAsksAgainWhenTheLeaderChangedDuringItsRequest() throws Exception {
        new Seat(CLUSTER, "c3~9").write(data);
        refuse(1, 503, "uncertain");

        assertThat(isAdmitted()).isTrue();
    }

    @Test
    void aNewControllerKeepsAskingAfterAJoinThatTimedOut() throws Exception {
        assertThat(isAdmitted()).isTrue();
        new Seat(CLUSTER, "c3~12").write(data);
        refuse(1, 503, "not_ready");

        assertThat(isAdmitted()).isTrue();
    }

    @Test
    void aNewControllerWaitsForTheTokenOfAStartingCluster() throws Exception {
        refuse(13, 401, "unauthorized");

        assertThat(isAdmitted()).isTrue();
    }

    private void refuse(int times, int status, String code) {
        var refusal = Map.entry(status, PROBLEM.formatted(status, code));
        refusals.addAll(Collections.nCopies(times, refusal));
    }

    private boolean isAdmitted() throws Exception {
        var journal = JournalConfig.of(data, new JournalMember("c3", "127.0.0.1:3", "", ""));
        return newcomer.join(journal, new EncryptionKeys(data)).admission().isPresent();
    }
}
