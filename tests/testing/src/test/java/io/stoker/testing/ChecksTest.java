package io.stoker.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which checks `./verify`, `./verify --full` and `.ci/run` start, and how many at a time.
class ChecksTest {

    private static final String RECORD = "echo \"${0##*/}\" \"$@\" >>calls";

    private static final List<String> CHEAP =
            List.of(
                    "lint --no-install format",
                    "lint --no-install java",
                    "lint --no-install shell",
                    "lint --no-install python",
                    "lint --no-install javascript",
                    "lint --no-install grafana",
                    "lint --no-install workflows",
                    "lint --no-install exempt",
                    "build.sh",
                    "junit rules --tags !seeded",
                    "junit model GoldenBytesTest RepliesIT");

    private Checkout checkout;

    @BeforeEach
    void create(@TempDir Path folder) throws Exception {
        checkout = new Checkout(folder);
        for (String program :
                List.of(
                        ".ci/junit",
                        ".ci/lint",
                        "docs/check/page",
                        "tests/system/manual/build.sh",
                        "bin/python3")) {
            checkout.script(program, RECORD);
        }
        for (String tool : List.of("gcc", "curl", "jq", "bindfs", "mkfs.ext4")) {
            checkout.script("bin/" + tool, "");
        }
        checkout.script("bin/nproc", "echo 2");
        checkout.script("docs/tutorial.md", "<!-- run -->");
        checkout.script("dist/src/test/A.java", "@Slow");
        checkout.script("model/src/test/A.java", "");
        checkout.script("tests/rules/src/test/A.java", "    @SeededRange(last = 9)");
        checkout.script("model/src/test/GoldenBytesTest.java", "class GoldenBytesTest");
        checkout.script("model/src/test/RepliesIT.java", "GoldenFile.check");
        checkout.suite("suite", "", RECORD);
        checkout.suite("budget", "", RECORD);
    }

    @Test
    void theCheapChecksTakeLintersRulesGoldenFilesAndTheManual() throws Exception {
        assertThat(callsOf("./verify --checks")).containsExactlyInAnyOrderElementsOf(CHEAP);
    }

    @Test
    void theChecksAndTheRemainderTogetherRunEveryLinter() throws Exception {
        String all =
                Files.readString(Path.of("../../.ci/lint")).split("\\|\\| set -- |\nresult=")[1];

        assertThat(callsOf(".ci/run"))
                .filteredOn(call -> call.startsWith("lint "))
                .map(call -> call.split(" ")[2])
                .containsExactlyInAnyOrder(all.split(" "));
    }

    @Test
    void theQuickRunTakesEveryModuleAndTheReadme() throws Exception {
        assertThat(callsOf("./verify"))
                .containsExactlyInAnyOrder(
                        "junit dist --quick",
                        "junit model --quick",
                        "junit rules --quick",
                        "page README.md");
    }

    @Test
    void theFullRunTakesEachCheckOnce() throws Exception {
        assertThat(callsOf("./verify --full"))
                .containsAll(CHEAP.subList(0, 9))
                .filteredOn(call -> !CHEAP.subList(0, 9).contains(call))
                .containsExactlyInAnyOrder(
                        "junit dist --full",
                        "junit model --full",
                        "junit rules --full",
                        "page README.md",
                        "page docs/tutorial.md",
                        "lint --no-install errorprone",
                        "python3 -B tests/system/slurm/compare.py stoker");
    }

    @Test
    void ciBeginsWithTheCheapChecksAndEndsWithTheSuites() throws Exception {
        List<String> calls = callsOf(".ci/run");

        assertThat(calls.subList(0, CHEAP.size())).containsExactlyInAnyOrderElementsOf(CHEAP);
        assertThat(calls.subList(CHEAP.size(), calls.size()))
                .containsSubsequence("junit dist --quick", "budget.sh", "junit dist --remainder")
                .endsWith("suite.sh")
                .containsExactlyInAnyOrder(
                        "junit dist --quick",
                        "junit model --quick",
                        "junit rules --quick",
                        "page README.md",
                        "junit dist --remainder",
                        "junit rules --remainder",
                        "page docs/tutorial.md",
                        "lint --no-install errorprone",
                        "python3 -B tests/system/slurm/compare.py stoker",
                        "budget.sh",
                        "suite.sh");
    }

    @Test
    void oneSummaryNamesTheFailuresOfAllStagesWithTheirCommands() throws Exception {
        checkout.script(".ci/lint", "[[ $2 != format && $2 != errorprone ]]");
        checkout.script(".ci/junit", "[[ $2 != Golden* && $* != 'dist --quick' ]]");
        checkout.suite("budget", "", "echo 'failure: 9 programs'; exit 1");

        Checkout.Result result = run(".ci/run");

        assertThat(result.output()).contains("ok      suite");
        assertThat(result.output().split("== all stages")[1].lines())
                .containsOnlyOnce(
                        "  repeat: .ci/lint --no-install format",
                        "  repeat: .ci/junit model GoldenBytesTest RepliesIT",
                        "  repeat: .ci/junit dist --quick",
                        "  repeat: .ci/lint --no-install errorprone",
                        "  | 9 programs",
                        "  repeat: ./verify --system budget")
                .endsWith("steps: 22 passed, 5 failed");
        assertThat(result.code()).isOne();
    }

    @Test
    void aFailedBuildEndsCiAfterTheLinters() throws Exception {
        checkout.script(".ci/build", "exit 1");

        Checkout.Result result = run(".ci/run");

        assertThat(checkout.run("cat calls").output().lines())
                .containsExactlyInAnyOrderElementsOf(CHEAP.subList(0, 9));
        assertThat(result.output()).endsWith("  repeat: .ci/build\nsteps: 9 passed, 1 failed\n");
        assertThat(result.code()).isOne();
    }

    @Test
    void aDeadlineStopsTheRemainderAndNamesWhatItLeftOut() throws Exception {
        for (String program : List.of(".ci/junit", ".ci/lint", "docs/check/page", "bin/python3")) {
            checkout.script(program, "trap 'echo failure: stopped' TERM; sleep 3000; exit 1");
        }

        Checkout.Result result = run("./verify --remainder --within 3");

        assertThat(result.output().split("for lack of time.*: ")[1].lines().findFirst().get())
                .contains("dist", "rules", "docs/tutorial.md", "lint:errorprone", "slurm-calls");
        assertThat(result.code()).isZero();
    }

    @Test
    void aFailureBeforeTheDeadlineCountsAlthoughItsStepWasStopped() throws Exception {
        checkout.script("fails", "echo 'failure: wrong sum'; sleep 3000");
        String script =
                """
                log=all.log deadline=0 && mkdir all && . .ci/steps.sh
                start one 1h ./fails
                until [[ -s all/one.log ]]; do sleep 0.1; done
                SECONDS=1 deadline=1
                await_step
                stopped_without_failure || report_step
                """;

        assertThat(checkout.run(script).output()).contains("FAILED  one", "| wrong sum");
    }

    @Test
    void underADeadlineEachCommitCanBeginWithAnotherCheck() throws Exception {
        checkout.script("bin/nproc", "echo 1");
        checkout.script("bin/git", "echo \"$COMMIT\"");
        checkout.script(".ci/lint", "");
        Set<String> first = new HashSet<>();

        for (String commit : List.of("a", "b", "c", "d")) {
            checkout.run("rm -f calls");
            callsOf("COMMIT=" + commit + " ./verify --remainder --within 600").stream()
                    .filter(call -> !call.startsWith("junit rules"))
                    .findFirst()
                    .ifPresent(first::add);
        }

        assertThat(first).hasSizeGreaterThan(1);
    }

    @Test
    void aSlowMachineLeavesOutTheSuitesAndThenTheRemainder() throws Exception {
        assertThat(callsOf("SECONDS=3600; . .ci/run"))
                .contains("junit dist --remainder")
                .doesNotContain("suite.sh");
        checkout.run("rm calls");

        assertThat(callsOf("SECONDS=4200; . .ci/run")).endsWith("budget.sh");
    }

    @Test
    void aLaterPartRunsOnlyItsSuites() throws Exception {
        assertThat(callsOf(".ci/run --all --part 2/2")).containsExactly("suite.sh");
    }

    @Test
    void twoCoresRunAtMostThreeChecks() throws Exception {
        for (String module : List.of("server", "agent", "raft")) {
            checkout.script(module + "/src/test/A.java", "");
        }
        checkout.script(".ci/junit", "echo 1 >>calls; sleep 0.3; echo -1 >>calls");

        List<String> changes = callsOf("./verify --no-docs");

        assertThat(changes).hasSize(12);
        int running = 0;
        for (String change : changes) {
            running += Integer.parseInt(change);
            assertThat(running).isLessThanOrEqualTo(3);
        }
    }

    @Test
    void theSummaryNamesOnlyTheCommonestReasonsForSkipping() throws Exception {
        checkout.script(
                ".ci/junit",
                "for n in {1..9}; do echo \"skipped: no tool $n ($n in ATest)\"; done");

        assertThat(run("./verify").output())
                .contains("skipped 27 in ", ": no tool 9", "for 5 more reasons")
                .doesNotContain("no tool 5");
    }

    private Checkout.Result run(String command) throws Exception {
        return checkout.run("PATH=$PWD/bin:$PATH " + command + " --no-install");
    }

    private List<String> callsOf(String command) throws Exception {
        Checkout.Result result = run(command);
        assertThat(result.code()).as(result.output()).isZero();
        return checkout.run("grep -v -- --version calls").output().lines().toList();
    }
}
