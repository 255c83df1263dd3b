package io.stoker.dist.verb.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.testing.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class ServerTrainingIT {
    @Test
    void anotherUserCannotSubmitToTheClusterOfOptimize(@TempDir Path data) throws Exception {
        var session =
                new Session(
                        System.in,
                        System.out,
                        System.err,
                        Terminal.NONE,
                        Map.of("HOME", data.toString()),
                        Map.of(),
                        data);
        var plan =
                new ClusterPlan(
                        ServerTraining.settings(session, data), data, false, Optional.empty());
        try (var process = ClusterProcess.start(plan);
                var client = HttpClient.newHttpClient()) {
            var submit =
                    HttpRequest.newBuilder(URI.create(process.url() + "/api/v1/jobs"))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString("{\"run\":\"true\"}"));

            assertThat(client.send(submit.build(), BodyHandlers.discarding()).statusCode())
                    .isEqualTo(401);
            submit.header("Authorization", "Bearer " + ServerTraining.token(process).orElseThrow());
            assertThat(client.send(submit.build(), BodyHandlers.discarding()).statusCode())
                    .isEqualTo(201);
        }
    }
}
