package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.dist.Shell;
import io.stoker.dist.TestWaits;
import io.stoker.dist.assembly.AgentProcess;
import io.stoker.model.edge.FileTree;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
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

/// An upload among three controllers as processes, when one is lost and one has missed it.
@Timeout(480)
@Tag("system")
class UploadFailoverIT {
    @TempDir private Path folder;
    private final List<LiveProcess> controllers = new ArrayList<>();

    @AfterEach
    void stop() {
        controllers.forEach(LiveProcess::close);
    }

    private Shell shell(LiveProcess asked) throws IOException {
        return asked.shell()
                .set("STOKER_TOKEN", Files.readString(folder.resolve("c0/token")).strip());
    }

    private List<Path> uploads(int controller) throws IOException {
        return FileTree.files(folder.resolve("c" + controller)).stream()
                .filter(file -> file.toString().endsWith(".upload"))
                .toList();
    }

    @Test
    void aJobStartsWithItsFilesAndAnUploadNeedsAMajority() throws Exception {
        for (int i = 0; i < 3; i++) {
            List<String> words =
                    new ArrayList<>(List.of("--name", "c" + i, "--data-dir", folder + "/c" + i));
            words.addAll(i == 0 ? List.of() : List.of("--join", controllers.getFirst().url()));
            controllers.add(LiveProcess.start("controller", folder, words.toArray(String[]::new)));
        }
        Files.writeString(Files.createDirectory(folder.resolve("code")).resolve("name"), "ada\n");
        controllers.getLast().kill();
        Shell.Ran submitted =
                shell(controllers.get(1))
                        .run("submit", "--parsable", "--upload", "code", "--", "cat", "name");
        assertThat(submitted.code()).as(submitted.err()).isZero();
        assertThat(List.of(uploads(0).size(), uploads(1).size())).containsOnly(1);

        controllers.get(1).kill();
        assertThat(
                        shell(controllers.getFirst())
                                .run("submit", "--upload", "code", "--", "true")
                                .err())
                .contains("expected a majority");

        // The controller that took the upload is gone for good, and c2 has missed it.
        controllers.getLast().restart();
        Shell shell = shell(controllers.getFirst());
        TestWaits.await()
                .atMost(Duration.ofMinutes(4))
                .until(() -> shell.run("hold", submitted.out().strip()), ran -> ran.code() == 0);
        TestWaits.await()
                .atMost(Duration.ofMinutes(4))
                .untilAsserted(() -> assertThat(uploads(2)).isNotEmpty());

        // A node also finds an upload that the first controller it asks lacks.
        Files.delete(uploads(0).getFirst());
        shell.run("release", submitted.out().strip());
        String agents =
                JsonReader.read(shell.run("controllers", "-o", "json").out())
                        .at("items")
                        .items()
                        .getFirst()
                        .at("spec.agents")
                        .text();
        try (var _ =
                AgentProcess.start(
                        SettingsLoader.builtIn(TwoNodes.session(folder))
                                .with(Setting.AGENTS, agents, "test")
                                .with(Setting.SERVER, controllers.getFirst().url(), "test")
                                .with(Setting.DATA_DIR, folder + "/n1", "test")
                                .with(Setting.NODE_NAME, "n1", "test"),
                        Optional.empty())) {
            assertThat(shell.run("logs", submitted.out().strip(), "-f").out()).contains("ada");
        }

        assertANewControllerFetchesUploads(shell);
    }

    private void assertANewControllerFetchesUploads(Shell shell) throws Exception {
        Files.writeString(folder.resolve("held.yaml"), "{held: true, upload: code, run: work}");
        assertThat(shell.run("submit", "held.yaml").code()).isZero();
        controllers.add(
                LiveProcess.start(
                        "controller",
                        folder,
                        "--name",
                        "c3",
                        "--data-dir",
                        folder + "/c3",
                        "--join",
                        controllers.getFirst().url()));
        Path copy =
                folder.resolve("c3")
                        .resolve(folder.resolve("c2").relativize(uploads(2).getFirst()));
        TestWaits.await()
                .atMost(Duration.ofMinutes(4))
                .untilAsserted(() -> assertThat(copy).exists());
        assertThat(copy).hasSameBinaryContentAs(uploads(2).getFirst());
    }
}
