package io.stoker.agent.workdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.TestWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The real program, as several workers of a job run it at once.
class MapProgramTest {

    private static final int LINES = 30;

    @TempDir Path directory;

    /// Fifths of a second for which workers wait for the first one.
    private String patience = "100";

    private String job = "7";

    @BeforeEach
    void writesAList() throws IOException {
        Notifier.install(directory);
        Files.write(
                directory.resolve("list"),
                IntStream.rangeClosed(1, LINES).mapToObj(i -> "item " + i).toList());
    }

    private Process worker(int epoch, int rank, String script) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                                directory.resolve("stoker-map").toString(),
                                "--inputs",
                                "list",
                                "--output",
                                "out/{number}.txt",
                                "--",
                                "/bin/sh",
                                "-c",
                                script)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(
                                        directory.resolve("log").toFile()));
        builder.environment().put("STOKER_EPOCH", Integer.toString(epoch));
        builder.environment().put("STOKER_RANK", Integer.toString(rank));
        builder.environment().put("STOKER_JOB_ID", job);
        builder.environment().put("STOKER_TMPDIR", directory.toString());
        builder.environment().put("STOKER_NODE", "n1");
        builder.environment().put("STOKER_MAP_PATIENCE", rank == 0 ? "0" : patience);
        builder.environment().put("STOKER_NOTIFY", directory.resolve("said" + rank).toString());
        return builder.start();
    }

    private List<Integer> attempt(int epoch, String script) throws Exception {
        List<Process> workers = new ArrayList<>();
        for (int rank = 2; rank >= 0; rank--) {
            workers.add(worker(epoch, rank, script));
        }
        List<Integer> codes = new ArrayList<>();
        for (Process worker : workers) {
            assertThat(worker.waitFor(30, TimeUnit.SECONDS)).isTrue();
            codes.add(worker.exitValue());
        }
        return codes;
    }

    private List<String> outputs() throws IOException {
        try (var files = Files.list(directory.resolve("out"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith(".stoker-map"))
                    .toList();
        }
    }

    @Test
    void eachLineIsRunOnceOverAllWorkers() throws Exception {
        String script = "echo $STOKER_ITEM >> ran; echo $STOKER_ITEM > \"$STOKER_OUTPUT\"";

        assertThat(attempt(1, script)).containsOnly(0);

        assertThat(Files.readAllLines(directory.resolve("ran")))
                .hasSize(LINES)
                .doesNotHaveDuplicates();
        assertThat(outputs()).hasSize(LINES);
        assertThat(directory.resolve("out/12.txt")).hasContent("item 12");
        List<String> said = new ArrayList<>();
        for (int rank = 0; rank < 3; rank++) {
            said.addAll(Files.readAllLines(directory.resolve("said" + rank)));
        }
        assertThat(said).contains("progress --step %d --of %d".formatted(LINES, LINES));
    }

    @Test
    void theNextAttemptTakesWhatIsMissing() throws Exception {
        String fails =
                """
                case $STOKER_ITEM_NUMBER in
                  5) echo half > "$STOKER_OUTPUT"; exit 3 ;;
                  9) exit 0 ;;
                  12) echo half > "$STOKER_OUTPUT"; kill -9 $PPID; exit 0 ;;
                esac
                echo first > "$STOKER_OUTPUT"
                """;
        assertThat(attempt(1, fails)).contains(137);
        assertThat(outputs()).doesNotContain("5.txt", "9.txt", "12.txt").contains("30.txt");

        assertThat(attempt(2, "echo second > \"$STOKER_OUTPUT\"")).containsOnly(0);

        assertThat(outputs()).hasSize(LINES).allMatch(name -> name.endsWith(".txt"));
        assertThat(directory.resolve("out/5.txt")).hasContent("second");
        assertThat(directory.resolve("out/6.txt")).hasContent("first");
        assertThat(Files.readString(directory.resolve("log")))
                .contains("line 5 (item 5) failed with exit code 3")
                .contains("line 9 (item 9): its command succeeded and wrote nothing");
    }

    @Test
    void anOlderAttemptPublishesNothingThatANewerOneHas() throws Exception {
        String slow =
                "touch begun; while [ ! -e go ]; do sleep 0.02; done; echo old > \"$STOKER_OUTPUT\"";
        Process old = worker(1, 0, slow);
        TestWaits.await().untilAsserted(() -> assertThat(directory.resolve("begun")).exists());
        assertThat(attempt(2, "echo new > \"$STOKER_OUTPUT\"")).containsOnly(0);
        Files.createFile(directory.resolve("go"));

        assertThat(old.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(old.exitValue()).isEqualTo(1);
        assertThat(directory.resolve("out/1.txt")).hasContent("new");
        assertThat(outputs()).hasSize(LINES);
    }

    @Test
    void saysSoWhenTheNodesDoNotShareTheOutput() throws Exception {
        patience = "1";
        Process alone = worker(1, 1, "true");

        assertThat(alone.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(alone.exitValue()).isEqualTo(1);
        assertThat(directory.resolve("log"))
                .content()
                .contains("give an output that all nodes share");
    }

    @Test
    void aListInItsArgumentsMayBeLongerThanAnArgument() throws Exception {
        String items = "x".repeat(300).concat("\n").repeat(1_000) + "last";
        List<String> argv =
                MapProgram.withListIn(
                        directory.resolve("items"),
                        List.of("stoker-map", "--items", items, "--output", "o", "--", "--items"));

        assertThat(argv)
                .containsExactly(
                        "stoker-map",
                        "--inputs",
                        directory.resolve("items").toString(),
                        "--output",
                        "o",
                        "--",
                        "--items");
        assertThat(directory.resolve("items")).hasContent(items);
    }

    @Test
    void aListFromWindowsGivesTheSameItems() throws Exception {
        Files.writeString(directory.resolve("list"), "\uFEFFone\r\n\r\ntwo\r\n");

        assertThat(attempt(1, "echo \"<$STOKER_ITEM>\" | tee $STOKER_OUTPUT >> ran"))
                .containsOnly(0);

        assertThat(Files.readAllLines(directory.resolve("ran")))
                .containsExactlyInAnyOrder("<one>", "<two>");
    }

    @Test
    void aLineThatNoVariableHoldsNeedsItsFile() throws Exception {
        Files.writeString(directory.resolve("list"), "x".repeat(200_000) + "\n");

        assertThat(attempt(1, "echo $STOKER_ITEM > $STOKER_OUTPUT")).contains(1);
        assertThat(outputs()).isEmpty();
        assertThat(attempt(2, "wc -c < $STOKER_ITEM_FILE > $STOKER_OUTPUT")).containsOnly(0);
        assertThat(outputs()).containsExactly("1.txt");
        assertThat(directory.resolve("out/1.txt")).hasContent("200001");
    }

    private static final String COPY =
            "echo $STOKER_ITEM >> ran; echo $STOKER_ITEM > \"$STOKER_OUTPUT\"";

    private int newJob(String list, String script) throws Exception {
        job += "1";
        Files.writeString(directory.resolve("list"), list);
        return worker(1, 0, script).waitFor();
    }

    @Test
    void aResultCountsOnlyForItsOwnInput() throws Exception {
        assertThat(newJob("cat\ndog", COPY)).isZero();
        assertThat(newJob("cat\r\n", COPY)).isZero();

        assertThat(newJob("cat\nbird\ndog\n", COPY)).isEqualTo(93);
        assertThat(directory.resolve("log"))
                .content()
                .contains("'out/2.txt' was not made for line 2");
        assertThat(newJob("cat\ndog\nbird\n", COPY)).isZero();
        Files.delete(directory.resolve("out/1.txt"));
        assertThat(newJob("fish\ndog\nbird\n", COPY)).isZero();

        assertThat(Files.readAllLines(directory.resolve("ran")))
                .containsExactly("cat", "dog", "bird", "fish");
    }

    @Test
    void aFileOfUnknownOriginIsNoResult() throws Exception {
        Files.writeString(Files.createDirectory(directory.resolve("out")).resolve("1.txt"), "old");

        assertThat(newJob("cat\n", COPY)).isEqualTo(93);
        assertThat(newJob("cat\n", COPY)).isEqualTo(93);
    }

    @Test
    void aListThatChangesReachesNoRunningJob() throws Exception {
        String other =
                "[ -e code ] || { echo bird > list; STOKER_JOB_ID=9 ./stoker-map --inputs list --output 'out/{number}.txt' -- true; echo $? > code; }; ";

        assertThat(newJob("cat\ndog\n", other + COPY)).isZero();

        assertThat(directory.resolve("code")).hasContent("93");
        assertThat(directory.resolve("out/2.txt")).hasContent("dog");
    }
}
