package io.stoker.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.launch.RankStarter.Lines;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Several ranks side by side, as real processes.
class RankStarterTest {
    private static final long LET_THEM = -1;

    @TempDir Path directory;

    private record Ended(int code, List<String> lines) {}

    private Ended run(int ranks, long graceMillis, String script, String... arguments)
            throws Exception {
        return run(ranks, graceMillis, Lines.DIRECT, script, arguments);
    }

    private Ended run(int ranks, long graceMillis, Lines lines, String script, String... arguments)
            throws Exception {
        SortedMap<Integer, SortedMap<String, String>> variables = new TreeMap<>();
        for (int i = 0; i < ranks; i++) {
            variables.put(i + 4, new TreeMap<>(Map.of("RANK", "" + (i + 4), "LOCAL_RANK", "" + i)));
        }
        List<String> argv = new ArrayList<>(List.of("/bin/sh", "-c", script, "sh"));
        argv.addAll(List.of(arguments));
        List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(
                WorkerCommand.of(argv)
                        .after(
                                RankStarter.fragment(
                                        new RankStarter.Manner(
                                                directory.resolve("pipe"),
                                                directory.resolve("stopped"),
                                                graceMillis,
                                                List.of(75),
                                                lines),
                                        variables))
                        .words());
        Path output = directory.resolve("output");
        Path input = Files.writeString(directory.resolve("input"), "from outside\n");
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectInput(input.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        int code = process.waitFor();
        return new Ended(code, Files.readAllLines(output, StandardCharsets.UTF_8));
    }

    @Test
    void startsTheProgramOncePerRankWithItsOwnVariables() throws Exception {
        Ended ended = run(3, 1_000, "echo \"$RANK $LOCAL_RANK $1 $2\"", "a b", "$HOME;*");

        assertThat(ended.code()).isZero();
        assertThat(ended.lines())
                .containsExactlyInAnyOrder("4 0 a b $HOME;*", "5 1 a b $HOME;*", "6 2 a b $HOME;*");
    }

    @Test
    void endsTheOtherRanksWhenOneFailsAndKeepsItsCode() throws Exception {
        Ended ended =
                run(
                        3,
                        5_000,
                        "trap 'echo told $RANK; exit 0' TERM; : > ready$RANK; while [ $RANK != 5 -o ! -e ready4 -o ! -e ready6 ]; do sleep 0.02; done; exit 7");

        assertThat(ended.code()).isEqualTo(7);
        assertThat(ended.lines())
                .contains("told 4", "told 6")
                .anyMatch(line -> line.startsWith("stoker: rank 5 ended with code 7"));
    }

    @Test
    void doesNotWaitLongerThanTheGraceForARankThatIgnoresItsStop() throws Exception {
        Ended ended =
                run(2, 100, "[ $RANK = 4 ] && exit 3; trap '' TERM; exec sleep 25 </dev/null");

        assertThat(ended.code()).isEqualTo(3);
    }

    @Test
    void waitsForTheOthersWhereOneHasSavedAndWantsToRunAgain() throws Exception {
        String saves =
                "trap 'echo cut short' TERM; [ $RANK = 4 ] || sleep 0.3; echo saved; exit 75";

        Ended ended = run(3, 5_000, saves);

        assertThat(ended.code()).isEqualTo(75);
        assertThat(ended.lines()).containsExactly("saved", "saved", "saved");
    }

    @Test
    void disturbsNobodyOnceTheWorkerWasToldToStop() throws Exception {
        Files.createFile(directory.resolve("stopped"));

        Ended ended = run(2, 5_000, "[ $RANK = 4 ] && exit 1; sleep 0.3; echo saved");

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.lines()).containsExactly("saved");
    }

    @Test
    void aRankThatIsDoneEndsNobody() throws Exception {
        Ended ended = run(2, 1_000, "[ $RANK = 4 ] || sleep 0.2; echo done $RANK");

        assertThat(ended.code()).isZero();
        assertThat(ended.lines()).containsExactlyInAnyOrder("done 4", "done 5");
    }

    @Test
    void letsTheOthersGoOnWhereToldTo() throws Exception {
        Ended ended = run(3, LET_THEM, "[ $RANK = 4 ] || sleep 0.2; echo $RANK; exit $RANK");

        assertThat(ended.code()).isEqualTo(6);
        assertThat(ended.lines()).containsExactlyInAnyOrder("4", "5", "6");
    }

    @Test
    void tellsRanksOnceWhenTheWholeGroupIsTold() throws Exception {
        String script =
                "trap 'echo told $RANK' TERM; [ $RANK = 4 ] && { while [ ! -e ready ]; do sleep 0.02; done; kill -TERM 0; exit 9; }; : > ready; sleep 0.6; sleep 0.2; exit 0";

        Ended ended = run(2, 2_000, script);

        assertThat(ended.lines().stream().filter(line -> line.startsWith("told")))
                .containsExactlyInAnyOrder("told 4", "told 5");
    }

    @Test
    void labelsLinesWithTheRankTheyCameFrom() throws Exception {
        Ended ended = run(2, LET_THEM, Lines.LABELLED, "echo a; echo b >&2; exit $LOCAL_RANK");

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.lines()).contains("4: a", "4: b", "5: a", "5: b");
    }

    @Test
    void keepsLinesWholeWhereSeveralRanksWriteAtOnce() throws Exception {
        Ended ended = run(2, LET_THEM, Lines.WHOLE, "seq 20000; exit $LOCAL_RANK");

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.lines().stream().distinct().filter(line -> !line.startsWith("stoker")))
                .hasSize(20_000);
    }

    @ParameterizedTest
    @EnumSource(Lines.class)
    void doesNotWaitForWhatARankLeftRunning(Lines lines) throws Exception {
        Ended ended = run(1, 1_000, lines, "sleep 60 & echo $! >left; echo out; echo error >&2");

        long pid = Long.parseLong(Files.readString(directory.resolve("left")).strip());
        ProcessHandle left = ProcessHandle.of(pid).orElseThrow();
        assertThat(left.info().command()).as("the program that still runs").isPresent();
        left.destroy();
        String label = lines == Lines.LABELLED ? "4: " : "";
        assertThat(ended.lines()).containsExactlyInAnyOrder(label + "out", label + "error");
    }

    @Test
    void onlyTheFirstRankReadsTheInput() throws Exception {
        Ended ended = run(2, 1_000, "echo \"$RANK:$(cat)\"");

        assertThat(ended.lines()).containsExactlyInAnyOrder("4:from outside", "5:");
    }

    @Test
    void refusesValuesThatWouldBecomeTwoWords() {
        SortedMap<Integer, SortedMap<String, String>> ranks = new TreeMap<>();
        ranks.put(0, new TreeMap<>(Map.of("A", "1 B=2")));

        assertThatThrownBy(() ->
                        RankStarter.fragment(
                                new RankStarter.Manner(
                                        directory, directory, 0, List.of(), Lines.DIRECT),
                                ranks))
                .hasMessageContaining("without white space");
    }
}
