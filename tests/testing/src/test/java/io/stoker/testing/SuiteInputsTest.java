package io.stoker.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A suite runs again exactly when something that can affect it has changed.
class SuiteInputsTest {

    private static final String SYSTEM = "./verify --no-install --system ";

    private Checkout checkout;

    @BeforeEach
    void create(@TempDir Path folder) throws Exception {
        checkout = new Checkout(folder);
    }

    @Test
    void eachChangeMakesDueTheSuitesThatItCanAffect() throws Exception {
        checkout.suite("junit", "# reads: */src/test/java", "");
        checkout.suite("narrow", "# only: all agent", "");
        checkout.suite("plain", "", ": 'lab.md'");
        checkout.script("model/src/main/A.java", "");
        checkout.commit();
        assertThat(checkout.run(SYSTEM).code()).isZero();

        assertThat(dueAfter("add README.md; add docs/start/other.md; add .ci/lint")).isEmpty();
        assertThat(dueAfter("add tests/rules/src/test/java/A.java")).containsOnly("junit");
        assertThat(dueAfter("add tests/system/plain.sh")).containsOnly("plain");
        assertThat(dueAfter("add docs/operate/lab.md")).containsOnly("junit", "plain");
        assertThat(dueAfter("add a-new-kind-of-file")).containsOnly("junit", "plain");
        assertThat(dueAfter("rm model/src/main/A.java")).containsOnly("junit", "plain");
        assertThat(dueAfter("chmod -x model/src/main/A.java")).containsOnly("junit", "plain");
        assertThat(dueAfter("add agent/pom.xml")).hasSize(3);
        assertThat(dueAfter("export STOKER_LAUNCHER=other")).hasSize(3);
        assertThat(dueAfter("add \"$STOKER_CACHE/release\"")).as("another JDK").hasSize(3);
    }

    @Test
    void aPassOutlivesItsCommitButNotAllOrTheSuitesName() throws Exception {
        checkout.suite("a", "", "");
        checkout.run(SYSTEM);
        checkout.commit();

        assertThat(checkout.run(SYSTEM).output())
                .contains("has passed with the same inputs (--all runs it): a", "green")
                .doesNotContain("ok      a");
        assertThat(checkout.run(SYSTEM + "--all").output()).contains("ok      a");
        assertThat(checkout.run(SYSTEM + "a").output()).contains("ok      a");
    }

    @Test
    void aFailureWithdrawsAPassOnTheSameInputs() throws Exception {
        checkout.suite("a", "", "mkdir target/once");
        assertThat(checkout.run(SYSTEM).code()).isZero();
        assertThat(checkout.run(SYSTEM + "a").code()).isOne();

        assertThat(due("")).containsOnly("a");
    }

    @Test
    void aPassThatSkippedAPartDoesNotCount() throws Exception {
        checkout.suite("a", "", "lacks 'no browser'");
        assertThat(checkout.run(SYSTEM).code()).isZero();

        assertThat(due("")).containsOnly("a");
    }

    @Test
    void aPassDuringWhichAFileChangedDoesNotCount() throws Exception {
        checkout.suite("a", "", "touch edited");
        assertThat(checkout.run(SYSTEM).code()).isZero();

        assertThat(due("")).containsOnly("a");
        assertThat(due("rm edited;")).containsOnly("a");
    }

    @Test
    void outsideARepositoryNothingIsSkipped() throws Exception {
        checkout.suite("a", "", "");
        assertThat(checkout.run("rm -rf .git && " + SYSTEM).code()).isZero();

        assertThat(due("")).containsOnly("a");
    }

    @Test
    void aSuiteThatRunsJavaTestsNamesThemAsInputs() throws Exception {
        String search =
                "cd '%s' && grep -lE '^[^#]*(ci/junit|run_tagged |mvn |pitest)' *.sh | grep -vx lib.sh"
                        .formatted(Path.of("../system").toAbsolutePath());

        assertThat(checkout.run(search).output()).contains("real-parts.sh");
        assertThat(
                        checkout.run(search + " | xargs grep -LE '^# (reads: .*src/test|only: )'")
                                .output())
                .isEmpty();
    }

    private List<String> dueAfter(String change) throws Exception {
        String add = "add() { mkdir -p \"$(dirname \"$1\")\" && echo >>\"$1\"; }; ";
        List<String> due = due(add + change + ";");
        assertThat(checkout.run("git checkout -q . && git clean -qfd").code()).isZero();
        return due;
    }

    private List<String> due(String before) throws Exception {
        return checkout.run(before + " ./verify --plan")
                .output()
                .lines()
                .filter(line -> !line.contains(" unchanged "))
                .map(line -> line.split(" ")[0])
                .toList();
    }
}
