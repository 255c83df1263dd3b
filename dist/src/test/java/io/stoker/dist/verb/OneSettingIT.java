package io.stoker.dist.verb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.api.access.ModelKeyChange;
import io.stoker.api.job.JobUpdate;
import io.stoker.api.policy.PolicyChange;
import io.stoker.api.policy.QueueChange;
import io.stoker.api.pool.PoolChange;
import io.stoker.api.service.ServiceScale;
import io.stoker.client.Query;
import io.stoker.client.RecordJson;
import io.stoker.client.StokerClient;
import io.stoker.control.Input;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.policy.PolicySettings;
import io.stoker.model.pool.PoolSettings;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.setting.SettingRow;
import io.stoker.model.setting.SettingUnit;
import io.stoker.spec.document.SettingText;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A change of one setting leaves all others alone. Each test sets all settings of a resource, then
/// changes each and changes it back.
class OneSettingIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PYTHON =
            """
            import json, sys, stoker
            client = stoker.Client(sys.argv[1])
            for line in sys.stdin:
                client.request(*json.loads(line))
                print("done", flush=True)
            """;

    /// Values that must fit those of other settings, or are names. The others follow from the unit.
    private static final Map<String, String> VALUES =
            Map.ofEntries(
                    Map.entry("quotaGpuMilli", "64 65"),
                    Map.entry("admission.maxTimeSeconds", "900 800"),
                    Map.entry("noInherit", "tier power"),
                    Map.entry("owns", "n1 n2"),
                    Map.entry("order", "sjf las"),
                    Map.entry("place", "spread fgd"),
                    Map.entry("backfill", "easy none"),
                    Map.entry("preemption", "order off"),
                    Map.entry("defragment", "on off"),
                    Map.entry("health", "act off"),
                    Map.entry("recovery", "auto restart"),
                    Map.entry("userShare", "on off"),
                    Map.entry("probation", "on off"),
                    Map.entry("lendUnassigned", "on off"),
                    Map.entry("max", "3 4"));

    enum Through {
        COMMAND_LINE,
        JAVA,
        PYTHON
    }

    /// @param words for the command line
    /// @param fields a pattern for the fields of a reply that may change
    private record Change(String words, Map<String, ?> body, String fields) {}

    private record Setting(Change set, Change other) {}

    private record Resource(
            String verb,
            String method,
            String path,
            Consumer<Json> library,
            Supplier<Json> shown) {}

    @TempDir private Path folder;
    private final HttpClient http = HttpClient.newHttpClient();
    private MemoryController cluster;
    private StokerClient client;
    private Process python;

    @BeforeEach
    void start() throws IOException {
        cluster = new MemoryController(folder);
        client = StokerClient.of(URI.create(cluster.url()), Optional.empty(), http);
    }

    @AfterEach
    void stop() {
        if (python != null) {
            python.destroy();
        }
        http.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void queue(Through through) throws IOException {
        cluster.run("queue create q");
        cluster.run("queue pause q");
        var queue =
                new Resource(
                        "queue set q",
                        "PUT",
                        "queues/q",
                        body ->
                                client.queues()
                                        .put("q", RecordJson.readRequest(body, QueueChange.class)),
                        () -> client.queues().get("q").json().at("spec"));

        check(
                through,
                queue,
                QueueSettings.TABLE.rows().stream()
                        .filter(row -> !row.flag().isEmpty())
                        .map(row -> setting(row, row.option() + " "))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    void pool(Through through) throws IOException {
        cluster.run("pool create p --max 3 --nodes g[1-4] --resume true --suspend true");
        var pool =
                new Resource(
                        "pool update p",
                        "PUT",
                        "pools/p",
                        body ->
                                client.pools()
                                        .update(
                                                "p",
                                                RecordJson.readRequest(body, PoolChange.class)),
                        () -> {
                            Json shown = client.pools().get("p").json();
                            return RecordJson.write(
                                    Map.of(
                                            "",
                                            shown.at("spec"),
                                            "shape",
                                            shown.at("status.shape")));
                        });

        check(
                through,
                pool,
                PoolSettings.TABLE.rows().stream()
                        .map(row -> setting(row, row.option() + " "))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    void policy(Through through) throws IOException {
        var policy =
                new Resource(
                        "policy",
                        "PUT",
                        "policies",
                        body ->
                                client.changePolicy(
                                        RecordJson.write(
                                                        RecordJson.readRequest(
                                                                body, PolicyChange.class))
                                                .fields()),
                        () -> client.policy().json().at("spec"));

        // Weights are a file's text.
        check(
                through,
                policy,
                PolicySettings.TABLE.rows().stream()
                        .filter(row -> !row.key().equals("weights"))
                        .map(row -> setting(row, row.key() + "="))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    void key(Through through) throws IOException {
        startService();
        cluster.run("key create --model chat@chat --user ada --note mine");
        String id = client.keys().list(Query.NONE, 1).values().getFirst().id();
        var key =
                new Resource(
                        "key update " + id,
                        "PATCH",
                        "keys/" + id,
                        body ->
                                client.keys()
                                        .update(
                                                id,
                                                RecordJson.readRequest(body, ModelKeyChange.class)),
                        () ->
                                RecordJson.write(
                                        client.keys().list(Query.NONE, 1).values().getFirst()));
        List<Setting> settings =
                List.of(
                        setting("--rate", "rate", "requestsPerSecond", "60/minute", "120/minute"),
                        setting("--max-open", "maxOpen", "maxOpen", "2", "3"),
                        setting("--tokens", "tokens", "tokens", "5M/day", "6M/day"));

        assertThat(settings).hasSameSizeAs(ModelKeyChange.class.getRecordComponents());
        check(through, key, settings);
    }

    @ParameterizedTest
    @EnumSource
    void job(Through through) throws IOException {
        addNode();
        cluster.run("queue create a");
        cluster.run("queue create b");
        Files.writeString(
                folder.resolve("job.yaml"),
                """
                {run: 'true', held: true, gpus: 1, cpus: 2, memory: 1Gi, workers: 2, retries: 7, labels: {a: b}, env: {C: d},
                 nodeSelector: '!slow', time: {limit: 3h, expected: 10m}, checkpoint: {signal: USR1, grace: 9s}}
                """);
        cluster.run("submit job.yaml");
        var job =
                new Resource(
                        "update 1",
                        "POST",
                        "jobs/1/update",
                        body ->
                                client.jobs()
                                        .update("1", RecordJson.readRequest(body, JobUpdate.class)),
                        () -> client.jobs().get("1").json().at("spec"));
        List<Setting> settings =
                List.of(
                        setting("--time", "time", "time.limit.*", "2h", "1h"),
                        setting("--priority", "priority", "priority", "100", "200"),
                        setting("--queue", "queue", "queue", "a", "b"));

        assertThat(settings).hasSameSizeAs(JobUpdate.class.getRecordComponents());
        check(through, job, settings);
    }

    @ParameterizedTest
    @EnumSource
    void service(Through through) throws IOException {
        startService();
        var service =
                new Resource(
                        "service scale chat",
                        "POST",
                        "services/chat/scale",
                        body ->
                                client.services()
                                        .scale(
                                                "chat",
                                                RecordJson.readRequest(body, ServiceScale.class)),
                        () -> client.services().get("chat").json().at("spec"));

        check(
                through,
                service,
                List.of(
                        setting("--min", "min", "replicas.min", 1, 2),
                        setting("--max", "max", "replicas.max", 5, 6)));
    }

    private void startService() throws IOException {
        addNode();
        Files.writeString(
                folder.resolve("chat.yaml"),
                "{kind: Service, name: chat, gpus: 1, run: serve, replicas: {min: 1, max: 4, target: {concurrency: 7}}}");
        cluster.run("submit chat.yaml");
    }

    private void addNode() {
        NodeSpec node = NodeSpec.simulated("n1", 8, "H100").withRealm(Realm.REAL);
        cluster.controller.tell(new Input.PausePlanning(Long.MAX_VALUE));
        cluster.controller
                .propose(at -> new Command.RegisterNode(at, node, "boot", List.of()))
                .join();
    }

    private void check(Through through, Resource resource, List<Setting> settings)
            throws IOException {
        for (Setting setting : settings) {
            send(through, resource, setting.set());
        }
        Map<String, String> all = fields(resource);
        for (Setting setting : settings) {
            send(through, resource, setting.other());
            Map<String, String> changed = fields(resource);
            List<String> differing = new ArrayList<>(all.keySet());
            differing.addAll(changed.keySet());
            differing.removeIf(
                    name -> all.getOrDefault(name, "").equals(changed.getOrDefault(name, "")));
            assertThat(differing)
                    .as(setting.other().words())
                    .isNotEmpty()
                    .allMatch(name -> name.matches(setting.other().fields()));
            send(through, resource, setting.set());
            assertThat(fields(resource)).as(setting.set().words()).isEqualTo(all);
        }
    }

    private void send(Through through, Resource resource, Change change) throws IOException {
        switch (through) {
            case COMMAND_LINE -> cluster.run(resource.verb() + " " + change.words());
            case JAVA -> resource.library().accept(RecordJson.write(change.body()));
            case PYTHON -> {
                python = python == null ? startPython() : python;
                python.outputWriter(UTF_8)
                        .append(
                                JSON.writeValueAsString(
                                        List.of(
                                                resource.method(),
                                                "/api/v1/" + resource.path(),
                                                change.body())))
                        .append('\n')
                        .flush();
                assertThat(python.inputReader(UTF_8).readLine())
                        .as(change.words())
                        .isEqualTo("done");
            }
        }
    }

    private Process startPython() {
        var builder =
                new ProcessBuilder("python3", "-B", "-c", PYTHON, cluster.url())
                        .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("STOKER_") || name.startsWith("XDG_"));
        builder.environment().put("PYTHONPATH", "../python");
        try {
            return builder.start();
        } catch (IOException missing) {
            return abort("no python3");
        }
    }

    private static Map<String, String> fields(Resource resource) {
        Map<String, String> fields = new TreeMap<>();
        flatten("", resource.shown().get(), fields);
        return fields;
    }

    private static void flatten(String name, Json json, Map<String, String> fields) {
        if (json instanceof Json.Obj) {
            json.fields()
                    .forEach((key, value) ->
                            flatten(name.isEmpty() ? key : name + "." + key, value, fields));
        } else {
            fields.put(name, json.toString());
        }
    }

    private static Setting setting(
            String option, String key, String field, Object set, Object other) {
        return new Setting(
                new Change(option + " " + set, Map.of(key, set), field),
                new Change(option + " " + other, Map.of(key, other), field));
    }

    private static Setting setting(SettingRow row, String prefix) {
        String[] values = VALUES.getOrDefault(row.key(), values(row.unit())).split(" ");
        return new Setting(change(row, prefix, values[0]), change(row, prefix, values[1]));
    }

    private static Change change(SettingRow row, String prefix, String text) {
        Map<String, Object> body = new TreeMap<>();
        body.put(
                SettingRow.nameOf(row.key()),
                row.textInApi()
                        ? text
                        : row.unit().toApi(SettingText.parse(row, text).orElseThrow()));
        String words = prefix + text;
        if (!row.windowKey().isEmpty()) {
            body.put(row.windowKey(), 7_200);
            words += "/2h";
        }
        String group = SettingRow.groupOf(row.key());
        // A pool shows as many of its names as it may use.
        String fields =
                row.key().equals("max") ? "max|nodes" : "(shape.)?" + row.key() + "(Seconds|Mib)?";
        return new Change(words, group.isEmpty() ? body : Map.of(group, body), fields);
    }

    private static String values(SettingUnit unit) {
        return switch (unit) {
            case SWITCH -> "true false";
            case BUDGET_MODE -> "hard soft";
            case IDLE_ACTION -> "cancel requeue";
            case COUNT, JOBS, GPUS, GPU_TIME, DOLLARS, CORES -> "2 3";
            case DURATION, WINDOW -> "390 380";
            case MEMORY -> "3Gi 4Gi";
            case NETWORK -> "40Gbps 50Gbps";
            case PRIORITY -> "100 200";
            case MEMBERS -> "ada,bob cy";
            case HOSTS -> "g[1-4] h[1-4]";
            case SELECTOR -> "!nvme !slow";
            case POLICY, TEXT -> "true false";
        };
    }
}
