package io.stoker.simulator.edge.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stoker.simulator.workload.RecordedJob;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each file in `job-tables` has the columns of a public log and made-up rows. Its first job was
/// submitted a minute before it ran for ten minutes on 16 GPUs.
class PublicTablesTest {
    @TempDir private Path folder;

    private Path sample(String name) throws IOException {
        Path file = folder.resolve("FILE");
        try (InputStream bytes =
                PublicTablesTest.class.getResourceAsStream("/job-tables/" + name)) {
            Files.copy(bytes, file);
        }
        return file;
    }

    private static RecordedJob first(Path file) {
        return TraceSource.of(file, Optional.empty(), Map.of()).recorded("").rows().getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "helios.csv, 0",
        "acme.csv, 0",
        "supercloud.csv, 60",
        "pbs.csv, 60",
        "qstat.csv, 60",
        "bjobs.txt, 60"
    })
    void readsTheTableAsItIs(String name, long limitMinutes) throws IOException {
        RecordedJob job = first(sample(name));

        assertThat(job.user()).isEqualTo("u1");
        assertThat(job.gpus()).isEqualTo(16);
        assertThat(job.details().request().workers()).isEqualTo(2);
        assertThat(job.runMillis()).isEqualTo(600_000);
        assertThat(job.details().waitMillis()).isEqualTo(60_000);
        assertThat(job.limitMillis()).isEqualTo(limitMinutes * 60_000);
    }

    @ParameterizedTest
    @CsvSource({"philly.json, 60000", "pbs-accounting.txt, 60000", "pai.csv, -1"})
    void readsWhatTheCommandInItsErrorWrites(String name, long waitMillis)
            throws IOException, InterruptedException {
        Path file = sample(name);
        String command = String.valueOf(catchThrowable(() -> first(file))).split("`")[1];

        int exit =
                new ProcessBuilder("sh", "-c", command)
                        .directory(folder.toFile())
                        .start()
                        .waitFor();
        assumeTrue(exit != 127, "needs jq and awk");
        assertThat(exit).as(command).isZero();

        RecordedJob job = first(folder.resolve("jobs.csv"));
        assertThat(job.submitMillis()).isZero();
        assertThat(job.gpus()).isEqualTo(16);
        assertThat(job.runMillis()).isEqualTo(600_000);
        assertThat(job.details().waitMillis()).isEqualTo(waitMillis);
    }

    @Test
    void asksLsfForTheYear() throws IOException {
        Path file = sample("bjobs.txt");
        Files.writeString(file, Files.readString(file).replace(":00 2026", ""));

        assertThatThrownBy(() -> first(file)).hasMessageContaining("LSB_DISPLAY_YEAR");
    }
}
