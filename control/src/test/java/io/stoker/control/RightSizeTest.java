package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.size.Recommendation;
import io.stoker.control.size.UseProfile;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.RetryRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.worker.RunningWorker;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Recommendations, and what becomes of them.
class RightSizeTest {
    private static final WorkerExit OUT_OF_MEMORY =
            new WorkerExit(137, Cause.OUT_OF_MEMORY, "the kernel killed it");
    private static final WorkerExit FAILED = new WorkerExit(1, Cause.USER_ERROR, "exit code 1");
    private static final Recommendation SMALL =
            new Recommendation(new WorkerSize(1_000, 500, 300), 600_000);

    private final Theatre theatre = new Theatre();

    @BeforeEach
    void join() {
        theatre.join(
                NodeSpec.simulated("n", 2, "H100")
                        .withRealm(Realm.REAL)
                        .withCapacity(8_000, 2_600));
    }

    private static JobSpec job(String resources, int workers) {
        JobSpec job =
                PoolStage.gang(workers, 1)
                        .withWorker(WorkerRequest.gpus(1).withHost(4_000, 1_000))
                        .withRetries(new RetryRules(9, 0, 0));
        return resources.isEmpty()
                ? job
                : job.withLabels(new TreeMap<>(Map.of(WorkerSize.LABEL, resources)));
    }

    /// {@return what the next attempt holds}
    private WorkerSize after(long job, WorkerExit exit) {
        theatre.startAll(job);
        long epoch = theatre.epochOf(job);
        for (int rank = 0; rank < theatre.job(job).spec().workers(); rank++) {
            theatre.ask(new Command.ReportWorkerExited(theatre.now, job, epoch, rank, exit));
        }
        theatre.pass(1_000);
        Allocation held =
                theatre.job(job).liveAttempt().orElseThrow().workers().getFirst().allocation();
        return new WorkerSize(held.cpuMilli(), held.memoryMib(), held.milliEach());
    }

    @Test
    void theProfileTakesTheNinetiethPercentileOfCpuAndThePeakOfMemory() {
        var profile = new UseProfile();
        for (int second = 1; second <= 1_000; second++) {
            profile.cpu(second * 1_000L, 1_000, second % 20 == 0 ? 16 : 2);
            profile.memory(second * 1_000L, second == 7 ? 1_000 : 400);
            profile.gpu(second * 1_000L, 1_000, 0.1, 0.3);
        }
        Recommendation found = profile.recommendation();

        assertThat(found.size().cpuMilli()).isBetween(2_300, 2_420);
        assertThat(found.size().memoryMib()).isEqualTo(1_150);
        assertThat(found.size().gpuMilli()).isEqualTo(350);
        assertThat(found.measuredMillis()).isEqualTo(1_000_000);

        long later = 9 * 86_400_000L;
        for (int second = 0; second < 100; second++) {
            profile.cpu(later + second * 1_000L, 1_000, 1);
            profile.memory(later, 400);
        }
        assertThat(profile.recommendation().size().cpuMilli()).isBetween(1_150, 1_210);
        assertThat(profile.recommendation().size().memoryMib()).isEqualTo(460);
    }

    @ParameterizedTest
    @CsvSource({
        "'', 600000, 4000, 1000, 1000",
        "memory, 600000, 4000, 500, 1000",
        "'cpus,memory,gpus', 600000, 1000, 500, 300",
        "'cpus,memory,gpus', 60000, 4000, 1000, 1000"
    })
    void theNextAttemptGetsWhatTheJobOptedInForOnceItWasMeasuredLongEnough(
            String resources, long measuredMillis, int cpuMilli, long memoryMib, int gpuMilli) {
        long job = theatre.submit(job(resources, 1));
        theatre.step(new Input.UseMeasured(job, new Recommendation(SMALL.size(), measuredMillis)));

        assertThat(after(job, FAILED)).isEqualTo(new WorkerSize(cpuMilli, memoryMib, gpuMilli));
    }

    @Test
    void outOfMemoryRaisesMemoryUntilTheGangFillsTheCluster() {
        long job = theatre.submit(job("memory", 2));

        assertThat(after(job, OUT_OF_MEMORY).memoryMib()).isEqualTo(1_200);
        assertThat(after(job, OUT_OF_MEMORY).memoryMib()).isEqualTo(1_300);
        assertThat(after(job, OUT_OF_MEMORY).memoryMib()).isEqualTo(1_300);
        assertThat(StateRestorer.restore(theatre.state().image()).digest())
                .isEqualTo(theatre.state().digest());
    }

    @Test
    void runningOutOfALoweredRequestUsesNoRetry() {
        long job = theatre.submit(job("memory", 1).withRetries(new RetryRules(1, 0, 0)));
        theatre.step(new Input.UseMeasured(job, SMALL));
        assertThat(after(job, FAILED).memoryMib()).isEqualTo(500);

        assertThat(after(job, OUT_OF_MEMORY).memoryMib()).isEqualTo(1_000);

        theatre.startAll(job);
        theatre.exit(job, 0, OUT_OF_MEMORY);
        assertThat(theatre.stateOf(job)).isEqualTo(JobState.FAILED);
    }

    @Test
    void aRequestThatWasLoweredTooFarReturnsAtOnceAndStays() {
        long job = theatre.submit(job("memory,gpus", 1));
        theatre.step(new Input.UseMeasured(job, SMALL));
        assertThat(after(job, FAILED)).isEqualTo(new WorkerSize(4_000, 500, 300));
        assertThat(
                        after(
                                job,
                                new WorkerExit(
                                        1,
                                        Cause.OUT_OF_MEMORY,
                                        "it got no more memory: torch.OutOfMemoryError")))
                .isEqualTo(new WorkerSize(4_000, 500, 1_000));
        assertThat(after(job, OUT_OF_MEMORY)).isEqualTo(new WorkerSize(4_000, 1_000, 1_000));
        assertThat(after(job, FAILED)).isEqualTo(new WorkerSize(4_000, 1_000, 1_000));
    }

    @Test
    void aReplicaThatRunsOutOfMemoryStartsARolloutWithMore() {
        theatre.ask(
                new ServiceCommand.PutService(
                        theatre.now, ServiceSpec.of(job("memory", 1)), "ada", Optional.empty()));
        long replica =
                theatre.state().services().get("gang").status().replicas().getFirst().jobId();
        theatre.startAll(replica);
        theatre.exit(replica, 0, OUT_OF_MEMORY);
        theatre.pass(30_000);

        Service service = theatre.state().services().get("gang");
        assertThat(service.status().target()).isEqualTo(2);
        assertThat(
                        theatre.job(service.status().replicas().getLast().jobId())
                                .spec()
                                .worker()
                                .memoryMib())
                .isEqualTo(1_200);
    }

    @Test
    void nothingGrowsBeyondTheSizeThatTheSiteHasAccepted() {
        long job =
                theatre.submit(
                        new WorkerSize(4_000, 1_100, 1_000).asCeilingOf(job("cpus,memory", 1)));
        theatre.startAll(job);
        var worker = new RunningWorker(job, theatre.epochOf(job), 0);
        theatre.step(new Input.WorkerUsed(worker, 0, 500));
        theatre.pass(10_000);
        theatre.step(new Input.WorkerUsed(worker, 40_000, 950));
        theatre.pass(1_000);

        assertThat(theatre.job(job).liveAttempt().orElseThrow().workers().getFirst().allocation())
                .returns(1_100L, Allocation::memoryMib)
                .returns(4_000, Allocation::cpuMilli);
        assertThat(after(job, OUT_OF_MEMORY).memoryMib()).isEqualTo(1_100);
    }
}
