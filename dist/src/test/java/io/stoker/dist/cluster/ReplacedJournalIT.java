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
import io.stoker.model.edge.FileTree;
import io.stoker.protocol.net.FreePorts;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An agent keeps its directory while the controller gets a new, an older or a restored journal.
@Timeout(480)
@Slow
class ReplacedJournalIT {
    @TempDir private Path folder;
    private Settings common;
    private String url;

    @BeforeEach
    void chooseAddresses() {
        common =
                SettingsLoader.builtIn(TwoNodes.session(folder))
                        .with(Setting.HTTP, FreePorts.nextAddress(), "test")
                        .with(Setting.RAFT, FreePorts.nextAddress(), "test")
                        .with(Setting.AGENTS, FreePorts.nextAddress(), "test")
                        .with(Setting.INSECURE_LOOPBACK, "true", "test")
                        .with(Setting.GPUS, "2", "test");
    }

    @Test
    void aNewClusterRunsItsJobsAndGetsNoOldFiles() throws Exception {
        try (var _ = agent("n1")) {
            try (var _ = controller("first")) {
                leave("ended", 1);
                run("submit -- sh -c", "echo $$ >%s/pid; echo stray; sleep 200".formatted(folder));
                TestWaits.await()
                        .atMost(Duration.ofMinutes(4))
                        .until(() -> shell().run("logs", "2"), ran -> ran.out().contains("stray"));
            }
            Files.writeString(folder.resolve("n1/agent/outputs/1.more"), "ended-entry");
            try (var _ = controller("second")) {
                leave("new", 1);
                leave("newer", 2);
            }
        }
        long stray = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
        assertThat(ProcessHandle.of(stray)).isEmpty();
        assertThat(setAside("n1/agent"))
                .contains("ended-log", "ended-output", "ended-saved", "ended-entry", "stray");
    }

    @Test
    void anOlderCopyKeepsWhatItKnowsEvenIfTheNodeReturnsLate() throws Exception {
        try (var _ = agent("n1")) {
            try (var _ = controller("c")) {
                leave("kept", 1);
            }
            copy("c", "copy");
            // Each start raises the term above the one that the copy will reach.
            controller("c").close();
            try (var _ = controller("c")) {
                leave("lost", 2);
            }
        }
        assertThat(folder.resolve("n1/agent/set-aside")).doesNotExist();

        try (var _ = controller("copy")) {
            submit("new");
            try (var _ = agent("n1")) {
                assertRan("new", 2);
                assertThat(run("logs", "1")).contains("kept-log");
            }
        }
        assertThat(setAside("n1/agent")).contains("lost-log", "lost-output").doesNotContain("kept");
        assertThat(folder.resolve("n1/agent/outputs/1/file")).hasContent("kept-output");
    }

    @Test
    void anOlderCopyNumbersAboveWhatTheNodeHasRunAndHoldsWhatWouldOverwrite() throws Exception {
        Files.writeString(
                folder.resolve("job.yaml"),
                "{launcher: batch, workdir: %s, output: 'out-%%j', run: \"#!/bin/sh\\necho new\\n\"}"
                        .formatted(folder));
        try (var _ = agent("n1")) {
            try (var _ = controller("c")) {
                leave("kept", 1);
            }
            copy("c", "copy");
            copy("c", "second");
            try (var _ = controller("c")) {
                leave("lost", 2);
                leave("gone", 3);
            }
            // The submission comes before the node's registration.
            try (var _ = controller("copy")) {
                leave("new", 4);
            }
        }
        Files.writeString(folder.resolve("out-2"), "earlier");

        try (var _ = controller("second")) {
            run("submit", "job.yaml");
            try (var _ = agent("n1")) {
                TestWaits.await().until(() -> run("why", "2").contains("used job numbers"));
                leave("newer", 5);
                assertThat(folder.resolve("out-2")).hasContent("earlier");
                run("release", "2");
                run("wait", "2");
            }
        }
        assertThat(folder.resolve("out-2")).content().endsWith("new\n");
    }

    @Test
    void aCopyOfAConnectedNodeStaysOutAndAMovedNodeReturns() throws Exception {
        try (var _ = controller("c")) {
            try (var _ = agent("n1", "n1", "127.0.0.2")) {
                leave("first", 1);
            }
            copy("n1", "clone");
            AgentProcess original = agent("n1", "n1", "127.0.0.3");
            awaitAddress("127.0.0.3");
            try (var _ = agent("n1", "clone", "127.0.0.4")) {
                try (original) {
                    TestWaits.await().until(() -> refusedCopies() > 0);
                    leave("second", 2);
                }
                double before = refusedCopies();
                TestWaits.await().until(() -> refusedCopies() > before);
                awaitAddress("127.0.0.3");
            }
        }
        assertThat(folder.resolve("n1/agent/outputs/2/file")).hasContent("second-output");
    }

    private void awaitAddress(String address) {
        TestWaits.await().until(() -> run("nodes -o", "json").contains('"' + address + '"'));
    }

    private double refusedCopies() throws IOException {
        try (InputStream in = URI.create(url + "/metrics").toURL().openStream()) {
            Matcher count =
                    Pattern.compile("reason=\"copied_node\"} (\\S+)")
                            .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            return count.find() ? Double.parseDouble(count.group(1)) : 0;
        }
    }

    @Test
    void twoRestoresOfOneBackupShareNoOutputsOnASharedFolder() throws Exception {
        common = common.with(Setting.NODE_OUTPUTS, folder + "/shared", "test");
        try (var _ = agent("n1")) {
            try (var _ = controller("c")) {
                leave("kept", 1);
                run("backup", "backup");
                leave("later", 2);
            }
            run("restore backup --data-dir", "once");
            try (var _ = controller("once")) {
                leave("lost", 1_000_002);
            }
        }
        run("restore backup --data-dir", "twice");
        try (var _ = controller("twice")) {
            run("drain", "n1");
            try (var _ = agent("n2")) {
                leave("new", 1_000_002);
                try (var _ = agent("n1")) {
                    run("drain", "n2");
                    run("undrain", "n1");
                    leave("newer", 1_000_003);
                }
            }
        }
        assertThat(setAside("shared"))
                .contains("later-output", "lost-output")
                .doesNotContain("kept", "new");
        assertThat(folder.resolve("shared/1000002/file")).hasContent("new-output");
    }

    @Test
    void aRestoreHoldsTheJobsThatHaveRunSinceTheBackup() throws Exception {
        String waits = "echo ran >>%1$s/$STOKER_JOB_ID; until [ -e %1$s/%2$s ]; do sleep 0.1; done";
        try (var _ = agent("n1")) {
            try (var _ = controller("c")) {
                run("submit --gpus 0 --cpus 0.1 -- sh -c", waits.formatted(folder, "late"));
                run("submit --gpus 1 --cpus 0.1 -- sh -c", waits.formatted(folder, "go"));
                TestWaits.await().until(() -> starts(1) == 1 && starts(2) == 1);
                run("submit --gpus 0 -d afterok:2 -- sh -c", waits.formatted(folder, "go"));
                run("submit --gpus 0 -d afterok:1 -- sh -c", waits.formatted(folder, "go"));
                run("backup", "backup");
                Files.createFile(folder.resolve("go"));
                run("wait", "3");
            }
            run("restore backup --data-dir", "restored");
            try (var _ = controller("restored")) {
                TestWaits.await().until(() -> run("why", "2").contains("since the backup"));
                Files.createFile(folder.resolve("late"));
                run("wait", "4");
                run("release", "2");
                run("wait", "2");

                assertThat(run("why", "3")).contains("since the backup");
                assertThat(Stream.of(1, 2, 3, 4).map(this::starts)).containsExactly(1L, 2L, 1L, 1L);
            }
        }
    }

    private long starts(int job) {
        return folder.resolve(Integer.toString(job)).toFile().length() / "ran\n".length();
    }

    /// Runs a job that shows what it finds, and leaves a log, an output and a checkpoint file.
    private void leave(String word, int job) {
        submit(word);
        assertRan(word, job);
    }

    private void submit(String word) {
        run(
                "submit -- sh -c",
                ("cd $STOKER_OUTPUT_DIR; cat file $STOKER_CHECKPOINT_DIR/file 2>/dev/null;"
                                + " echo %1$s-log; echo %1$s-output >file;"
                                + " echo %1$s-saved >$STOKER_CHECKPOINT_DIR/file")
                        .formatted(word));
    }

    private void assertRan(String word, int job) {
        assertThat(run("logs -f", Integer.toString(job))).isEqualTo(word + "-log\n");
    }

    private String setAside(String root) throws IOException {
        StringBuilder all = new StringBuilder();
        FileTree.forEachFile(
                folder.resolve(root).resolve("set-aside"),
                (file, _) -> all.append(Files.readString(file, StandardCharsets.ISO_8859_1)));
        return all.toString();
    }

    private void copy(String from, String to) throws IOException, InterruptedException {
        Process copy = new ProcessBuilder("cp", "-a", from, to).directory(folder.toFile()).start();
        assertThat(copy.waitFor()).isZero();
    }

    private AgentProcess agent(String name) {
        return agent(name, name, "127.0.0.1");
    }

    private AgentProcess agent(String name, String directory, String address) {
        return AgentProcess.start(
                common.with(Setting.DATA_DIR, folder + "/" + directory, "test")
                        .with(Setting.NODE_ADDRESS, address, "test")
                        .with(Setting.NODE_NAME, name, "test"),
                Optional.empty());
    }

    private ClusterProcess controller(String name) {
        Path data = folder.resolve(name);
        Settings settings = common.with(Setting.DATA_DIR, data.toString(), "test");
        ClusterProcess cluster =
                ClusterProcess.start(new ClusterPlan(settings, data, false, Optional.empty()));
        url = cluster.url();
        return cluster;
    }

    private Shell shell() {
        return new Shell(folder).set("STOKER_SERVER", url);
    }

    private String run(String words, String last) {
        Shell.Ran result =
                shell().run(
                                Stream.concat(Stream.of(words.split(" ")), Stream.of(last))
                                        .toArray(String[]::new));
        assertThat(result.code()).as(result.toString()).isZero();
        return result.out();
    }
}
