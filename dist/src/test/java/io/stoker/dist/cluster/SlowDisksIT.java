package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.client.wire.ServerClient;
import io.stoker.dist.Shell;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three controllers with default settings, whose every sync takes 2 s.
@Tag("system")
class SlowDisksIT {
    @TempDir private Path folder;

    private final List<LiveProcess> controllers = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (LiveProcess controller : controllers) {
            controller.kill();
        }
    }

    @Test
    void theyElectALeaderAndKeepIt() throws Exception {
        String library = folder.resolve("slow-sync.so").toString();
        var gcc =
                new ProcessBuilder(
                        "gcc",
                        "-shared",
                        "-fPIC",
                        "-o",
                        library,
                        "../tests/system/stalls/slow-sync.c");
        assertThat(gcc.inheritIO().start().waitFor()).isZero();
        for (String name : List.of("c1", "c2", "c3")) {
            var flags =
                    new ArrayList<>(
                            List.of("--insecure-loopback", "--name", name, "--data-dir", name));
            controllers.stream().limit(1).forEach(first -> flags.add("--join=" + first.url()));
            controllers.add(
                    LiveProcess.start(
                            List.of("LD_PRELOAD=" + library, "SLOW_SYNC=" + folder.resolve("slow")),
                            "controller",
                            folder,
                            flags.toArray(String[]::new)));
        }
        Files.createFile(folder.resolve("slow"));
        controllers.getFirst().kill();

        String url = controllers.getLast().url();
        var client = new ServerClient(URI.create(url), Optional.empty());
        List<String> roles = new ArrayList<>();
        for (int job = 0; job < 4; job++) {
            Shell.Ran ran = new Shell(folder).run("submit", "--server", url, "--", "true");
            assertThat(ran.code()).as(ran.err()).isZero();
            roles.add(
                    TlsLab.await()
                            .ignoreExceptions()
                            .until(
                                    () -> client.get("/readyz").at("role").text(),
                                    role -> !role.isEmpty()));
        }

        assertThat(roles).containsOnly(roles.getFirst());
        String metrics =
                client.get(
                        "/metrics",
                        body -> new String(body.readAllBytes(), StandardCharsets.UTF_8));
        assertThat(metrics).containsPattern("\nstoker_journal_sync_seconds [1-9]");
    }
}
