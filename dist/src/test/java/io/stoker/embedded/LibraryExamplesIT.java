package io.stoker.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.stoker.testing.Slow;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs the examples as a user would: each as a program of its own, in their folder.
@Timeout(180)
class LibraryExamplesIT {
    private static String run(String example) throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Xmx1g",
                                "-cp",
                                System.getProperty("java.class.path"),
                                "src/" + example + ".java")
                        .directory(Path.of("../examples/library").toFile())
                        .redirectErrorStream(true)
                        .start();
        try {
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @Slow
    void basicUse() throws Exception {
        assertThat(run("Basic"))
                .contains(
                        "job 1: attempt 1 runs",
                        "(llama-70b, simulated) is COMPLETED",
                        "(small-cnn) is COMPLETED");
    }

    @Test
    @Slow
    void faultToleranceSavesMostOfTheLostWork() throws Exception {
        List<Double> lost =
                Pattern.compile("(?:2 attempts|replace: .* 1 attempt), .* ([0-9.]+) of them lost")
                        .matcher(run("Faults"))
                        .results()
                        .map(match -> Double.valueOf(match.group(1)))
                        .toList();
        assertThat(lost.getFirst()).as("32 GPUs for 8 hours").isCloseTo(256, within(2.0));
        assertThat(lost.get(1)).isLessThan(lost.getFirst() / 2);
        assertThat(lost.get(2))
                .as("a start, a lease, a start and a load")
                .isCloseTo(32 * (30 + 8 + 30 + 120) / 3_600.0, within(0.1));
    }

    @Test
    @Slow
    void optimisation() throws Exception {
        assertThat(run("Optimisation")).contains("choose 2048 GPUs");
    }

    /// 90 epochs of 1,281,167 images at 24.6e9 operations take 28 s, after a start of 30 s.
    @Test
    @Slow
    void resnetOnImagenet() throws Exception {
        assertThat(run("Resiliency")).contains("(resnet50, simulated) is COMPLETED after 58s");
    }
}
