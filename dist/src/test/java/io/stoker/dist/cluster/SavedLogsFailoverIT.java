package io.stoker.dist.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.model.edge.Frames;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The logs of a removed node among several controllers.
@Timeout(480)
@Tag("system")
class SavedLogsFailoverIT {
    @TempDir private Path folder;
    private final List<LiveProcess> controllers = new ArrayList<>();

    @AfterEach
    void stop() {
        controllers.forEach(LiveProcess::close);
    }

    @Test
    void theNextLeaderHasTheLogAndShowsItOnlyToThoseWhoMayReadIt() throws Exception {
        for (int i = 0; i < 3; i++) {
            List<String> words =
                    new ArrayList<>(List.of("--name", "c" + i, "--data-dir", folder + "/c" + i));
            words.addAll(i == 0 ? List.of() : List.of("--join", controllers.getFirst().url()));
            controllers.add(LiveProcess.start("controller", folder, words.toArray(String[]::new)));
        }
        String admin = Files.readString(folder.resolve("c0/token")).strip();
        Shell first = controllers.getFirst().shell().set("STOKER_TOKEN", admin);
        String otherUser = first.run("token", "create", "eve", "--role", "submitter").out().strip();
        controllers.getLast().kill();
        String job = runAndRemoveItsNode(first);

        // One follower was there when the log was saved, and the other was not.
        controllers.getLast().restart();
        for (String follower : List.of("c1", "c2")) {
            Path saved = folder.resolve(follower).resolve("saved-logs");
            TestWaits.await()
                    .atMost(Duration.ofMinutes(2))
                    .untilAsserted(
                            () -> assertThat(saved).isDirectoryContaining("regex:.*/\\d[-\\d]+"));
        }
        controllers.getFirst().kill();

        LiveProcess next = controllers.getLast();
        Shell second = next.shell().set("STOKER_TOKEN", admin);
        TestWaits.await().until(() -> second.run("queue", "create", "later").code() == 0);
        assertThat(second.run("logs", job).out()).endsWith("\n99999\n100000\n").startsWith("1\n");
        Shell.Ran refused = next.shell().set("STOKER_TOKEN", otherUser).run("logs", job);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.code()).isNotZero();
        assertThat(offerLogs(next, otherUser)).contains(" 403");
    }

    @Test
    void manyLogsReachANewControllerOverTls() {
        try (var lab = new TlsLab(folder)) {
            lab.controller("c1");
            lab.agent("n1", lab.token("c1"));
            lab.run(
                    "c1", "submit", "--array", "1-200", "--gpus", "0", "--cpus", "0.2", "--", "seq",
                    "9");
            lab.run("c1", "wait", "1");
            lab.run("c1", "decommission", "n1");
            lab.controller("c2", lab.token("c1", "--controller"));

            File[] saved = lab.data("c1").resolve("saved-logs").toFile().listFiles();
            assertThat(saved).hasSize(200);
            Path copies = lab.data("c2").resolve("saved-logs");
            TlsLab.await()
                    .untilAsserted(() ->
                            assertThat(saved)
                                    .allSatisfy(one ->
                                            assertThat(copies.resolve(one.getName()))
                                                    .hasSameBinaryContentAs(one.toPath())));
        }
    }

    private String runAndRemoveItsNode(Shell shell) {
        LiveProcess leader = controllers.getFirst();
        try (var _ =
                AgentProcess.start(
                        SettingsLoader.builtIn(TwoNodes.session(folder))
                                .with(Setting.AGENTS, leader.agentsAddress(), "test")
                                .with(Setting.SERVER, leader.url(), "test")
                                .with(Setting.DATA_DIR, folder + "/n1", "test")
                                .with(Setting.NODE_NAME, "n1", "test"),
                        Optional.empty())) {
            String job = shell.run("submit", "--parsable", "--", "seq", "100000").out().strip();
            assertThat(shell.run("wait", job).code()).isZero();
            Shell.Ran removed = shell.run("decommission", "n1");
            assertThat(removed.code()).as(removed.err()).isZero();
            return job;
        }
    }

    /// {@return the status line}
    private static String offerLogs(LiveProcess controller, String token) throws IOException {
        URI url = URI.create(controller.url());
        String request =
                """
                GET /api/v1/saved-logs HTTP/1.1\r
                Host: %s\r
                Connection: Upgrade\r
                Upgrade: %s\r
                Authorization: Bearer %s\r
                \r
                """
                        .formatted(url.getAuthority(), Frames.PROTOCOL, token);
        try (var socket = new Socket(url.getHost(), url.getPort())) {
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                    .readLine();
        }
    }
}
