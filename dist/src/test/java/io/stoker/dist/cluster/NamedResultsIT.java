package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.dist.TestWaits;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Named results, on nodes that share no disk.
class NamedResultsIT {
    @TempDir Path folder;

    private static String on(String node) {
        return "nodeSelector: hostname=" + node;
    }

    private static void awaitCopies(SeparateNodes cluster, String name, String... places) {
        TestWaits.await()
                .untilAsserted(() ->
                        assertThat(
                                        JsonReader.read(cluster.run("result", name, "-o", "json"))
                                                .at("versions")
                                                .items()
                                                .getFirst()
                                                .at("copies")
                                                .items())
                                .extracting(Json::text)
                                .containsExactlyInAnyOrder(places));
    }

    private List<Path> weights(String node) throws IOException {
        try (Stream<Path> versions = Files.list(folder.resolve(node).resolve("agent/named"))) {
            return versions.map(one -> one.resolve("outputs/weights")).toList();
        }
    }

    @Test
    void aColleagueServesAModelWhoseNodeIsGone() throws IOException {
        try (var cluster = new SeparateNodes(folder, settings -> settings, "n1")) {
            String train =
                    cluster.submit(
                            "name: train; user: ada", "echo good > $STOKER_OUTPUT_DIR/weights");
            cluster.end(train);
            assertThat(cluster.run("result", "save", train, "model"))
                    .contains("Saved ada/model:1 (1 file, 5 B).");

            cluster.run("decommission", "--no-wait", "n1");
            TestWaits.await()
                    .untilAsserted(() ->
                            assertThat(cluster.shell().run("result", "ada/model").err())
                                    .contains("no other node is up"));
            cluster.start("n2");
            awaitCopies(cluster, "ada/model", "n2");
            assertThat(cluster.run("nodes", "-o", "name")).doesNotContain("n1");

            Path service =
                    Files.writeString(
                            folder.resolve("service.yaml"),
                            """
                            kind: Service
                            name: chat
                            user: bob
                            drain: 0s
                            inputs: {model: ada/model}
                            run: |
                              cd $STOKER_INPUT_MODEL; echo "serves $(cat weights)"
                              exec python3 -m http.server --bind 127.0.0.1 $PORT
                            """);
            assertThat(cluster.shell().run("submit", service.toString()).err())
                    .contains("no result ada/model that bob may read");
            assertThat(cluster.run("result", "share", "ada/model", "--with", "bob"))
                    .contains("shared with bob");
            cluster.run("submit", service.toString());
            cluster.awaitText("serves good", "logs", Long.toString(Long.parseLong(train) + 1));
            assertThat(cluster.run("service", "show", "chat", "-o", "json"))
                    .contains("ada/model:1");
            assertThat(cluster.shell().run("result", "delete", "ada/model").err())
                    .contains("service chat reads ada/model");
            assertThat(cluster.run("results")).contains("model", "ada", "ready", "bob");
        }
    }

    @Test
    void savingAResultResumesItsSuspendedNode() {
        try (var cluster = new SeparateNodes(folder, settings -> settings, "n1")) {
            String job = cluster.submit("retries: 0", "echo good > $STOKER_OUTPUT_DIR/weights");
            cluster.awaitText("sealed", "job", job);
            cluster.pool("n1", true);
            cluster.suspend("n1");

            assertThat(cluster.shell().run("result", "save", job, "model").err())
                    .contains("the cluster keeps trying");
            cluster.resume("n1");

            awaitCopies(cluster, "model", "n1");
        }
    }

    @Test
    void copyingAVersionResumesItsSuspendedNode() {
        try (var cluster = new SeparateNodes(folder, settings -> settings, "n1")) {
            cluster.end(cluster.submit("result: model", "echo good > $STOKER_OUTPUT_DIR/weights"));
            awaitCopies(cluster, "model", "n1");
            cluster.pool("n1", true);
            cluster.suspend("n1");

            assertThat(cluster.shell().run("cp", "result:model", "got").err())
                    .contains("node n1 is suspended with a copy of it; pool n1 is resuming it");
            cluster.resume("n1");
            cluster.run("cp", "result:model", "got");

            assertThat(folder.resolve("got/weights")).hasContent("good");
        }
    }

    @Test
    void aDamagedCopyIsReplacedAndADeletedVersionLeavesNoFile() throws IOException {
        try (var cluster = new SeparateNodes(folder, settings -> settings, "n1", "n2")) {
            cluster.end(
                    cluster.submit(
                            "result: model; workers: 2; gpus: 2",
                            "cd $STOKER_OUTPUT_DIR; echo good > weights; echo > r$STOKER_RANK"));
            cluster.run("cp", "result:model", "got");
            assertThat(folder.resolve("got").toFile().list())
                    .containsExactlyInAnyOrder("weights", "r0", "r1");
            awaitCopies(cluster, "model", "n1", "n2");

            Files.writeString(weights("n2").getFirst(), "evil\n");
            String reader =
                    cluster.submit(
                            "inputs: {base: model}; result: model; " + on("n2"),
                            "cp $STOKER_INPUT_BASE/weights $STOKER_OUTPUT_DIR/tuned");
            assertThat(cluster.end(reader)).isEqualTo("COMPLETED");
            cluster.run("cp", "result:model:2", "second");
            assertThat(folder.resolve("second/tuned")).hasContent("good");
            awaitCopies(cluster, "model:1", "n1", "n2");
            awaitCopies(cluster, "model:2", "n1", "n2");
            assertThat(cluster.run("result", "model"))
                    .containsPattern("job %s .*read .*/model:1".formatted(reader));

            cluster.run("result", "delete", "model");
            TestWaits.await().until(() -> weights("n1").isEmpty() && weights("n2").isEmpty());
            cluster.end(cluster.submit("result: model", "true"));
            assertThat(cluster.shell().run("cp", "result:model", "none").err())
                    .contains("model:3 has no files");
        }
    }

    @Test
    void aCheckpointGetsIntoTheStoreAndANodeFetchesItOnceForAllUsers() throws IOException {
        Path store = Files.createDirectory(folder.resolve("store"));
        try (var cluster =
                new SeparateNodes(
                        folder,
                        all -> all.with(Setting.RESULT_STORE, store.toString(), "test"),
                        "n1")) {
            String job =
                    cluster.submit(
                            "user: ada",
                            """
                            d=$STOKER_CHECKPOINT_DIR/step-7; mkdir $d; echo good > $d/weights
                            stoker-notify checkpoint --step 7 --path $d; sleep 600\
                            """);
            cluster.awaitText("step 7", "job", job);
            assertThat(cluster.shell().run("result", "save", job, "model").err())
                    .contains("once it has ended");
            cluster.run("result", "save", job, "model", "--checkpoint");
            awaitCopies(cluster, "ada/model", "n1", "resultStore");
            cluster.run("result", "share", "ada/model", "--with", "queue:default");
            cluster.run("cancel", job);
            cluster.end(job);
            cluster.lose("n1");
            cluster.start("n2");

            String reads = "grep -x good $STOKER_INPUT_MODEL/weights";
            assertThat(cluster.end(cluster.submit("user: bob; inputs: {model: ada/model}", reads)))
                    .isEqualTo("COMPLETED");
            try (Stream<Path> objects = Files.walk(store)) {
                for (Path object : objects.filter(one -> one.endsWith("0")).toList()) {
                    Files.delete(object);
                }
            }
            assertThat(cluster.end(cluster.submit("user: cy; inputs: {model: ada/model}", reads)))
                    .isEqualTo("COMPLETED");
        }
    }
}
