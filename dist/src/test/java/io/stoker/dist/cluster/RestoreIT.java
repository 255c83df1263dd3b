package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.dist.assembly.ClusterPlan;
import io.stoker.dist.assembly.ClusterProcess;
import io.stoker.dist.assembly.DataDirectory;
import io.stoker.protocol.net.FreePorts;
import io.stoker.scheduler.network.Weights;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Backs up a cluster with TLS and tokens, deletes the controller's directory, and restores it
/// while the node keeps running.
@Timeout(480)
@Tag("system")
class RestoreIT {

    /// What must print the same before and after.
    private static final List<String> LISTS =
            List.of(
                    "queue list",
                    "prices",
                    "policy",
                    "reservation list",
                    "schedule list",
                    "pools",
                    "services",
                    "power list",
                    "secret list",
                    "jobs --all -o name");

    private static final String QUARANTINED = "\"quarantined\": true";

    @TempDir private Path folder;
    private Settings common;
    private String url;
    private String agents;
    private String revokedToken;

    @Test
    void aRestoredClusterHasEverything() throws Exception {
        common =
                SettingsLoader.builtIn(TwoNodes.session(folder))
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.JOB_USER, "shared", "test")
                        .with(Setting.GPUS, "2", "test");
        ClusterProcess first = controller();
        try (var _ = agent("n1")) {
            Shell ada;
            List<String> before;
            try (first) {
                ada = useEverything();
                before = lists();
                assertThat(run(admin(), "backup plain")).contains("authority  not included");
                assertThat(run(admin(), "backup whole --authority"))
                        .contains("uploads    2 (")
                        .doesNotContain("not included", "MISSING");
            }
            assertThat(run(admin(), "backup stopped --authority --data-dir c1"))
                    .doesNotContain("not included", "MISSING");
            assertThat(Files.readString(folder.resolve("plain"), StandardCharsets.ISO_8859_1))
                    .doesNotContain("PRIVATE KEY");
            DataDirectory.deleteAll(folder.resolve("c1"));

            assertThat(run(admin(), "restore whole --data-dir c1"))
                    .doesNotContain("not included", "MISSING");
            run(admin(), "token resume --all");

            try (var _ = controller()) {
                assertThat(lists()).containsExactlyElementsOf(before);
                assertJobsGoOn(ada);
                assertThat(run(ada, "logs 1")).contains("first");
                assertThat(run(admin(), "certs list"))
                        .contains("n1")
                        .containsPattern("n2 +revoked");
                assertThat(admin().set("STOKER_TOKEN", revokedToken).run("jobs").code())
                        .isNotZero();
                assertThat(run(admin(), "nodes -o json")).contains("fan");
                assertThat(run(admin(), "queue show research -o json"))
                        .contains("\"budgetDollars\": 500");
                assertThat(run(admin(), "fault list -o json")).contains(QUARANTINED);
                assertThat(run(admin(), "usage --by user")).contains("ada");
                assertThat(Files.readString(folder.resolve("c1/audit/audit.log")))
                        .contains("/api/v1/prices", "/release");
                run(admin(), "audit verify c1");
            }
        }
    }

    private ClusterProcess controller() {
        Path data = folder.resolve("c1");
        ClusterProcess cluster =
                ClusterProcess.start(
                        new ClusterPlan(
                                common.with(Setting.TLS, "on", "test")
                                        .with(Setting.DATA_DIR, data.toString(), "test"),
                                data,
                                false,
                                Optional.of(new ClusterPlan.DemoPlan(2, 2, 0, 1, false))));
        url = cluster.url();
        agents = "127.0.0.1:" + cluster.agentsPort();
        return cluster;
    }

    /// {@return an ordinary user, whose job 1 has ended, 2 runs, and 3 is held}
    private Shell useEverything() throws Exception {
        double[] weights = new double[Weights.NETWORK.size()];
        Arrays.fill(weights, 0.25);
        Files.writeString(folder.resolve("ours.weights"), Weights.of(weights).text());
        for (String line :
                List.of(
                        "queue create research --quota 1",
                        "price set virtual 2.5",
                        "queue set research --budget-dollars 500/24h",
                        "policy order=learned preemption=order weights=ours.weights",
                        "power set cluster 9000",
                        "pool create cloud --max 2 --gpus 4 --gpu-type A100 --resume true --suspend true")) {
            run(admin(), line);
        }
        Shell ada =
                admin().set(
                                "STOKER_TOKEN",
                                JsonReader.read(run(admin(), "token create ada -o json"))
                                        .at("secret")
                                        .text());
        submit(ada, "gpus: 1, run: echo first");
        assertThat(run(ada, "logs 1 -f")).contains("first");
        submit(
                ada,
                "run: 'echo $$ >>%1$s/starts; for i in $(seq 2400); do test -e %1$s/go && break; sleep 0.1; done; echo survived'"
                        .formatted(folder));
        TestWaits.await()
                .atMost(Duration.ofMinutes(4))
                .untilAsserted(() -> assertThat(folder.resolve("starts")).exists());
        Path name =
                Files.writeString(
                        Files.createDirectory(folder.resolve("code")).resolve("name"), "held code");
        submit(
                ada,
                "held: true, time: {limit: 1h}, upload: code, env: {KEY: private}, run: 'cat name; echo $KEY'");
        Files.writeString(name, "service code");
        submit(ada, "kind: Service, name: chat, replicas: 0, upload: code, run: serve");
        submit(ada, "name: leap, schedule: '0 0 29 2 *', upload: code, run: report");
        run(
                admin(),
                "reservation create demo --nodes n1 --start 2036-01-01T00:00:00Z --duration 1h");
        submit(
                ada,
                "name: flow, jobs: {prep: {held: true, time: {limit: 1h}, array: 0-1, run: 'true'}, last: {needs: [prep], time: {limit: 1h}, run: echo after}}");
        run(admin().typing("value"), "secret set hf");
        useNodesAndCredentials();
        return ada;
    }

    private void useNodesAndCredentials() throws Exception {
        try (var _ = agent("n2")) {
            await("nodes", "n2");
            run(admin(), "drain n2 --reason fan");
            run(admin(), "certs delete n2");
        }
        await("nodes", "sim-1");
        run(admin(), "fault inject gpu:sim-1/1 --class xid79 --for 1h");
        await("fault list -o json", QUARANTINED);
        Json token = JsonReader.read(run(admin(), "token create eve -o json"));
        revokedToken = token.at("secret").text();
        run(admin(), "token delete token/" + token.at("id").text());
    }

    private AgentProcess agent(String name) {
        String join = run(admin(), "certs join --address " + agents).split("\\s+")[3];
        return AgentProcess.start(
                common.with(Setting.DATA_DIR, folder + "/" + name, "test")
                        .with(Setting.NODE_NAME, name, "test"),
                Optional.of(join));
    }

    private void await(String line, String text) {
        TestWaits.await()
                .atMost(Duration.ofMinutes(4))
                .until(() -> run(admin(), line), out -> out.contains(text));
    }

    private void assertJobsGoOn(Shell ada) throws IOException {
        run(ada, "release 3");
        assertThat(run(ada, "logs 3 -f")).contains("held codeprivate");
        Files.createFile(folder.resolve("go"));
        assertThat(run(ada, "logs 2 -f")).contains("survived");
        assertThat(Files.readAllLines(folder.resolve("starts"))).hasSize(1);
        run(ada, "release 4");
        assertThat(run(ada, "logs 7 -f")).contains("after");
    }

    /// Ages differ between two calls.
    private List<String> lists() {
        return LISTS.stream()
                .map(line -> run(admin(), line).replaceAll("\\b(\\d+m)?\\d+m?s\\b| +", ""))
                .toList();
    }

    private void submit(Shell user, String keys) throws IOException {
        Files.writeString(folder.resolve("job.yaml"), "{" + keys + "}");
        run(user, "submit job.yaml");
    }

    private Shell admin() {
        return new Shell(folder).set("STOKER_SERVER", url).set("STOKER_DATA_DIR", folder + "/c1");
    }

    private static String run(Shell shell, String line) {
        Shell.Ran ran = shell.run(line.split(" "));
        assertThat(ran.code()).as("%s: %s", line, ran.err()).isZero();
        return ran.out();
    }
}
