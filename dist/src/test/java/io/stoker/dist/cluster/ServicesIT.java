package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.api.service.ServiceEndpoint;
import io.stoker.client.Services;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.EventStream;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A service of real processes, as a user of the command line and of the Java client sees it.
@Timeout(180)
class ServicesIT {
    private static final String FILE =
            """
            kind: Service
            name: web
            gpus: 0
            workdir: %s
            run: [/usr/bin/python3, -m, http.server, $PORT, --bind, $STOKER_HOST]
            readiness: {http: /ready, period: 200ms, failures: 1}
            liveness: {http: /alive, period: 200ms, failures: 2}
            rollout: {minReady: 0s}
            """;

    @Test
    void probesDecideWhoIsFoundAlsoAfterARestartOfAgentAndController(@TempDir Path folder)
            throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/python3")), "skipped: no python3");
        Path files = Files.createDirectory(folder.resolve("files"));
        Files.writeString(folder.resolve("web.yaml"), FILE.formatted(files));
        try (LiveProcess up = LiveProcess.start("up", folder, "--insecure-loopback");
                HttpClient http = HttpClient.newHttpClient()) {
            StokerClient client = StokerClient.of(URI.create(up.url()), Optional.empty(), http);
            Services services = client.services();
            try {
                assertThat(up.shell().run("submit", "web.yaml").out())
                        .contains("Created service web");
                assertThat(up.shell().run("submit", "web.yaml").out())
                        .contains("Nothing changed in service web (revision 1)");
                TestWaits.await()
                        .until(
                                () -> up.shell().run("service", "web").out(),
                                shown -> shown.contains("GET /ready answered 404"));
                assertThat(services.discover("web").values()).isEmpty();

                Files.createFile(files.resolve("alive"));
                Files.createFile(files.resolve("ready"));
                assertThat(up.shell().run("service", "wait", "web").code()).isZero();
                assertLogsByName(up.shell());
                ServiceEndpoint first = services.discover("web").values().getFirst();
                assertThat(first.job())
                        .as("liveness does not count before it is ready")
                        .isEqualTo(1);
                try (EventStream stream = client.stream("endpoints")) {
                    stream.next();
                    assertThat(stream.next().orElseThrow().toString()).contains(first.address());
                }

                up.killAndRestart();
                assertThat(services.discover("web").values()).containsExactly(first);
                Files.delete(files.resolve("ready"));
                TestWaits.await()
                        .untilAsserted(
                                () -> assertThat(services.discover("web").values()).isEmpty());

                Files.delete(files.resolve("alive"));
                TestWaits.await()
                        .until(
                                () -> client.jobs().get("1").value().status().state(),
                                "FAILED"::equals);
                assertThat(up.shell().run("job", "1").out())
                        .contains("liveness probe: GET /alive answered 404");
                assertNewestJobWinsOverService(up.shell());
                assertFollowsUntilDeleted(up.shell());
            } finally {
                up.shell().run("service", "delete", "web");
                up.stop();
                // Workers outlive their agent on purpose.
                ProcessHandle.allProcesses()
                        .filter(one -> runsIn(one, files))
                        .forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private static boolean runsIn(ProcessHandle process, Path folder) {
        try {
            return Files.isSameFile(Path.of("/proc/" + process.pid() + "/cwd"), folder);
        } catch (IOException gone) {
            return false;
        }
    }

    private static void assertLogsByName(Shell shell) {
        assertThat(shell.run("logs", "web").out()).startsWith("[1] ").contains("GET /ready");
        assertThat(shell.run("service", "logs", "web", "-o", "json").out())
                .startsWith("{\"job\":\"1\"");
        assertThat(shell.run("service", "logs", "wbe").err()).contains("wbe");
    }

    private static void assertNewestJobWinsOverService(Shell shell) {
        shell.run("run", "--name", "web", "--", "echo", "first");
        shell.run("run", "--name", "web", "--", "echo", "second");
        assertThat(shell.run("logs", "web", "-f").out()).isEqualTo("second\n");
        assertThat(shell.run("job", "web").out())
                .contains("second")
                .doesNotContain("stoker/relative-workdir");
    }

    private static void assertFollowsUntilDeleted(Shell shell) {
        Shell.Running logs = shell.start("service", "logs", "web", "-f");
        TestWaits.await()
                .until(() ->
                        logs.out().toString(StandardCharsets.UTF_8).matches("(?s).*\\[[2-9]] .*"));
        shell.run("service", "delete", "web");
        TestWaits.await().until(logs.end()::isDone);
        assertThat(logs.end().join().code()).isZero();
    }
}
