package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.model.access.AccessRole;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.setting.SettingTable;
import io.stoker.server.http.TestServer.Got;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LabApiTest {

    private static final String LAB = "/api/v1/lab";
    private static final String TEAMS =
            """
            kind: Lab
            policy: {order: fair}
            queues:
              vision: {members: [ada, bob], quota: 4, maxTime: 3d, owns: n1}
              vision/interns:
              nlp: {quota: 2}
            prices:
              energy: {value: 0.3}
            pools:
              cloud: {max: 4, gpus: 8, resume: up --key s3cret, suspend: down}
            reservations:
              demo: {nodes: cloud-1, queues: nlp, start: 2099-01-01T08:00:00Z, duration: 2h}
            """;

    private static Got apply(TestServer server, String query, String file) {
        return server.send("POST", LAB + query, file, "Content-Type", "application/yaml");
    }

    private static JsonNode applied(TestServer server, String query, String file) {
        Got reply = apply(server, query, file);
        assertThat(reply.status()).as("%s%n%s", reply.body(), file).isEqualTo(200);
        return reply.json();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void anExportChangesNothingAndRebuildsTheCluster(int seed) {
        var random = new Random(seed);
        try (var first = new TestServer();
                var empty = new TestServer();
                var other = new TestServer()) {
            applied(first, "", randomFile(random));
            applied(other, "", randomFile(random));
            String export = first.get(LAB).body();

            assertThat(applied(first, "?prune=true", export).get("changes")).isEmpty();
            applied(empty, "", export);
            assertThat(empty.get(LAB).body()).isEqualTo(export);
            applied(other, "?prune=true", export);
            assertThat(other.get(LAB).body()).isEqualTo(export);
            for (String kind : List.of("queues", "pools", "reservations")) {
                for (JsonNode shown : first.get("/api/v1/" + kind).json().get("items")) {
                    assertThat(applied(first, "?prune=true", shown.toString()).get("changes"))
                            .as("%s", shown)
                            .isEmpty();
                }
            }
        }
    }

    private static String randomFile(Random random) {
        var file =
                new StringBuilder(
                        "kind: Lab\npolicy: {ageingPerHour: %d, reserveAfter: %ds}\nqueues:\n"
                                .formatted(random.nextInt(999), random.nextInt(9_999)));
        for (String name : List.of("default", "a", "a/b", "q" + random.nextInt(3))) {
            file.append("  %s: {%s}\n".formatted(name, some(random, QueueSettings.TABLE)));
        }
        int n = 2 + random.nextInt(20);
        return file
                + """
                pools:
                  cloud: {max: 30, resume: up, suspend: down, idle: %1$d.5s, %2$s}
                prices:
                  "*": [{value: %1$d.25}, {from: +%3$dd, value: none}]
                  energy: {hourly: %4$s, utcOffset: "+0%5$d:30"}
                  carbon: {series: [1, %1$d], step: 15m, from: "2020-01-01T00:%3$d:00Z"}
                reservations:
                  r%5$d: {nodes: [cloud-%1$d], users: [u%1$d], note: for a paper}
                  weekly: {kind: maintenance, nodes: cloud-1, cron: 0 %5$d * * 1, zone: Europe/Berlin, duration: %1$dm}
                """
                        .formatted(
                                n,
                                random.nextBoolean() ? "gpus: 8, memory: 1Ti, cpus: 0.5" : "min: 0",
                                50 + random.nextInt(9),
                                random.ints(24, 0, 9).boxed().toList(),
                                random.nextInt(3));
    }

    /// Draws from the table, so that a new setting takes part.
    private static String some(Random random, SettingTable<?> table) {
        var keys = new ArrayList<String>();
        for (SettingRow row : table.rows()) {
            int few = 10 + random.nextInt(50);
            String value =
                    switch (row.unit()) {
                        case SWITCH -> "true";
                        case COUNT, JOBS, PRIORITY -> "" + few;
                        case GPUS, CORES, GPU_TIME, DOLLARS -> few + ".125";
                        case DURATION -> row.key().contains("default") ? few + "s" : few + "m";
                        case MEMORY -> few + "Gi";
                        case NETWORK -> few + "Gbps";
                        case MEMBERS -> "[any, u%d]".formatted(few);
                        case SELECTOR -> "zone=a";
                        case IDLE_ACTION -> "cancel";
                        case BUDGET_MODE, WINDOW, HOSTS, POLICY, TEXT -> "";
                    };
            if (!value.isEmpty() && !row.key().equals("lendGpuMilli") && random.nextInt(3) == 0) {
                keys.add(row.experimentKey() + ": " + value);
                if (!row.windowKey().isEmpty()) {
                    keys.add(
                            table.row(row.windowKey()).experimentKey()
                                    + (few % 2 == 0 ? ": month" : ": 7d"));
                }
                if (row.key().equals("budgetDollars") && random.nextBoolean()) {
                    keys.add("budgetMode: soft");
                }
            }
        }
        return String.join(", ", keys);
    }

    @Test
    void aRefusedPartLeavesEverythingAsItWas() {
        try (var server = new TestServer()) {
            String before = server.get(LAB).body();
            for (String query : List.of("?dryRun=true", "")) {
                Got refused =
                        apply(server, query, TEAMS.replace("nodes: cloud-1", "nodes: nowhere"));

                assertThat(refused.status()).isEqualTo(422);
                assertThat(refused.body()).contains("reservation demo", "nowhere");
            }
            assertThat(apply(server, "", TEAMS.replace("quota: 2", "qouta: 2")).body())
                    .contains("did you mean quota");
            assertThat(apply(server, "", "{kind: Lab, queues: {a/b: {quota: x}}}").body())
                    .contains("queues.a/b.quota");
            assertThat(apply(server, "", TEAMS.replace("[ada, bob]", "[]")).body())
                    .contains("found an empty list");
            assertThat(applied(server, "?dryRun=true", TEAMS).get("changes")).hasSize(7);
            assertThat(server.get(LAB).body()).isEqualTo(before);
        }
    }

    @Test
    void onlyPruningRemovesAndLossesAreNamed() {
        try (var server = new TestServer()) {
            applied(server, "", TEAMS);
            String less =
                    "{kind: Lab, queues: {vision: {members: [ada]}, vision/interns: {}, new: {owns: n1}}}";

            assertThat(apply(server, "", less).body())
                    .contains("queue new", "which queue vision owns");
            JsonNode kept = applied(server, "", less.replace("owns: n1", ""));
            assertThat(kept.get("losses"))
                    .map(JsonNode::asText)
                    .containsExactly(
                            "queue vision no longer names bob",
                            "queue vision/interns no longer names bob");
            assertThat(kept.get("notes").toString())
                    .contains(
                            "queue vision keeps quota, maxTime, owns",
                            "queue nlp is not in the file");

            assertThat(applied(server, "?prune=true", less).get("losses").toString())
                    .contains("queue nlp is deleted");
            JsonNode after = server.get(LAB).json();
            assertThat(after.get("queues").toString())
                    .isEqualTo(
                            """
                            {"default":{},"new":{"owns":"n1"},"vision":{"members":["ada"]},"vision/interns":{}}\
                            """);
            assertThat(after.get("pools")).hasSize(1);
        }
    }

    @Test
    void eachPartHasItsAccessRuleAndItsLineInTheAuditLog(@TempDir Path audit) {
        try (var api = new RecordedCluster(audit)) {
            String operator = api.door.let("otto", AccessRole.OPERATOR);
            String file =
                    """
                    {"kind":"Lab","queues":{"nlp":{}},"pools":{"p":{"max":0,"resume":"s3cret","suspend":"x"}}}\
                    """;

            assertThat(api.door.send(operator, "POST", LAB, file).status()).isEqualTo(403);
            assertThat(api.door.get(operator, LAB).body()).doesNotContain("nlp");
            assertThat(api.door.send(api.admin, "POST", LAB, file).status()).isEqualTo(200);

            String export = api.door.get(operator, LAB).body();
            assertThat(export).contains("nlp").doesNotContain("s3cret");
            assertThat(
                            api.door
                                    .send(operator, "POST", LAB + "?prune=true", export)
                                    .json()
                                    .get("changes"))
                    .isEmpty();
            assertThat(api.door.send(operator, "POST", LAB + "?dryRun=true", file).status())
                    .isEqualTo(403);
            assertThat(api.door.get(api.admin, "/api/v1/audit").body())
                    .contains("/api/v1/lab create queue nlp", "/api/v1/lab create pool p");
        }
    }
}
