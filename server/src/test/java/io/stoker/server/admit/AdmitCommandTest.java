package io.stoker.server.admit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.access.AccessRole;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.NoRequeue;
import io.stoker.model.feature.ScriptImage;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.interactive.Notification;
import io.stoker.model.queue.QueueSpec;
import io.stoker.server.access.Caller;
import io.stoker.server.access.GuardedController;
import io.stoker.server.access.Identity;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.http.AdmittedCommand;
import io.stoker.server.http.Json;
import io.stoker.server.http.TestServer;
import io.stoker.server.http.TestServer.Got;
import io.stoker.server.port.ScriptCommands;
import io.stoker.server.port.SiteAdmission;
import io.stoker.server.shell.LiveShell;
import io.stoker.server.slurm.SlurmCommands;
import io.stoker.server.view.NotifyRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A real program behind the real routes.
class AdmitCommandTest {
    private static final String JOBS = "/api/v1/jobs";
    private static final String REFUSE = "echo not today >&2; exit 1";
    private static final String SERVICE = "{kind: Service, name: web, run: %s, replicas: 0}";

    @TempDir Path folder;
    private final TestServer server = new TestServer();
    private final LiveShell shell = server.cluster.controller();

    @BeforeEach
    void open() throws IOException {
        server.cluster.join("n1", Realm.REAL, 8);
        program("true");
        var site =
                AdmitCommand.of(
                        "cd %s && cat >in$$ && cp in$$ input && sh admit <in$$".formatted(folder),
                        shell);
        site.register(server.metrics.registry());
        shell.admitWith(site);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private void program(String text) throws IOException {
        Files.writeString(folder.resolve("admit"), text);
    }

    /// The program prints the job after a `sed` script has edited it.
    private void edits(String script) throws IOException {
        program("sed -e 's/^.*\"job\"://; s/,\"action\":.*//' -e '%s'".formatted(script));
    }

    private JsonNode input() throws IOException {
        return Json.read(Files.readString(folder.resolve("input")), JsonNode.class);
    }

    private Got submit(String path, String file) {
        return server.post(path, file, "Content-Type", "application/yaml");
    }

    private Got job(String keys) {
        return submit(JOBS, "{user: ana, run: work, held: true, " + keys + "}");
    }

    private static void assertRefused(Got got) {
        assertThat(got.json().path("code").asText())
                .as(got.body())
                .isEqualTo("admit_command_refused");
        assertThat(got.json().path("detail").asText()).endsWith(": not today");
    }

    @Test
    void theProgramSeesOnlyTheNamesOfPrivateVariables() throws IOException {
        edits("s/\"B\":\"(private)\"/\"B\":\"new\"/; s/\"C\":\"(private)\"/\"SITE_TOKEN\":\"t\"/");

        long id =
                job("env: {A: a1, B: b1, C: c1}, privateEnv: [A, B, C]")
                        .json()
                        .at("/metadata/id")
                        .asLong();

        assertThat(input().at("/job/env/A").asText()).isEqualTo("(private)");
        JobSpec stored = shell.views().job(id).orElseThrow().spec();
        assertThat(stored.environment()).isEmpty();
        assertThat(shell.decrypted(stored).orElseThrow().environment())
                .hasToString("{A=a1, B=new, SITE_TOKEN=t}");

        assertThat(server.post(JOBS + "/" + id + "/update", "{\"priority\": 1}").status())
                .isEqualTo(200);
        JobSpec updated = shell.views().job(id).orElseThrow().spec();
        assertThat(updated.environment()).isEmpty();
        assertThat(updated.privateVariables()).isEqualTo(stored.privateVariables());
    }

    @Test
    void aWebhookThatTheProgramSetsEachTimeStaysEncrypted() throws IOException {
        shell.notifyRules(new NotifyRules(List.of("127.0.0.1:1"), ""));
        edits("s,/(private),/site,");

        long id =
                job("notify: {webhook: 'http://127.0.0.1:1/own'}")
                        .json()
                        .at("/metadata/id")
                        .asLong();
        assertThat(server.post(JOBS + "/" + id + "/update", "{\"priority\": 1}").status())
                .isEqualTo(200);

        JobSpec stored = shell.views().job(id).orElseThrow().spec();
        Notification masked = Notification.of(stored.environment()).orElseThrow();
        assertThat(masked.webhook()).isEqualTo("http://127.0.0.1:1/(private)");
        assertThat(shell.cipher().orElseThrow().unmasked(masked, stored).map(Notification::webhook))
                .contains("http://127.0.0.1:1/site");
    }

    @Test
    void everyWayToSubmitIsRefused() throws IOException {
        program(REFUSE);

        for (String file :
                List.of(
                        "{run: work}",
                        "{run: work, array: 0-9}",
                        "{run: work, name: nightly, schedule: '@daily'}",
                        "{name: flow, jobs: {a: {run: work}, b: {run: work}}}",
                        SERVICE.formatted("work"))) {
            assertRefused(submit(JOBS, file));
            assertRefused(submit(JOBS + "?dryRun=true", file));
        }
        assertRefused(submit("/api/v1/estimates", "{run: work}"));
        assertThat(slurm("sbatch", "--wrap", "work").errors()).contains("not today");
        assertThat(slurm("sbatch", "--test-only", "--wrap", "work").errors()).contains("not today");
        assertThat(shell.views().job(1)).isEmpty();
        assertThat(server.get("/metrics").body())
                .contains("stoker_admit_command_seconds_count{result=\"refused\"} 13");
    }

    @Test
    void everyUpdateIsRefusedButNoWayToStop() throws IOException {
        job("gpus: 1, workers: 2, elastic: {min: 1, max: 4}");
        job("name: ended");
        server.post(JOBS + "/2/cancel", "");
        submit(JOBS, "{run: work, name: nightly, schedule: '@yearly'}");
        submit(JOBS, SERVICE.formatted("one"));
        submit(JOBS, SERVICE.formatted("two"));
        program(REFUSE);

        assertRefused(server.post(JOBS + "/1/update", "{\"time\":\"2h\"}"));
        assertRefused(server.post(JOBS + "/1/priority", "{\"priority\":1}"));
        assertRefused(server.post(JOBS + "/1/scale", "{\"workers\":4}"));
        assertRefused(server.post(JOBS + "/1/node-selector", "{\"nodeSelector\":\"a=b\"}"));
        assertRefused(server.post(JOBS + "/1/dependencies", "{\"dependencies\":\"afterany:2\"}"));
        assertRefused(server.post(JOBS + "/2/requeue", ""));
        assertThat(
                        server.post(JOBS + "/update", "{\"jobs\": [\"1\", \"2\"], \"priority\": 1}")
                                .body())
                .contains("not today");
        assertThat(server.post(JOBS + "/requeue", "{\"jobs\": [\"1\", \"2\"]}").body())
                .contains("not today");
        assertRefused(server.post("/api/v1/services/web/scale", "{\"replicas\":3}"));
        assertRefused(server.post("/api/v1/services/web/rollback", "{\"revision\":1}"));
        assertThat(slurm("scontrol", "update", "JobId=1", "Comment=x").errors())
                .contains("not today");
        assertThat(server.post("/api/v1/schedules/nightly/pause", "").status()).isEqualTo(200);
        assertRefused(server.post("/api/v1/schedules/nightly/resume", ""));
        assertThat(server.post(JOBS + "/1/cancel", "").status()).isEqualTo(200);
    }

    /// A route that forgets `AdmittedCommand` still has only the guarded controller.
    @Test
    void aJobFromANewRouteIsChecked() throws IOException {
        program(REFUSE);
        var caller = new Caller();
        var guarded = new GuardedController(shell, caller);
        LongFunction<Command> submit =
                at -> new Command.SubmitJob(at, JobSpec.named("new"), Optional.empty());

        assertThatThrownBy(() -> caller.as(Identity.ANYBODY, () -> guarded.propose(submit)))
                .hasMessageEndingWith("not today");
    }

    @Test
    void aJobThatNamesNobodyIsCheckedAsItsSubmitters() throws IOException {
        var caller = new Caller();
        var guarded = new GuardedController(shell, caller);
        JobSpec job = JobSpec.named("new").withUser(Identity.NOBODY);

        caller.as(
                new Identity("root", AccessRole.SUBMITTER, List.of(), "id", 0, 0),
                () ->
                        AdmittedCommand.of(
                                guarded, at -> new Command.SubmitJob(at, job, Optional.empty())));

        assertThat(input().path("user").asText()).isEqualTo("root");
        assertThat(input().path("groups")).extracting(JsonNode::asText).contains("root");
    }

    @Test
    void theManualsExampleSetsALimit() throws IOException {
        String page = Files.readString(Path.of("../docs/operate/admit-command.md"));
        Files.writeString(folder.resolve("example"), page.split("```(python)?\n")[1]);
        program("python3 example");

        JsonNode job = job("gpus: 2").json();
        long script = slurm("sbatch", "-H", "--no-requeue", "--wrap", "work").submitted();

        assertThat(job.at("/spec/time/limitSeconds").asInt()).isEqualTo(14_400);
        assertThat(job.at("/spec/gpus/count").asInt()).isEqualTo(2);
        assertThat(job.at("/warnings/0").asText()).isEqualTo("admitCommand has changed: time");
        JobSpec stored = shell.views().job(script).orElseThrow().spec();
        assertThat(stored.time().limitMillis()).isEqualTo(14_400_000);
        assertThat(NoRequeue.of(stored)).isTrue();
    }

    @Test
    void eachKindTakesAChangeOnce() throws IOException {
        edits("s/work\"/nice work\"/");

        assertThat(job("name: a").json().at("/spec/workload/text").asText()).isEqualTo("nice work");
        for (String file :
                List.of(SERVICE.formatted("work"), "{run: work, name: n, schedule: '@yearly'}")) {
            for (String path : List.of(JOBS + "?dryRun=true", JOBS)) {
                Got got = submit(path, file);
                assertThat(got.json().at("/spec/job/workload/text").asText())
                        .as(got.body())
                        .isEqualTo("nice work");
            }
        }
        long step =
                submit(JOBS, "{name: f, jobs: {a: {run: work}}}").json().at("/jobs/0/id").asLong();
        assertThat(shell.views().job(step).orElseThrow().spec().workload())
                .isEqualTo(new Workload.Script("nice work"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "s/ana/root/ # admit_command_failed # user: expected ana",
                "s/\"workers\":1/\"wrkers\":1/ # admit_command_failed # wrkers",
                "s/\"workers\":1/\"workers\":0/ # admit_command_failed # workers: expected",
                "s/^/debug/ # admit_command_failed # not valid JSON",
                "s/^{/{\"schedule\":\"@daily\",/ # admit_command_failed # found schedule",
                "s/default/nosuch/ # unknown_queue # nosuch",
                "s/\"gpus\":0/\"gpus\":16/ # gang_too_large # 16",
                "s/^{/{\"notify\":{\"webhook\":\"http:\\/\\/127.0.0.1:1\"},/ # invalid_field # notifyHosts"
            })
    void itsResultPassesTheOtherChecks(String script, String code, String cause)
            throws IOException {
        edits(script);

        JsonNode problem = job("name: a").json();

        assertThat(problem.path("code").asText()).as("%s", problem).isEqualTo(code);
        assertThat(problem.path("detail").asText()).contains(cause);
    }

    @Test
    void itGrantsNoReservedLabelAndNoQueue() throws IOException {
        edits("s/\"labels\":{/&\"stoker.io\\/service\":\"web\",\"site\":\"a\"/");
        assertThat(job("name: a").json().at("/metadata/labels").toString())
                .isEqualTo("{\"site\":\"a\"}");

        server.cluster.ask(at -> new Command.PutQueue(at, new QueueSpec("other", false), "root"));
        edits("s/default/other/");
        var caller = new Caller();
        var guarded = new GuardedController(shell, caller);
        var bound = new Identity("ana", AccessRole.SUBMITTER, List.of("default"), "id", 0, 0);
        JobSpec job = JobSpec.named("new").withUser("ana");
        LongFunction<Command> submit = at -> new Command.SubmitJob(at, job, Optional.empty());
        assertThatThrownBy(() -> caller.as(bound, () -> AdmittedCommand.of(guarded, submit)))
                .hasMessage("queue: ana may use default, found other");
    }

    @Test
    void anUpdateTakesTheChangesThatAnUpdateCanMake() throws IOException {
        server.cluster.ask(at -> new Command.PutQueue(at, new QueueSpec("long", false), "root"));
        job("time: {limit: 1h}");
        edits("s/36000/7200/; s/default/long/; s/\"labels\":{/&\"capped\":\"yes\"/");

        JsonNode job = server.post(JOBS + "/1/update", "{\"time\":\"10h\"}").json();

        assertThat(input().at("/before/time/limit").asInt()).isEqualTo(3_600);
        assertThat(job.at("/spec/time/limitSeconds").asInt()).as("%s", job).isEqualTo(7_200);
        assertThat(job.at("/spec/queue").asText()).isEqualTo("long");
        assertThat(job.at("/metadata/labels/capped").asText()).isEqualTo("yes");

        edits("s/\"work\"/\"other\"/");
        assertThat(server.post(JOBS + "/1/priority", "{\"priority\":1}").body())
                .contains("changes that cannot be made here: run;");
    }

    @Test
    void aRetryGetsItsFirstAnswerAndAFailureUsesNoKey() throws IOException {
        Supplier<Got> retry = () -> server.post(JOBS, "{\"run\":\"work\"}", "Idempotency-Key", "k");
        program("echo no database >&2; exit 3");
        assertThat(retry.get().body()).contains("admit_command_failed", "exit code 3: no database");
        program("true");
        assertThat(retry.get().status()).isEqualTo(201);
        program(REFUSE);

        assertThat(retry.get().json().at("/metadata/id").asLong()).isEqualTo(1);
        assertThat(shell.views().job(2)).isEmpty();
    }

    @Test
    void podsAreAcceptedOrRefusedButNotChanged() throws IOException {
        JobSpec pods =
                JobSpec.named("pod")
                        .withWorkload(
                                new Workload.Builtin(JobFeature.PODS_EXECUTOR, new TreeMap<>()))
                        .withPriority(2_000_000_000);
        SiteAdmission site = shell.siteAdmission().orElseThrow();

        edits("");
        assertThat(site.refusesPods(pods).join()).isEmpty();
        assertThat(input().path("kind").asText()).isEqualTo("pods");
        edits("s/default/other/");
        assertThat(site.refusesPods(pods).join().orElseThrow())
                .contains("cannot be made here: queue");
        program(REFUSE);
        assertThat(site.refusesPods(pods).join())
                .contains("admitCommand refuses the job: not today");
    }

    private void queue(String name, String settings) {
        Got got =
                server.send("PUT", "/api/v1/queues/" + name, "{\"admission\":{" + settings + "}}");
        assertThat(got.status()).as(got.body()).isLessThan(300);
    }

    @Test
    void theDefaultsOfAQueueAreCheckedToo() throws IOException {
        queue("long", "\"defaultTimeSeconds\":36000");
        job("name: plain");
        program("if grep -q 36000; then %s; fi".formatted(REFUSE));

        assertRefused(job("queue: long"));
        assertRefused(job("queue: long, name: n, schedule: '@yearly'"));
        assertRefused(submit(JOBS, "{name: f, jobs: {a: {run: w}, b: {run: w, queue: long}}}"));
        assertRefused(server.post(JOBS + "/1/update", "{\"queue\":\"long\"}"));
        assertThat(submit(JOBS, SERVICE.formatted("w, queue: long")).status()).isEqualTo(201);

        edits("s/36000/120/; s/work\"/nice work\"/");
        JsonNode job = job("queue: long").json();
        assertThat(job.at("/spec/time/limitSeconds").asInt()).as("%s", job).isEqualTo(120);
        assertThat(job.at("/spec/workload/text").asText()).isEqualTo("nice work");
    }

    @Test
    void theSizeOfWholeNodesIsCheckedToo() throws IOException {
        program("if grep -q '\"gpus\":8'; then %s; fi".formatted(REFUSE));
        assertRefused(job("wholeNodes: true"));

        edits("s/\"gpus\":8/\"gpus\":4/");
        assertThat(job("wholeNodes: true").body()).contains("cannot be made here: gpus");
    }

    @Test
    void noOtherKeyUndoesAChange() throws IOException {
        queue("lab", "\"priority\":800");
        queue("course", "\"priority\":700");
        edits("s/\"queue\":\"lab\",\"priority\":800/\"queue\":\"course\",\"priority\":100/");
        long id = slurm("sbatch", "-H", "-A", "lab", "--wrap", "work").submitted();
        JobSpec stored = shell.views().job(id).orElseThrow().spec();
        assertThat(stored.queue()).isEqualTo("course");
        assertThat(stored.priority()).isEqualTo(100);

        edits("s/\"env\":{/&\"SITE\":\"on\"/");
        assertThat(job("matrix: {SITE: [off]}").body()).contains("sets the variable SITE");
        assertThat(job("secrets: {SITE: mine}").body()).contains("sets the variable SITE");
        assertThat(job("secrets: {STOKER_SETUP_COMMAND: mine}").body())
                .contains("is a reserved name");
    }

    @Test
    void theContainerOfAScriptIsItsImage() throws IOException {
        edits("s/\"image\":\"any\"/\"image\":\"site\"/");

        long id =
                slurm(
                                "sbatch",
                                "-H",
                                "--container-image=any",
                                "--container-mounts=/a:/b",
                                "--wrap",
                                "work")
                        .submitted();

        assertThat(shell.views().job(id).orElseThrow().spec().environment())
                .containsEntry("STOKER_CONTAINER", "image=site\nmounts=/a:/b")
                .containsKey(ScriptImage.ONLY);
    }

    @Test
    void aChangeOfAnArrayIsCheckedWithWhatItsTasksHave() throws IOException {
        job("array: 0-1, time: {limit: 1h}");
        program(
                "if sed 's/\"before.*//' | grep -q 'priority\":7,.*36000'; then %s; fi"
                        .formatted(REFUSE));
        assertThat(server.post(JOBS + "/1_0/update", "{\"time\":\"10h\"}").status()).isEqualTo(200);

        assertRefused(server.post(JOBS + "/1/priority", "{\"priority\":7}"));
    }

    @Test
    void aJobThatRunsAgainIsCheckedWithoutItsDeadline() throws IOException {
        job("time: {deadline: +1h}");
        server.post(JOBS + "/1/cancel", "");
        program("sed 's/\"before.*//' | grep -q deadline || { %s; }".formatted(REFUSE));

        assertRefused(server.post(JOBS + "/1/requeue", ""));
    }

    /// As from inside a job of ana's.
    private ScriptCommands.Reply.Answer slurm(String command, String... words) {
        var question =
                new ScriptCommands.Question(
                        "ana",
                        command,
                        new TreeMap<>(),
                        List.of(words),
                        Optional.empty(),
                        new TreeMap<>(),
                        "/home/ana",
                        String.join(" ", words),
                        OptionalLong.empty());
        var caller = new Caller();
        var commands = new SlurmCommands(new GuardedController(shell, caller));
        return (ScriptCommands.Reply.Answer)
                caller.as(
                        new Identity("ana", AccessRole.SUBMITTER, List.of(), "", 0, 0),
                        () ->
                                ChangeScope.run(
                                        shell, Optional.empty(), () -> commands.answer(question)));
    }

    @Test
    void anElasticJobMustBeAcceptedAtItsMaximum() throws IOException {
        program("if grep -q '\"workers\":[3-9]'; then %s; fi".formatted(REFUSE));

        assertThat(job("workers: 1, elastic: {min: 1, max: 2}").status()).isEqualTo(201);
        assertThat(job("workers: 1, elastic: {min: 1, max: 4}").body())
                .contains("elastic.max: at 4 workers", "not today");

        edits("s/\"workers\":[3-9]/\"workers\":2/");
        assertThat(job("workers: 1, elastic: {min: 1, max: 4}").body())
                .contains("elastic.max: at 4 workers, admitCommand changes the size");
    }

    private JobSpec stored(Got got) {
        assertThat(got.status()).as(got.body()).isEqualTo(201);
        return shell.views().job(got.json().at("/metadata/id").asLong()).orElseThrow().spec();
    }

    @Test
    void rightSizeGrowsOnlyAsFarAsTheProgramAccepts() throws IOException {
        String keys =
                "cpus: 1, rightSize: true, labels: {%s: '99000 0 0'}".formatted(WorkerSize.CEILING);
        int ofNode = shell.views().nodes().iterator().next().spec().cpuMilli();

        assertThat(WorkerSize.ceiling(stored(job(keys)))).contains(new WorkerSize(ofNode, 0, 0));

        program("if ! grep -q '\"cpus\":1[,}]'; then %s; fi".formatted(REFUSE));
        assertThat(WorkerSize.ceiling(stored(job(keys)))).contains(new WorkerSize(1_000, 0, 0));

        edits("s/\"cpus\":\\([3-9]\\|[0-9][0-9]\\+\\)/\"cpus\":2/");
        assertThat(WorkerSize.ceiling(stored(job(keys)))).contains(new WorkerSize(2_000, 0, 0));

        program("if grep -q '\"cpus\":2[,}]'; then %s; fi".formatted(REFUSE));
        assertThat(server.post(JOBS + "/3/update", "{\"priority\": 1}").body())
                .contains("rightSize: at the size that the job may grow to");
    }
}
