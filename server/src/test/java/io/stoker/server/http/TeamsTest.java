package io.stoker.server.http;

import static io.stoker.server.TestWaits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.server.access.TokenText;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Two teams at the API: queue rules, job updates and disabled users.
class TeamsTest {

    private final Door door = new Door();
    private final String admin = door.let("boss", AccessRole.ADMIN);
    private final String ada = door.let("ada", AccessRole.SUBMITTER);
    private final String bob = door.let("bob", AccessRole.SUBMITTER);

    TeamsTest() {
        assertThat(
                        rules(
                                        "vision",
                                        "'members':['ada'],'maxPriority':'normal','defaultTimeSeconds':3600,'maxTimeSeconds':7200,"
                                                + "'memoryMibPerGpu':100,'cpuMilliPerGpu':500,'maxWaitingPerUser':3")
                                .status())
                .isEqualTo(200);
    }

    @AfterEach
    void close() {
        door.close();
    }

    private TestServer.Got rules(String queue, String fields) {
        return door.send(
                admin,
                "PUT",
                "/api/v1/queues/" + queue,
                ("{'admission':{" + fields + "}}").replace('\'', '"'));
    }

    private TestServer.Got post(String token, String path, String body) {
        return door.post(
                token, path.startsWith("/") ? path : "/api/v1/" + path, body.replace('\'', '"'));
    }

    private JobSpec job(long id) {
        return door.server.cluster.controller().views().job(id).orElseThrow().spec();
    }

    private JobSpec submit(String token, String keys) {
        return job(door.submit(token, ("{'run':'x'" + keys + "}").replace('\'', '"')));
    }

    private String scontrol(String token, String words) {
        return post(token, "slurm/scontrol", "{'words':['" + words.replace(" ", "','") + "']}")
                .body();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'run':'x',%s}",
                "{'name':'w','jobs':[{'name':'a','run':'x',%s}]}",
                "{'name':'s','run':'x','schedule':'0 * * * *',%s}",
                "{'kind':'Service','name':'s','run':'x',%s}"
            })
    void everyWayToSubmitIsChecked(String file) {
        assertThat(post(bob, "jobs", file.formatted("'queue':'vision'")).body())
                .contains("not_admitted", "bob is not a member of vision");
        assertThat(post(ada, "jobs", file.formatted("'priority':'critical'")).body())
                .contains("at most normal (500) in queue vision");
        assertThat(post(ada, "jobs", file.formatted("'time':{'limit':'3h'}")).body())
                .contains("at most 2h", "found 3h");
        assertThat(post(ada, "jobs", file.formatted("'time':{'limit':'2h'}")).status())
                .isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'run':'x',%s}",
                "{'run':'x','array':'1-2',%s}",
                "{'name':'w','jobs':[{'name':'a','run':'x',%s}]}",
                "{'kind':'Service','name':'s','run':'x','drain':'1h',%s}"
            })
    void everyWayToSubmitHasItsGracePeriodCut(String file) {
        assertThat(post(ada, "jobs", file.formatted("'checkpoint':{'grace':'24h'}")).body())
                .contains("24h is cut to 5m");
        await().until(() -> door.server.cluster.controller().views().job(1).isPresent());
        assertThat(job(1).stop().graceMillis()).isEqualTo(300_000);
        assertThat(ReplicaTemplate.drainMillis(job(1))).isLessThanOrEqualTo(300_000);
    }

    @Test
    void aMemberGetsTheQueueAndItsDefaults() {
        JobSpec job = submit(ada, ",'gpus':2");
        assertThat(job.queue()).isEqualTo("vision");
        assertThat(job.time().limitMillis()).isEqualTo(3_600_000);
        assertThat(job.worker()).isEqualTo(WorkerRequest.gpus(2).withHost(1_000, 200));
        assertThat(submit(ada, ",'memory':'7Mi'").worker().memoryMib()).isEqualTo(7);
        assertThat(submit(ada, ",'queue':'default'").queue()).isEqualTo("default");
        assertThat(post(ada, "slurm/scontrol", "{'words':['show','partition=vision']}").body())
                .contains("Default=YES DefaultTime=01:00:00 MaxTime=02:00:00");
        assertThat(submit(bob, "").queue()).isEqualTo("default");
        assertThat(submit(admin, ",'user':'ada'").queue()).isEqualTo("vision");
    }

    @Test
    void aQueueBelowInheritsWhatItDoesNotSet() {
        rules("vision%2Fspare", "'maxPriority':100");
        assertThat(post(bob, "jobs", "{'run':'x','queue':'vision/spare'}").status()).isEqualTo(403);
        assertThat(post(ada, "jobs", "{'run':'x','queue':'vision/spare','priority':500}").status())
                .isEqualTo(403);
        submit(ada, ",'queue':'vision/spare'");
        assertThat(job(1).priority()).isEqualTo(100);
        assertThat(job(1).time().limitMillis()).isEqualTo(3_600_000);
    }

    @Test
    void countsTasksAndWarnsOfLimitsThatKeepThemWaiting() {
        door.send(
                admin,
                "PUT",
                "/api/v1/queues/vision",
                "{\"maxGpuMilliPerUser\":1000,\"budgetGpuSeconds\":60,\"budgetWindowSeconds\":86400}");
        assertThat(post(ada, "jobs", "{'run':'x','gpus':2,'array':'1-3'}").body())
                .contains("more GPUs than queue vision allows", "a run of 1h needs more");
        assertThat(door.get(ada, "/api/v1/queues/vision").body()).contains("\"pending\":3,");
        assertThat(door.get(ada, "/api/v1/users").body()).contains("\"pending\":3,");
    }

    @Test
    void takesBackTheRulesThatItShows() {
        JsonNode spec = rules("vision", "'maxPriority':'none'").json().get("spec");
        assertThat(
                        door.send(admin, "PUT", "/api/v1/queues/copy", spec.toString())
                                .json()
                                .get("spec"))
                .isEqualTo(spec);
    }

    @Test
    void aUnixGroupAdmitsItsAccounts() {
        String root = door.let("root", AccessRole.SUBMITTER);
        rules("vision", "'members':['@root']");
        assertThat(submit(root, "").queue()).isEqualTo("vision");
        assertThat(submit(door.let("@root", AccessRole.SUBMITTER), "").queue())
                .isEqualTo("default");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'members':['@no-such-team'] | found @no-such-team",
                "'members':['@--help'] | found @--help",
                "'members':['@0'] | found @0",
                "'members':[''] | 1 to 64 characters",
                "'defaultTimeSeconds':9000 | maximum time of 2h, found 2h30m",
                "'maxTimeSeconds':60 | maximum time of 1m, found 1h",
                "'maxPriority':'top' | critical"
            })
    void refusesBadRules(String fields, String error) {
        QueueAdmission before = door.server.cluster.controller().views().admission("vision");
        assertThat(rules("vision", fields).body()).contains("invalid_field", error);
        assertThat(door.server.cluster.controller().views().admission("vision")).isEqualTo(before);
    }

    @Test
    void onlyOperatorsRaiseTheTimeLimit() {
        submit(ada, "");
        assertThat(post(ada, "jobs/1/update", "{'time':'+1m'}").body()).contains("only operators");
        assertThat(scontrol(ada, "update JobId=1 TimeLimit=UNLIMITED")).contains("only operators");
        assertThat(scontrol(bob, "update JobId=1 TimeLimit=1")).contains("belongs to ada");
        assertThat(scontrol(bob, "update JobId=1 Priority=1")).contains("belongs to ada");
        post(ada, "jobs/1/update", "{'time':'30m'}");
        scontrol(admin, "update JobId=1 TimeLimit+=10");
        assertThat(post(admin, "jobs/1/update", "{'time':'none'}").body()).contains("at most 2h");
        assertThat(job(1).time().limitMillis()).isEqualTo(40 * 60_000);
    }

    @Test
    void everyWayToChangeIsChecked() {
        submit(bob, "");
        submit(ada, ",'queue':'default','priority':'high'");
        assertThat(scontrol(bob, "update JobId=1 Partition=vision")).contains("not a member");
        assertThat(post(ada, "jobs/2/update", "{'queue':'vision'}").body()).contains("found high");
        assertThat(
                        post(
                                        door.let("ada", AccessRole.SUBMITTER, "default"),
                                        "jobs/2/update",
                                        "{'queue':'vision','priority':1}")
                                .body())
                .contains("may use default");
        scontrol(ada, "update JobId=2 Partition=vision Nice=1");
        assertThat(job(2).queue()).isEqualTo("vision");
        assertThat(job(2).time().limitMillis()).isEqualTo(3_600_000);
        assertThat(post(ada, "jobs/2/priority", "{'priority':501}").status()).isEqualTo(403);
        assertThat(post(ada, "jobs/2/update", "{'priority':501}").status()).isEqualTo(403);
        assertThat(scontrol(ada, "update JobId=2 Nice=-1")).contains("found 501");
    }

    @Test
    void disablingEndsTheTokensOfUserAndGuestsUntilEnabled() {
        String guest = door.let("ada:kim", AccessRole.SUBMITTER);
        assertThat(post(bob, "users/ada/disable", "").status()).isEqualTo(403);
        post(admin, "users/ada/disable", "");
        assertThat(door.get(ada, "/api/v1/jobs").body())
                .contains("user_disabled", "user ada is disabled", "stoker user enable")
                .doesNotContain("token create");
        assertThat(door.get(guest, "/api/v1/jobs").status()).isEqualTo(401);
        assertThat(post(admin, "jobs", "{'run':'x','user':'ada'}").body()).contains("is disabled");
        assertThat(door.get(bob, "/api/v1/jobs").status()).isEqualTo(200);
        post(admin, "users/ada/enable", "");
        assertThat(submit(guest, "").queue()).isEqualTo("vision");
    }

    @Test
    void theLastAdministratorStays() {
        door.let("deputy", AccessRole.ADMIN);
        assertThat(post(admin, "users/deputy/disable", "").status()).isEqualTo(200);
        assertThat(post(admin, "users/boss/disable", "").body()).contains("last administrator");
        assertThat(
                        door.send(
                                        admin,
                                        "DELETE",
                                        "/api/v1/tokens/" + TokenText.parse(admin).id(),
                                        "")
                                .body())
                .contains("last one");
        assertThat(post(admin, "users/no-such-user/disable", "").status()).isEqualTo(404);
    }

    @Test
    void anOrdinaryUserSeesNoOtherUser() {
        assertThat(door.get(bob, "/api/v1/users").json().findValuesAsText("name"))
                .containsExactly("bob");
        assertThat(door.get(admin, "/api/v1/users").json().findValuesAsText("name"))
                .containsExactly("ada", "bob", "boss");
    }
}
