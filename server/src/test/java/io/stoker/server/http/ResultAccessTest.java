package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.VersionName;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.result.Provenance;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ResultAccessTest {
    private static final String MODEL = "/api/v1/results/model";
    private static final String OF_ADA = "?owner=ada";

    private final Door door = new Door();
    private final String ada = door.let("ada", AccessRole.SUBMITTER);
    private final String bob = door.let("bob", AccessRole.SUBMITTER);

    @BeforeEach
    void save() {
        var from =
                new Provenance(1, "train", "default", 0, 1, 1, "", "", false, List.of(), List.of());
        door.server.cluster.ask(at ->
                new NamedResultCommand.SaveResult(at, new VersionName("ada", "model", 0), from));
    }

    @AfterEach
    void close() {
        door.close();
    }

    private int share(String token, String with) {
        return door.send(
                        token,
                        "POST",
                        MODEL + "/share" + OF_ADA,
                        "{\"with\":[\"%s\"]}".formatted(with))
                .status();
    }

    private TestServer.Got submitReader(String token) {
        return door.send(
                token,
                "POST",
                "/api/v1/jobs",
                "{\"run\":\"true\",\"inputs\":{\"model\":\"ada/model\"}}");
    }

    @Test
    void aColleagueReadsOnlyWhatIsSharedAndChangesNothing() {
        door.server.cluster.join("real", Realm.REAL, 1);
        assertThat(door.get(bob, "/api/v1/results").json().get("items")).isEmpty();
        assertThat(door.get(bob, MODEL + OF_ADA).status()).isEqualTo(404);
        assertThat(door.get(bob, MODEL + "/download" + OF_ADA).body()).contains("unknown_result");
        assertThat(submitReader(bob).body()).contains("no result ada/model that bob may read");

        assertThat(share(ada, "bob")).isEqualTo(200);
        assertThat(door.get(bob, MODEL + "/download" + OF_ADA).body())
                .contains("still being saved");
        assertThat(submitReader(bob).json().at("/spec/namedInputs/model").asText())
                .isEqualTo("ada/model:1");
        assertThat(share(bob, "cy")).isEqualTo(403);
        assertThat(door.send(bob, "DELETE", MODEL + OF_ADA, "").status()).isEqualTo(403);

        long job = submitReader(ada).json().at("/metadata/id").asLong();
        assertThat(
                        door.send(bob, "POST", MODEL + "/versions", "{\"job\":%d}".formatted(job))
                                .status())
                .isEqualTo(403);
    }

    @Test
    void aJobInAnothersNameRevealsNoResult() {
        String job = "{\"run\":\"true\",\"user\":\"ada\",\"inputs\":{\"m\":\"%s\"}}";

        assertThat(door.send(bob, "POST", "/api/v1/jobs", job.formatted("model")).status())
                .isEqualTo(door.send(bob, "POST", "/api/v1/jobs", job.formatted("other")).status())
                .isEqualTo(403);
    }

    @Test
    void waitingForAColleaguesJobWarnsThatItGivesNoFiles() {
        door.server.cluster.join("real", Realm.REAL, 1);
        long first = submitReader(ada).json().at("/metadata/id").asLong();
        String job = "{\"run\":\"true\",\"dependencies\":\"afterok:" + first + "\"%s}";
        String warning = "gets none of its files";

        assertThat(door.send(bob, "POST", "/api/v1/jobs", job.formatted("")).body())
                .contains(warning);
        for (TestServer.Got got :
                List.of(
                        door.send(ada, "POST", "/api/v1/jobs", job.formatted("")),
                        door.send(
                                bob,
                                "POST",
                                "/api/v1/jobs",
                                job.formatted(",\"inputs\":\"none\"")))) {
            assertThat(got.body()).contains("PENDING").doesNotContain(warning);
        }
    }

    @Test
    void aQueueStandsForItsMembers() {
        String admin = door.let("boss", AccessRole.ADMIN);
        door.send(admin, "PUT", "/api/v1/queues/nlp", "{\"admission\":{\"members\":[\"bob\"]}}");
        assertThat(share(ada, "queue:nlp")).isEqualTo(200);

        assertThat(door.get(bob, MODEL + OF_ADA).status()).isEqualTo(200);
        assertThat(door.get(door.let("cy", AccessRole.SUBMITTER), MODEL + OF_ADA).status())
                .isEqualTo(404);

        door.send(admin, "DELETE", "/api/v1/queues/nlp", "");
        assertThat(door.get(ada, MODEL).json().get("sharedWith")).isEmpty();
    }

    @Test
    void anOperatorSeesAndDeletesButDoesNotRead() {
        String operator = door.let("olga", AccessRole.OPERATOR);

        assertThat(door.get(operator, MODEL + OF_ADA).status()).isEqualTo(200);
        assertThat(door.get(operator, MODEL + "/download" + OF_ADA).status()).isEqualTo(403);
        assertThat(share(operator, "olga")).isEqualTo(403);
        assertThat(door.send(operator, "DELETE", MODEL + OF_ADA, "").status()).isEqualTo(204);
    }
}
