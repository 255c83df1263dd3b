package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.cli.core.ExitCode;
import io.stoker.dist.Shell;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TraceTest {

    private static final String SACCT =
            """
            JobID|User|Submit|Elapsed|Timelimit|State|AllocTRES
            7|ana|2026-03-02T09:00:00|01:00:00|02:00:00|COMPLETED|gres/gpu=16
            7.batch||2026-03-02T09:00:00|01:00:00||COMPLETED|
            8|bo|2026-03-02T10:00:00|00:30:00|UNLIMITED|FAILED|gres/gpu=1
            9|bo|2026-03-02T10:00:00|00:30:00|UNLIMITED|COMPLETED|node=1
            10|bo|2026-03-02T11:00:00|00:30:00|UNLIMITED|COMPLETED|gres/gpu=1
            """;

    @TempDir private Path folder;
    private Shell shell;

    @BeforeEach
    void write() throws IOException {
        shell = new Shell(folder);
        Files.writeString(folder.resolve("slurm.txt"), SACCT);
    }

    @Test
    void sumsUpATraceForPeopleAndForScripts() throws IOException {
        Shell.Ran ran = shell.run("trace", "inspect", "slurm.txt", "--html", "trace.html");

        assertThat(ran.out()).contains("sacct, 3 jobs, over 2h from 2026-03-02 09:00 UTC", "2x8");
        assertThat(ran.err())
                .contains("1 of 4 rows left out")
                .contains("first in line 5: AllocTRES");
        assertThat(Files.readString(folder.resolve("trace.html")))
                .contains("<svg", "GPUs at work if every job could start at once", "ana");

        Json json = JsonReader.read(shell.run("trace", "inspect", "slurm.txt", "-o", "json").out());
        assertThat(json.at("jobs").whole()).isEqualTo(3);
        assertThat(json.at("gpuHours").number()).isEqualTo(17);
        assertThat(json.at("leftOut").items()).hasSize(1);
    }

    @Test
    void convertsToAPlainTraceThatReadsTheSame() {
        Shell.Ran ran = shell.run("trace", "convert", "slurm.txt", "--out", "jobs.csv");

        assertThat(ran.code()).as(ran.err()).isZero();
        String plain = shell.run("trace", "convert", "jobs.csv").out();
        assertThat(plain)
                .contains("0,job-7,2,8,,3600,500,,ana,7200")
                .contains("7200,job-10,1,1,,1800,500,,bo,");
    }

    @Test
    void fitsAnExperimentThatRuns() {
        Shell.Ran ran = shell.run("trace", "fit", "slurm.txt", "--out", "like.yaml");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.err()).contains("run time, s").contains("DISTANCE");
        Shell.Ran run = shell.run("simulate", "like.yaml", "-o", "json");
        assertThat(JsonReader.read(run.out()).at("jobsCompleted").whole()).isEqualTo(3);
    }

    @Test
    void saysWhatIsWrongWithATrace() throws IOException {
        Files.writeString(folder.resolve("notes.txt"), "dear diary\n");

        Shell.Ran unknown = shell.run("trace", "inspect", "notes.txt");
        assertThat(unknown.code()).isEqualTo(ExitCode.USAGE);
        assertThat(unknown.err()).contains("no known format").contains("dear diary");
        assertThat(shell.run("trace", "inspect", "notes.txt", "--from", "sact").err())
                .contains("--from: expected one of")
                .contains("sacct");
        assertThat(shell.run("trace", "fit", "notes.txt", "--from", "sacct").err())
                .contains("a column for submit");
        assertThat(shell.run("trace", "convert", "gone.csv").code()).isEqualTo(ExitCode.NOT_FOUND);
        Files.createDirectory(folder.resolve("empty"));
        assertThat(shell.run("trace", "convert", "empty").err()).contains("empty");
    }

    @Test
    void detailsStandBetweenTheEarlierColumnsAndCanBeLeftOut() throws IOException {
        Files.writeString(
                folder.resolve("slurm.txt"), SACCT.replace("gres/gpu=16", "cpu=8,gres/gpu=16"));

        assertThat(shell.run("trace", "convert", "slurm.txt").out().lines())
                .contains("0,job-7,2,8,,3600,500,,,,,4000m,,,,,,ana,7200");
        assertThat(shell.run("trace", "convert", "slurm.txt", "--no-details").out().lines())
                .contains("0,job-7,2,8,,3600,500,,ana,7200");
    }

    @Test
    void takesColumnsAsItPrintsThem() throws IOException {
        Files.writeString(folder.resolve("own.csv"), "came,took,gpus\n5,2,4\n");

        assertThat(
                        shell.run(
                                        "trace",
                                        "convert",
                                        "own.csv",
                                        "--columns",
                                        "submit=came, duration=took:min")
                                .out())
                .contains("5,job-1,1,4,,120,");
    }
}
