package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.decide.JobAdmission;
import io.stoker.control.digest.StateDigest;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What is set on a queue binds the queues below it.
class NestedLimitsTest {

    private static final long HOUR = 3_600_000;

    private Theatre t = new Theatre();

    @BeforeEach
    void cluster() {
        t.now = Instant.parse("2028-02-28T00:00:00Z").toEpochMilli();
        t.joinReal("n0", 8, 0);
        set("lab/a");
        set("lab/deep/b");
        set("laboratory");
    }

    private void set(String queue, String... pairs) {
        var values = new TreeMap<String, String>();
        for (String pair : pairs) {
            values.put(pair.split("=")[0], pair.split("=")[1]);
        }
        QueueSpec known = t.state().queues().getOrDefault(queue, new QueueSpec(queue, false));
        t.ask(new Command.PutQueue(t.now, QueueSettings.merge(known, values), "ada"));
    }

    private static JobSpec job(String queue, String user, int gpus) {
        return JobSpec.builder("j")
                .queue(queue)
                .user(user)
                .worker(WorkerRequest.gpus(gpus).withHost(0, 100L * gpus))
                .build();
    }

    private long start(String queue, String user, int gpus) {
        long id = t.submit(job(queue, user, gpus));
        t.startAll(id);
        return id;
    }

    private JobState state(long id) {
        return t.state().jobImage(id).orElseThrow().state();
    }

    private PendingReason reason(long id) {
        return t.state().pending().reasonFor(id).orElseThrow();
    }

    private List<String> warnings(JobSpec job) {
        return JobAdmission.warnings(
                t.state(), new Command.SubmitJob(t.now, job, Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource({
        "maxGpuMilli=3000,QueueLimit",
        "maxJobsRunning=1,QueueLimit",
        "maxGpuMilliPerUser=3000,UserLimit",
        "maxJobsPerUser=1,UserLimit",
        "maxMemoryMib=300,QueueMemoryLimit"
    })
    void aLimitCountsAllQueuesBelow(String limit, String code) {
        long first = start("lab/a", "ada", 2);
        set("lab", limit);
        long second = t.submit(job("lab/deep/b", "ada", 2));
        long outside = t.submit(job("laboratory", "ada", 2));

        assertThat(reason(second).code()).isEqualTo(code);
        assertThat(reason(second).message()).contains("queue lab ");
        assertThat(state(outside)).isEqualTo(JobState.SCHEDULED);
        t.exit(first, 0, new WorkerExit(0, Cause.SUCCESS, ""));
        assertThat(state(second)).isEqualTo(JobState.SCHEDULED);
    }

    @Test
    void aUserAtHerLimitDelaysNobodyElseAndStartsWhenTheQueueAboveIsDeleted() {
        set("lab", "maxJobsPerUser=1");
        start("lab/a", "ada", 1);
        long ada = t.submit(job("lab/deep/b", "ada", 1));
        long bob = t.submit(job("lab/deep/b", "bob", 1));

        assertThat(List.of(state(ada), state(bob)))
                .containsExactly(JobState.PENDING, JobState.SCHEDULED);
        t.ask(new Command.DeleteQueue(t.now, "lab", "ada"));
        assertThat(state(ada)).isEqualTo(JobState.SCHEDULED);
    }

    @ParameterizedTest
    @CsvSource({
        "maxGpuMilli=4000,quotaGpuMilli=2000,quotaGpuMilli=2000",
        "maxJobsRunning=2,quotaGpuMilli=2000,quotaGpuMilli=2000",
        "maxMemoryMib=400,quotaGpuMilli=2000,quotaGpuMilli=2000",
        "maxGpuMilli=4000,tier=1,tier=0"
    })
    void aFullLimitAboveLeavesQuotasAndTiersInForce(String limit, String first, String second) {
        t.ask(
                new Command.SetPolicy(
                        t.now,
                        PolicySpec.DEFAULT.withPreemption("tier").withLendUnassigned(true),
                        "ada"));
        set("lab", limit);
        set("lab/a", first);
        set("lab/deep/b", second);
        long stays = start("lab/deep/b", "bob", 2);
        long yields = start("lab/deep/b", "bob", 2);
        long wanted = t.submit(job("lab/a", "ada", 2));
        assertThat(List.of(state(stays), state(yields), state(wanted)))
                .containsExactly(JobState.RUNNING, JobState.PENDING, JobState.PENDING);

        t.exit(yields, 0, new WorkerExit(143, Cause.PREEMPTED, ""));
        t.pass(HOUR / 60);
        assertThat(List.of(state(stays), state(yields), state(wanted)))
                .containsExactly(JobState.RUNNING, JobState.PENDING, JobState.SCHEDULED);
    }

    @Test
    void aPauseHoldsBelow() {
        set("lab", "paused=true");
        long waits = t.submit(job("lab/deep/b", "ada", 1));

        assertThat(state(waits)).isEqualTo(JobState.PENDING);
        set("lab", "paused=false");
        assertThat(state(waits)).isEqualTo(JobState.SCHEDULED);
    }

    @Test
    void aHardBudgetPaysForWhatRunsBelowAlreadyAndStopsIt() {
        long first = start("lab/a", "ada", 1);
        long second = start("lab/deep/b", "bob", 3);
        t.pass(HOUR);
        set("lab", "budgetGpuSeconds=" + 10 * HOUR, "budgetWindowSeconds=" + 24 * HOUR);
        t.pass(2 * HOUR - 1_000);
        assertThat(warnings(job("lab/a", "eve", 1))).isEmpty();
        t.pass(1_000);

        assertThat(warnings(job("lab/a", "eve", 1)))
                .containsExactly(
                        "80 % of the budget of queue lab is spent, 8.00 GPU-hours of 10.00 GPU-hours; it resets at 2028-02-29T00:00:00Z");
        t.pass(HOUR / 2 + 1);
        assertThat(List.of(state(first), state(second))).containsOnly(JobState.PENDING);
    }

    @Test
    void aBudgetPerUserCountsHerAcrossQueuesAndRestartsUntilTheMonthEnds() {
        set(
                "lab",
                "budgetPerUserGpuSeconds=" + 4 * HOUR,
                "budgetPerUserWindowSeconds=" + BudgetWindow.MONTH);
        long first = start("lab/a", "ada", 2);
        long bob = start("lab/a", "bob", 1);
        t.pass(HOUR);
        String digest = StateDigest.of(t.state().image());
        ClusterState restored = StateRestorer.restore(t.state().image());
        assertThat(StateDigest.of(restored.image())).isEqualTo(digest);
        t = new Theatre(restored, t.now);
        t.pass(HOUR + 1);
        assertThat(List.of(state(first), state(bob)))
                .containsExactly(JobState.PENDING, JobState.RUNNING);
        t.exit(first, 0, new WorkerExit(143, Cause.REQUEUED, ""));
        long second = t.submit(job("lab/deep/b", "ada", 1));

        assertThat(reason(second).message())
                .isEqualTo(
                        "user ada in queue lab has a budget of 4.00 GPU-hours, with 4.00 spent; the budget resets at 2028-03-01T00:00:00Z");
        assertThat(warnings(job("lab/a", "ada", 1)))
                .singleElement()
                .asString()
                .startsWith("100 % of the budget of user ada in queue lab");
        assertThat(warnings(job("lab/a", "bob", 1))).isEmpty();
        t.exit(bob, 0, new WorkerExit(0, Cause.SUCCESS, ""));
        t.pass(45 * HOUR);
        assertThat(state(second)).isEqualTo(JobState.PENDING);
        t.pass(HOUR);
        assertThat(state(second)).isEqualTo(JobState.SCHEDULED);
    }

    @Test
    void theLowestMaximumAboveHoldsUnlessTheQueueIsExempt() {
        set("lab", "admission.maxTimeSeconds=" + HOUR, "admission.maxPriority=500");
        set("lab/a", "admission.maxTimeSeconds=" + 9 * HOUR, "admission.maxPriority=900");
        QueueAdmission bound = QueueAdmission.of("lab/a", t.state().queues()::get);
        set("lab/a", "noInherit=max-time");

        assertThat(bound.maxTimeMillis()).isEqualTo(HOUR);
        assertThat(bound.maxPriority()).hasValue(500);
        assertThat(QueueAdmission.of("lab/a", t.state().queues()::get).maxTimeMillis())
                .isEqualTo(9 * HOUR);
    }

    @Test
    void waitingJobsCountAcrossTheQueuesBelow() {
        set("lab", "paused=true", "admission.maxWaitingPerUser=2");
        t.submit(job("lab/a", "ada", 1));
        t.submit(job("lab/deep/b", "ada", 1));
        JobSpec job = job("lab/a", "ada", 1);

        assertThat(t.ask(new Command.SubmitJob(t.now, job, Optional.empty())).toString())
                .contains("at most 2 waiting jobs of ada in lab, found 2");
    }
}
