package io.stoker.agent.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.agent.account.Account;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.launch.WorkerCommand;
import io.stoker.agent.os.ShmFolder;
import io.stoker.agent.os.Spawn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A worker whose mount the agent makes itself is confined like one whose shell makes it.
class ShortcutTest {
    @TempDir private Path folder;
    private final Enclosure enclosure =
            new Enclosure(new JobUsers(Confinement.USUAL), new Cgroups.None("").isolation());
    private Path shm;

    @BeforeEach
    void makeSharedMount() throws Exception {
        assumeTrue(PrivateShm.works() && Spawn.find().isPresent(), "only root may mount");
        shm = Files.createDirectory(folder.resolve("shm"));
        Files.createFile(shm.resolve("private"));
        onNode(
                """
                mkdir node; mount -t tmpfs -o mode=777 node node; mount --make-shared node
                cd node; mkdir own later; mkfifo -m 666 began mounted
                """);
    }

    @AfterEach
    void unmount() throws Exception {
        onNode("[ ! -d node ] || umount -R node");
    }

    private void onNode(String script) throws Exception {
        var shell = new ProcessBuilder("timeout", "60", "sh", "-ec", script);
        assertThat(shell.directory(folder.toFile()).start().waitFor()).isZero();
    }

    private static Optional<JobUser> nobody(String... limits) {
        var account =
                new Account("nobody", 65534, 65534, Path.of("/"), List.of(7), List.of(limits));
        return Optional.of(new JobUser(account, true, false));
    }

    private Optional<Enclosure.Shortcut> shortcut(
            Optional<JobUser> user, String script, Bind... mounts) {
        UnaryOperator<List<String>> shim = argv -> enclosure.command(folder, 0, List.of(), argv);
        WorkerCommand command = WorkerCommand.of(List.of("/bin/sh", "-c", script));
        return enclosure.shortcut(user, List.of(mounts), command, shim);
    }

    private Spawn.Child start(Optional<JobUser> user, String script) throws IOException {
        return enclosure.start(
                enclosure.command(folder, 0, List.of(), List.of("/bin/echo", "the long way")),
                shortcut(user, script, new Bind(shm, ShmFolder.NODE)),
                Map.of("PATH", "/usr/bin:/bin"),
                folder.resolve("node"),
                Path.of("/dev/null"),
                folder.resolve("log"));
    }

    private List<String> printedBy(Spawn.Child child) throws IOException {
        child.code().join();
        return Files.readAllLines(folder.resolve("log"));
    }

    @ParameterizedTest
    @CsvSource({"nofile=200:300", "nofile=200:300 core=0:0"})
    void hasItsAccountItsLimitsAndItsOwnShm(String limits) throws IOException {
        String script =
                """
                id -u; id -G; ulimit -S -n; ulimit -H -n; ls /dev/shm
                grep NoNewPrivs /proc/self/status
                """;

        assertThat(printedBy(start(nobody(limits.split(" ")), script)))
                .containsExactly("65534", "65534 7", "200", "300", "private", "NoNewPrivs:\t1");
        assertThat(ShmFolder.NODE.resolve("private")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void seesTheNodesLaterMountsAndOnlyRootsReachTheNode(boolean root) throws Exception {
        String script =
                """
                { mount -t tmpfs own own && touch own/file; } 2>/dev/null
                echo >began; read -r _ <mounted; ls later
                """;

        Spawn.Child child = start(root ? Optional.empty() : nobody(), script);
        onNode(
                """
                cd node; read -r _ <began
                mount -t tmpfs later later; touch later/file; echo >mounted
                """);

        assertThat(printedBy(child)).containsExactly("file");
        assertThat(Files.exists(folder.resolve("node/own/file"))).isEqualTo(root);
    }

    @Test
    void nothingRunsWithoutTheMount() throws IOException {
        shm = folder.resolve("missing");

        assertThat(printedBy(start(nobody(), "echo unconfined"))).containsExactly("the long way");
    }

    @Test
    void furtherMountsAreLeftToTheShell() {
        var tmp = new Bind(shm, Bind.TMP);

        assertThat(shortcut(nobody(), "true", new Bind(shm, ShmFolder.NODE), tmp)).isEmpty();
        assertThat(shortcut(nobody(), "true", tmp)).isEmpty();
    }
}
