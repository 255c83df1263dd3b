package io.stoker.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How `./verify --system` and `.ci/run` choose and judge suites.
class SuitesTest {

    private static final String SYSTEM = "./verify --no-install --system ";

    private Checkout checkout;

    @BeforeEach
    void create(@TempDir Path folder) throws Exception {
        checkout = new Checkout(folder);
    }

    @Test
    void whatHasNotRunForLongestComesFirst() throws Exception {
        for (String name : List.of("a", "b", "c", "d")) {
            checkout.suite(name, "", "");
        }
        assertThat(checkout.run(SYSTEM + "b a d").code()).isZero();
        checkout.run("sed -i 's/^[0-9]*/1000/' \"$STOKER_CACHE/suites/passed/b\"");
        checkout.run("sed -i 's/^[0-9]*/2000/' \"$STOKER_CACHE/suites/passed/d\"");

        assertThat(checkout.plan()).containsExactly("c", "b", "d", "a");
    }

    @Test
    void onANewMachineTheCommitDecidesTheOrder() throws Exception {
        for (char name = 'a'; name <= 'p'; name++) {
            checkout.suite("" + name, "", "");
        }
        checkout.commit();
        checkout.commit();
        List<String> first = checkout.plan();
        assertThat(checkout.plan()).hasSize(16).isEqualTo(first);

        checkout.commit();

        assertThat(checkout.plan()).containsExactlyInAnyOrderElementsOf(first).isNotEqualTo(first);
    }

    @Test
    void aPieceWithoutTimeIsNamedAndComesFirstInTheNextRun() throws Exception {
        checkout.suite("long", "# piece: one 900s shared", "exit 1");
        checkout.suite("short", "# piece: all 1s shared", "");

        Checkout.Result result = checkout.run(SYSTEM + "--within 600");

        assertThat(result.output())
                .contains("ok      short", "for lack of time: ./verify --system long:one");
        assertThat(result.code()).isZero();
        assertThat(checkout.plan()).containsExactly("long:one", "short");
    }

    @Test
    void piecesThatRunAloneGoTogether() throws Exception {
        for (char name = 'a'; name <= 'j'; name++) {
            String mode = name % 2 == 0 ? "alone" : "shared";
            checkout.suite(
                    "" + name, "# piece: all 1s " + mode, "echo " + mode + " >>target/calls");
        }

        checkout.run(SYSTEM);

        assertThat(checkout.run("uniq target/calls").output()).isEqualTo("alone\nshared\n");
    }

    /// With the stated durations, and as much again for installing and the stages before.
    @ParameterizedTest
    @ValueSource(strings = {"1/3", "2/3", "3/3"})
    void eachPartOfTheFullRunFitsTheWorkflowsTimeout(String part) throws Exception {
        String workflow = Files.readString(Path.of("../../.github/workflows/ci.yml"));
        checkout.run("cp -p '" + Path.of("../system").toAbsolutePath() + "'/*.sh tests/system");
        int seconds = 0;
        for (String line :
                checkout.run("./verify --plan --part " + part).output().lines().toList()) {
            String[] words = line.split(" +");
            String[] piece = (words[0] + ":all").split(":");
            String script = Files.readString(Path.of("../system", piece[0] + ".sh"));
            boolean shared =
                    script.contains("# piece: %s %ss shared".formatted(piece[1], words[1]));
            seconds += Integer.parseInt(words[1]) / (shared ? 2 : 1);
        }

        assertThat(workflow).contains("\"" + part + "\"", "timeout-minutes: 180");
        assertThat(seconds * 2).isBetween(1, 180 * 60);
    }

    @Test
    void theTimeLimitStopsASuiteThatStillRuns() throws Exception {
        checkout.suite("hangs", "# piece: all 0s shared", "sleep 3000");

        Checkout.Result result = checkout.run(SYSTEM + "--within 3");

        assertThat(result.output()).contains("for lack of time: ./verify --system hangs");
        assertThat(result.code()).isZero();
    }

    @Test
    void sharedPiecesRunTogetherAndOthersAlone() throws Exception {
        checkout.suite(
                "pair",
                "# piece: x 1s shared x y\n# piece: y 1s shared y x",
                "touch $1; until [ -e $2 ]; do sleep 0.1; done; sleep 0.5; touch $1.ended");
        checkout.suite("single", "# piece: all 1s alone", "[ -e x.ended ] && [ -e y.ended ]");

        Checkout.Result result = checkout.run(SYSTEM + "pair single");

        assertThat(result.code()).as(result.output()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"require no-such-tool", "exit 77"})
    void aSuiteWithoutItsToolsIsSkippedButFailsUnderCi(String body) throws Exception {
        checkout.suite("a", "", body);

        Checkout.Result plain = checkout.run(SYSTEM);
        Checkout.Result ci = checkout.run("CI=true " + SYSTEM);

        assertThat(plain.output()).contains("skipped a");
        assertThat(plain.code()).isZero();
        assertThat(ci.output()).contains("FAILED  a", "CI needs every tool");
        assertThat(ci.code()).isOne();
    }

    @Test
    void aMissingPackageFailsUnderCiAlsoIfTheSuiteCouldGoOn() throws Exception {
        checkout.suite("a", "# needs: /no/such/*.so some-package", "");

        assertThat(checkout.run(SYSTEM).code()).isZero();
        assertThat(checkout.run("CI=true " + SYSTEM).output())
                .contains("FAILED  a", "some-package");
    }

    @Test
    void aFailureFailsTheRunAndLeavesTheOthersRunning() throws Exception {
        checkout.suite("a", "", "echo 'the reason'; exit 3");
        checkout.suite("b", "", "");

        Checkout.Result result = checkout.run(SYSTEM + "a b");

        assertThat(result.output()).contains("FAILED  a", "| the reason", "ok      b");
        assertThat(result.code()).isOne();
    }

    /// A module that no piece names would have tests that CI never runs.
    @ParameterizedTest
    @ValueSource(strings = {"real-parts @Tag(\"system\")", "long-tests @Large"})
    void thePiecesNameEveryModuleWithSuchTests(String suiteAndMark) throws Exception {
        String[] words = suiteAndMark.split(" ");
        String project = "cd '" + Path.of("../..").toAbsolutePath() + "' && ";
        String search = "grep -rlxE ' *%s' {.,tests}/*/src/test | cut -d/ -f2 | sort -u";
        List<String> marked =
                checkout.run(project + search.formatted(words[1].replaceAll("[()]", ".")))
                        .output()
                        .lines()
                        .toList();

        List<String> named =
                Files.readAllLines(Path.of("../system", words[0] + ".sh")).stream()
                        .filter(line -> line.startsWith("# piece: "))
                        .flatMap(line -> Stream.of(line.split(" ")).skip(5))
                        .toList();

        assertThat(named).isNotEmpty().containsExactlyInAnyOrderElementsOf(marked);
    }
}
