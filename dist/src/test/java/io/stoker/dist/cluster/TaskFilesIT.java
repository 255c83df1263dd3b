package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.api.HttpFaces;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.metrics.Metrics;
import io.stoker.server.port.Controller;
import io.stoker.server.port.TunnelRequest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `cp` of an array, with real workers on two nodes. Task 3 writes no file `n`.
@Timeout(240)
class TaskFilesIT {
    @TempDir private static Path data;
    private static TwoNodes cluster;
    @TempDir private Path folder;

    @BeforeAll
    static void runAnArray() throws IOException {
        cluster = TwoNodes.start(data);
        Files.writeString(
                data.resolve("job.yaml"),
                """
                array: 1-8
                gpus: 1
                run: |
                  cd "$STOKER_OUTPUT_DIR"
                  touch other
                  [ "$STOKER_ARRAY_TASK_ID" = 3 ] || echo "$STOKER_ARRAY_TASK_ID" >n
                """);
        Shell.Ran ran =
                new Shell(data)
                        .set("STOKER_SERVER", cluster.url())
                        .run("submit", "job.yaml", "--wait");
        assertThat(ran.code()).as(ran.err()).isZero();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private Shell.Ran cp(String url, String words) {
        return new Shell(folder).set("STOKER_SERVER", url).run(("cp " + words).split(" "));
    }

    @Test
    void allTasksTakeOneRequestAndOneTunnelToEachNode() throws Exception {
        Controller real = cluster.controller();
        List<Integer> nodes = new CopyOnWriteArrayList<>();
        var counting =
                (Controller)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Controller.class},
                                (_, method, values) -> {
                                    if (method.getName().equals("tunnel")) {
                                        nodes.add(((TunnelRequest) values[0]).nodeId());
                                    }
                                    return method.invoke(real, values);
                                });
        try (Metrics metrics = Metrics.of(real, "0");
                HttpFaces api =
                        HttpFaces.start(
                                HttpConfig.loopback(FreePorts.next(), "0"),
                                counting,
                                Optional.empty(),
                                metrics)) {
            String url = "http://127.0.0.1:" + api.port();

            Shell.Ran ran = cp(url, "1: out");

            assertThat(ran.err()).startsWith("Copied 15 files (14 B) of 8 of 8 tasks");
            assertThat(folder.resolve("out/8/n")).hasContent("8");
            assertThat(nodes).isNotEmpty().doesNotHaveDuplicates();
            try (var page = URI.create(url + "/metrics").toURL().openStream()) {
                assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8).lines())
                        .filteredOn(line ->
                                line.matches(
                                        "stoker_http_request_duration_seconds_count.*(files|tasks)\".*"))
                        .singleElement()
                        .asString()
                        .matches(".*/task-files\".* 1(\\.0)?");
            }
        }
    }

    @Test
    void aTaskThatFailsAtEitherEndLeavesTheOthers() throws IOException {
        Files.createFile(Files.createDirectory(folder.resolve("out")).resolve("5"));

        Shell.Ran ran = cp(cluster.url(), "1:n out");

        assertThat(ran.code()).isEqualTo(ExitCode.FAILURE);
        assertThat(ran.err()).contains("task 1_3: ", "task 1_5: ", "of 6 of 8 tasks");
        assertThat(folder.resolve("out/4/n")).hasContent("4");
        assertThat(folder.resolve("out/6/n")).hasContent("6");
    }

    @Test
    void theFoldersOfOneRankComeFromItsNode() {
        assertThat(cp(cluster.url(), "1: out --rank 0").code()).isZero();
        assertThat(folder.resolve("out/7/n")).hasContent("7");
        assertThat(cp(cluster.url(), "1: out --rank 1").err())
                .contains("task 1_8: rank: expected 0 to 0, found 1");
        assertThat(cp(cluster.url(), "1: out --checkpoint").err())
                .contains("task 1_8: it has reported no checkpoint");
    }
}
