package io.stoker.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.simulator.edge.experiment.Experiments;
import io.stoker.simulator.edge.experiment.ProgressListener;
import io.stoker.simulator.edge.experiment.Result;
import io.stoker.simulator.edge.experiment.Simulation;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.report.JobRow;
import io.stoker.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A live cluster's jobs, as a trace and as the input of a plan.
@Slow
class ExportReplayIT {
    @TempDir private Path folder;

    @Test
    void anExportReplaysInTheOrderInWhichItsJobsRan() throws Exception {
        try (var lab = new TlsLab(folder)) {
            runJobsAndRestart(lab);
            Files.writeString(
                    folder.resolve("jobs.jsonl"), lab.run("c1", "jobs", "--all", "-o", "jsonl"));

            Result replay =
                    Simulation.run(
                            new Experiments(new TraceFolder(Optional.empty(), folder))
                                    .parse(
                                            "replay",
                                            "{cluster: {nodes: 1, gpus: 1}, workload: {trace: jobs.jsonl}}",
                                            "replay",
                                            folder,
                                            Map.of()),
                            ProgressListener.NONE);

            List<JobRow> jobs = replay.measures().jobs();
            assertThat(jobs)
                    .extracting(JobRow::name)
                    .startsWith("held", "after", "first")
                    .hasSize(5);
            assertThat(jobs)
                    .allMatch(job ->
                            job.state().equals("COMPLETED") && job.recordedWaitSeconds() >= 0);
            assertThat(jobs.get(2).queue()).isEqualTo("team");
            assertThat(jobs.get(0).startedSeconds())
                    .isGreaterThanOrEqualTo(jobs.get(2).finishedSeconds());
            assertThat(jobs.get(1).startedSeconds())
                    .isGreaterThanOrEqualTo(jobs.get(0).finishedSeconds());
            assertThat(jobs.get(4).startedSeconds())
                    .isGreaterThanOrEqualTo(jobs.get(3).finishedSeconds());
            assertThat(
                            lab.run(
                                    "c1",
                                    "plan",
                                    "--goal",
                                    "waitSeconds.p95<1m",
                                    "--vary",
                                    "nodes=1..3"))
                    .contains("meets the goal: 1 node.", "In the back-test");
            planForAQueue(lab);
        }
    }

    private void runJobsAndRestart(TlsLab lab) throws Exception {
        lab.controller("c1");
        lab.agent("n1", lab.token("c1"));
        lab.run("c1", "queue", "create", "team", "--weight", "2");
        for (String job :
                List.of(
                        "name: held, gpus: 1, held: true",
                        "name: after, gpus: 0, dependencies: 'afterok:1'",
                        "name: first, gpus: 1, queue: team",
                        "name: task, gpus: 0, array: 0-1%1")) {
            lab.run(
                    "c1",
                    "submit",
                    Files.writeString(
                                    folder.resolve("job.yaml"),
                                    "{%s, cpus: 0.1, run: sleep 1}".formatted(job))
                            .toString());
        }
        lab.run("c1", "wait", "3", "4");
        lab.run("c1", "release", "1");
        lab.run("c1", "wait", "2");
        lab.stop("c1");
        lab.controller("c1");
        TlsLab.await().until(() -> lab.shell("c1").run("job", "2").code() == 0);
    }

    private static void planForAQueue(TlsLab lab) {
        for (int job = 0; job < 3; job++) {
            lab.run(
                    "c1", "submit", "--gpus", "1", "--cpus", "0.1", "--time", "100h", "--", "sleep",
                    "1000");
        }
        assertThat(lab.run("c1", "plan", "--goal", "waitSeconds.p95<1m", "--vary", "nodes=1..5"))
                .contains("meets the goal: 3 nodes.");
    }
}
