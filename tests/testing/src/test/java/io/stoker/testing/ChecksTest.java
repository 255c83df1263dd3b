package io.stoker.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which checks `./verify`, `./verify --full` and `.ci/run` start, and how many at a time.
class ChecksTest {

    private static final String RECORD = "echo \"${0##*/}\" \"$@\" >>calls";

    private Checkout checkout;

    @BeforeEach
    void create(@TempDir Path folder) throws Exception {
        checkout = new Checkout(folder);
        for (String program : List.of(".ci/junit", ".ci/lint", "docs/check/page", "bin/python3")) {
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
        checkout.suite("suite", "", RECORD);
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
                .containsExactlyInAnyOrder(
                        "junit dist --full",
                        "junit model --full",
                        "junit rules --full",
                        "page README.md",
                        "page docs/tutorial.md",
                        "lint --no-install",
                        "python3 -B tests/system/slurm/compare.py stoker");
    }

    @Test
    void ciAddsWhatTheQuickRunLeftOutAndThenTheSuites() throws Exception {
        assertThat(callsOf(".ci/run"))
                .endsWith("suite.sh")
                .containsExactlyInAnyOrder(
                        "junit dist --quick",
                        "junit model --quick",
                        "junit rules --quick",
                        "page README.md",
                        "junit dist --remainder",
                        "junit rules --remainder",
                        "page docs/tutorial.md",
                        "lint --no-install",
                        "python3 -B tests/system/slurm/compare.py stoker",
                        "suite.sh");
    }

    @Test
    void aFailureInTheRemainderFailsCi() throws Exception {
        checkout.script(".ci/lint", "exit 1");

        Checkout.Result result = run(".ci/run");

        assertThat(result.output()).contains("FAILED  lint");
        assertThat(result.code()).isOne();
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
        return checkout.run("cat calls").output().lines().toList();
    }
}
