package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.access.AccessRole;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandoverApiTest {

    private static final String CHAT = "/api/v1/services/chat";

    @Test
    void anAdministratorGivesAServiceToAUserWhoMayRunIt(@TempDir Path audit) {
        try (var api = new RecordedCluster(audit)) {
            Door door = api.door;
            String ada = door.let("ada", AccessRole.SUBMITTER);
            String bob = door.let("bob", AccessRole.SUBMITTER);
            String operator = door.let("otto", AccessRole.OPERATOR);
            door.send(
                    api.admin,
                    "PUT",
                    "/api/v1/queues/default",
                    "{\"admission\":{\"members\":[\"ada\",\"bob\"]}}");
            door.send(
                    ada,
                    "PUT",
                    CHAT,
                    "{\"name\":\"chat\",\"run\":\"x\",\"replicas\":0,\"gpus\":0}");

            assertThat(handOver(door, ada, "bob").status()).isEqualTo(403);
            assertThat(handOver(door, operator, "bob").status()).isEqualTo(403);
            assertThat(handOver(door, api.admin, "bbo").body()).contains("unknown_user");
            assertThat(handOver(door, api.admin, "otto").body()).contains("otto is not a member");
            assertThat(handOver(door, api.admin, "bob").status()).isEqualTo(200);

            assertThat(door.post(ada, CHAT + "/restart", "").status()).isEqualTo(403);
            assertThat(door.post(bob, CHAT + "/restart", "").status()).isEqualTo(200);
        }
    }

    private static TestServer.Got handOver(Door door, String token, String user) {
        return door.post(token, CHAT + "/hand-over", "{\"user\":\"%s\"}".formatted(user));
    }
}
