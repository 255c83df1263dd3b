package io.stoker.server.api.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.server.http.TestCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SharedCardNoteTest {
    private static final JobSpec HALVES =
            JobSpec.named("job")
                    .withWorkers(2)
                    .withWorker(new WorkerRequest(new GpuRequest(1, 500, 0, List.of()), 0, 0));

    private static String why(JobSpec job, int gpus) {
        try (var cluster = new TestCluster()) {
            cluster.join("n1", Realm.REAL, gpus);
            cluster.ask(at -> new Command.SubmitJob(at, job, Optional.empty()));
            cluster.untilRunning(1);
            return new WhyShape(cluster.controller())
                    .why(
                            cluster.controller().views().job(1).orElseThrow(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty())
                    .summary();
        }
    }

    @Test
    void whyNamesNcclOnlyWhereWorkersShareACard() {
        assertThat(why(HALVES, 1)).contains("workers of attempt 1 got the same GPU on n1", "NCCL");
        assertThat(why(HALVES, 2)).doesNotContain("NCCL");
    }

    @Test
    void whyNamesNcclWhereAWorkerHasMoreRanksThanGpus() {
        assertThat(why(HALVES.withLaunch(new LaunchRules(LaunchRules.Launcher.RANKS, 2)), 2))
                .contains("lower `ranksPerWorker` to 1");
    }
}
