package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `setup` and `setupKey`, from a job's file to its log.
class SetupIT {
    private static Path folder;
    private static LiveProcess cluster;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        cluster = LiveProcess.start("up", folder, "--data-dir", "" + folder.resolve("data"));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        cluster.stop();
    }

    private static Shell.Ran follow(String job) throws IOException {
        Path file = Files.createTempFile(folder, "job", ".yaml");
        Files.writeString(file, "gpus: 0\ncpus: 0.1\nretries: 0\n" + job);
        return cluster.shell().run("submit", "--follow", file.toString());
    }

    private static String log(String job) throws IOException {
        Shell.Ran ran = follow(job);
        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        return ran.out() + ran.err();
    }

    @Test
    void anUploadIsInstalledAgainOnlyWhenAFileOfItsKeyChanges() throws IOException {
        Path code = Files.createDirectory(folder.resolve("code"));
        String job =
                """
                upload: %s
                setup: cp needs.txt $STOKER_SETUP_DIR
                setupKey: [needs.txt]
                run: cat $STOKER_SETUP_DIR/needs.txt
                """
                        .formatted(code);
        Files.writeString(code.resolve("needs.txt"), "torch\n");
        assertThat(log(job)).contains("running once", "torch");
        Files.writeString(code.resolve("train.py"), "edited");
        assertThat(log(job)).contains("skipped", "torch");
        Files.writeString(code.resolve("needs.txt"), "jax\n");
        assertThat(log(job)).contains("running once", "jax");
        Files.delete(code.resolve("needs.txt"));

        Shell.Ran missing = follow(job);

        assertThat(missing.code()).isNotZero();
        assertThat(missing.out() + missing.err()).contains("expected a file for 'needs.txt'");
    }

    @Test
    void theTasksOfASweepShareASetupThatSeesNoneOfTheirValues() throws IOException {
        Path seen = folder.resolve("seen");
        log(
                """
                matrix: {LR: [1, 2]}
                env: {OWN: kept, OUT: $STOKER_OUTPUT_DIR/a}
                setup: env >>%s; touch $STOKER_SETUP_DIR/a
                setupKey: []
                run: test -n "$LR$OUT"
                """
                        .formatted(seen));

        assertThat(Files.readAllLines(seen))
                .containsOnlyOnce("OWN=kept")
                .noneMatch(line ->
                        line.matches("(LR|OUT|RANK|MASTER_\\w+|PET_\\w+|CUDA_VISIBLE_DEVICES)=.*"))
                .noneMatch(line -> line.matches("STOKER_(?!SETUP_DIR|TMPDIR).*"));
    }

    @Test
    void aFailureInAPipelineEndsAnUncachedSetup() throws IOException {
        Shell.Ran ran = follow("setup: \"true\\nfalse | cat\"\nrun: echo trained");

        assertThat(ran.code()).isOne();
        assertThat(ran.out() + ran.err())
                .contains("setupKey", "line 2 failed with exit code 1: false | cat")
                .doesNotContain("trained");
    }

    @Test
    void theOptionNamesNoFileWithAnEmptyWord() {
        String[] words = {
            "run", "--setup", "touch $STOKER_SETUP_DIR/b", "--setup-key", "", "--", "true"
        };
        assertThat(cluster.shell().run(words).code()).isZero();

        Shell.Ran again = cluster.shell().run(words);

        assertThat(again.out() + again.err()).contains("skipped");
    }
}
