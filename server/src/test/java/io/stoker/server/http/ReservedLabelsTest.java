package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.image.JobImage;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A label grants nothing that a key would not.
class ReservedLabelsTest {
    private static final String FORGED =
            Stream.of(
                            "stoker.io/service",
                            "stoker.io/revision",
                            "stoker.io/readiness",
                            "stoker.io/drain-millis",
                            "stoker/idle-warned-at",
                            "stoker/refused-by",
                            "stoker/refused-starts",
                            "stoker/set-by-operator",
                            "stoker/submitted-by-job",
                            "stoker/pods-never-preempt",
                            "team")
                    .map(name -> "'" + name + "':'1'")
                    .collect(
                            Collectors.joining(
                                    ",",
                                    "'run':'x','env':{'STOKER_IMEX_CHANNEL':'1','A':'b'},'labels':{",
                                    "}"));
    private static final String SCRIPT = "'env':{'SLURM_SUBMIT_DIR':'/'},";

    private final Door door = new Door();
    private final String operator = door.let("olga", AccessRole.OPERATOR);
    private final String ada = door.let("ada", AccessRole.SUBMITTER);
    private final String bound = door.let("bob", AccessRole.SUBMITTER, "students");
    private final Views views = door.server.cluster.controller().views();

    ReservedLabelsTest() {
        queue("students", "{}");
        queue("owners", "{'tier':2}");
        queue("gpu", "{'admission':{'nodeSelector':'zone=a'}}");
        queue("paid", "{'admission':{'nodeSelector':'zone=a'},'quotaGpuMilli':4000}");
        queue("qos/short", "{'admission':{'priority':600}}");
    }

    @AfterEach
    void close() {
        door.close();
    }

    private void queue(String name, String body) {
        String path = "/api/v1/queues/" + name.replace("/", "%2F");
        TestServer.Got got = door.send(operator, "PUT", path, body.replace('\'', '"'));
        assertThat(got.status()).as(got.body()).isBetween(200, 201);
    }

    private TestServer.Got post(String token, String path, String body) {
        return door.post(token, "/api/v1/" + path, body.replace('\'', '"'));
    }

    private JobSpec submitted(String token, String body) {
        return views.job(door.submit(token, body.replace('\'', '"'))).orElseThrow().spec();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "jobs|{%s}",
                "jobs|{%s,'array':'1-2'}",
                "jobs|{%s,'kind':'service'}",
                "jobs|{%s,'name':'s','schedule':'0 * * * *'}",
                "services|{%s,'kind':'Service','name':'s','replicas':{'min':0,'max':1}}",
                "workflows|{'kind':'Workflow','name':'w','jobs':[{%s,'name':'a'}]}"
            })
    void whatOnlyStokerSetsIsLeftOut(String path, String file) {
        TestServer.Got got = post(ada, path, file.formatted(FORGED));

        assertThat(got.body()).contains("labels: stoker.io/service is reserved for Stoker");
        assertThat(
                        Stream.of(
                                        views.jobs().stream().map(JobImage::spec),
                                        views.schedules().stream().map(one -> one.spec().job()),
                                        views.services().stream()
                                                .map(one -> one.spec().template().job()))
                                .flatMap(jobs -> jobs))
                .isNotEmpty()
                .allSatisfy(job -> {
                    assertThat(job.labels().keySet())
                            .contains("team")
                            .noneMatch(name ->
                                    name.startsWith("stoker") && !name.equals(WorkflowRun.LABEL));
                    assertThat(job.environment()).containsOnlyKeys("A");
                });
    }

    @Test
    void onlyAServiceHasTheKeysOfAService() {
        String labels = "'run':'x','labels':{'stoker.io/engine-key':'KEY'}";
        post(ada, "services", "{'kind':'Service','name':'s'," + labels + "}");

        assertThat(submitted(ada, "{" + labels + "}").labels()).isEmpty();
        assertThat(views.service("s").orElseThrow().spec().template().job().labels())
                .containsKey("stoker.io/engine-key");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'labels':{'stoker/partition':'owners'}",
                "'labels':{'stoker/partition':'gpu'}",
                "'labels':{'stoker/partition':'default'}",
                "'labels':{'stoker/qos':'owners'}",
                "'labels':{'stoker/qos':'qos/short'}",
                "'labels':{'stoker/qos':''}",
                SCRIPT + "'labels':{'stoker/partition':'gpu','account':'students'}"
            })
    void aBoundTokenNamesNoOtherQueue(String keys) {
        String job = "'run':'x','name':'n','queue':'students'," + keys;

        for (TestServer.Got got :
                List.of(
                        post(bound, "jobs", "{" + job + "}"),
                        post(bound, "jobs", "{" + job + ",'schedule':'0 * * * *'}"),
                        post(bound, "services", "{" + job + ",'kind':'Service'}"),
                        post(bound, "workflows", "{'name':'w','jobs':[{" + job + "}]}"),
                        post(bound, "estimates", "{" + job + "}"))) {
            assertThat(got.body()).contains("expected a queue that you may use");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'labels':{'stoker/partition':'owners'}|owners",
                "'labels':{'stoker/partition':'paid'}|paid",
                "'labels':{'stoker/partition':'paid','account':'students'}|paid",
                "'labels':{'stoker/qos':'owners'}|owners",
                SCRIPT + "'labels':{'stoker/partition':'paid'}|paid",
                "'labels':{'stoker/partition':'gpu','stoker/qos':'qos/short'}|students gpu qos/short"
            })
    void aLabelIsChargedLikeTheKey(String keys, String queues) {
        JobSpec job = submitted(ada, "{'run':'x','queue':'students'," + keys + "}");

        assertThat(JobQueues.of(job)).containsExactly(queues.split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "false|'queue':'qos/short'",
                "false|" + SCRIPT + "'queue':'paid','labels':{'account':'students','qos':'short'}",
                "false|" + SCRIPT + "'queue':'students'",
                "true|" + SCRIPT + "'queue':'students'"
            })
    void aJobsLabelsCanBeSubmittedAgain(boolean isBound, String keys) {
        queue("default", "{'admission':{'nodeSelector':'zone=b'},'quotaGpuMilli':4000}");
        String token = isBound ? bound : ada;
        JobSpec first = submitted(token, "{'run':'x'," + keys + "}");

        JsonNode shown = door.get(token, "/api/v1/jobs/1").json();
        String copy =
                "{'run':'x','queue':'%s','priority':%d,%s'labels':%s}"
                        .formatted(
                                first.queue(),
                                first.priority(),
                                keys.contains(SCRIPT) ? SCRIPT : "",
                                shown.at("/metadata/labels"));

        assertThat(JobQueues.others(first)).isNotEmpty();
        assertThat(submitted(token, copy))
                .returns(first.labels(), JobSpec::labels)
                .returns(first.queue(), JobSpec::queue)
                .returns(first.priority(), JobSpec::priority);
    }
}
