package io.stoker.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.order.Orders;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.queue.Promises;
import io.stoker.scheduler.state.SchedulerState;
import io.stoker.testing.Slow;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A node of 8 GPUs, of which 6 are held until t=100. The first job wants all 8. Behind it wait
/// many unlike jobs that would delay it, and last one that ends in time.
@Slow
class CycleBudgetTest {
    private static final int LONG_JOBS = 60_000;
    private static final long SHORT_JOB = LONG_JOBS + 2;
    private static final long NOW = 1;

    private static PendingJob job(long id, int gpus, long memoryMib, long runs) {
        WorkerRequest worker = WorkerRequest.gpus(gpus).withHost(0, memoryMib);
        return Clusters.job(id, Clusters.spec(1, worker).withTime(new TimeRules(0, 0, 0, runs)));
    }

    /// @param limited whether the queue has a budget, so that each shape must have its turn
    private static SchedulerState cluster(boolean limited) {
        return cluster(limited, LONG_JOBS);
    }

    /// Each long job is shorter than the one before, and so gets a turn within its shape too.
    private static SchedulerState cluster(boolean limited, int shapes) {
        SchedulerState state =
                SchedulerState.of(Clusters.queue(job(1, 8, 1, 1_000_000)), Clusters.eights(1));
        Allocation held = Clusters.whole(0, 0, 6);
        state.free().allocate(held);
        state.running().placed(job(SHORT_JOB + 1, 6, 0, 100), 1, 0, List.of(held));
        for (int i = 0; i < LONG_JOBS; i++) {
            state.pending().add(job(i + 2, 1, 1 + i % shapes, 100_000 - i));
        }
        state.pending().add(job(SHORT_JOB, 1, LONG_JOBS + 1, 50));
        state.define(
                new QueueSpec(job(1, 1, 1, 1).spec().queue(), false)
                        .withBudget(
                                limited ? QueueSpec.MAX_BUDGET_GPU_MILLIS : 0,
                                limited ? QueueSpec.MAX_WINDOW_MILLIS : 0));
        return state;
    }

    private static CyclePlan plan(SchedulerState state, String backfill) {
        return Planner.plan(state, Clusters.PLAIN.withBackfill(backfill), _ -> false, NOW, 99);
    }

    @ParameterizedTest
    @ValueSource(strings = {"easy", "conservative"})
    void jobsThatCannotStartAreNotLookedAt(String backfill) {
        CyclePlan cycle = plan(cluster(false), backfill);

        assertThat(Clusters.placed(cycle)).containsExactly(SHORT_JOB);
        assertThat(cycle.report().considered()).isLessThan(110);
        assertThat(cycle.againAt()).isZero();
        assertThat(cycle.report().reasonFor(5_002, job(5_002, 1, 5_001, 6_000).spec(), List.of()))
                .contains(new PendingReason.Priority(1));
    }

    @ParameterizedTest
    @CsvSource({
        "easy,false,60000",
        "easy,true,60000",
        "easy,false,100",
        "conservative,false,100",
        "conservative,true,60000"
    })
    void aCycleEndsAtItsBudgetAndTheNextGoesOn(String backfill, boolean disturbed, int shapes) {
        SchedulerState state = cluster(true, shapes);
        int cycles = 0;
        CyclePlan cycle;
        do {
            if (disturbed) {
                state.free().stir();
            }
            cycle = plan(state, backfill);
            assertThat(cycle.report().work()).isLessThan(CycleBudget.STEPS + 1_000);
            assertThat(++cycles).isLessThan(12);
        } while (cycle.plan().isEmpty() && cycle.againAt() == NOW);

        assertThat(cycles).isGreaterThan(1);
        assertThat(Clusters.placed(cycle)).containsExactly(SHORT_JOB);
        // A job that was jumped over may have room since the cluster changed.
        assertThat(cycle.againAt()).isEqualTo(disturbed ? NOW : 0);
    }

    /// One realm is in the middle of a round when the other begins, so their rounds end in turns.
    @Test
    void twoRealmsOverTheBudgetStopPlanning() {
        SchedulerState state = cluster(true);
        state.pending().remove(SHORT_JOB);
        state.free()
                .addNode(
                        1,
                        Clusters.node(Clusters.gpus(8, "H100", 80_000), 8_000, 1 << 20).toBuilder()
                                .name("real")
                                .realm(Realm.REAL)
                                .build());
        Allocation held = Clusters.whole(1, 0, 6);
        state.free().allocate(held);
        long first = 1_000_000;
        state.running().placed(real(job(first - 1, 6, 0, 100)), 2, 0, List.of(held));
        assertThat(plan(state, "easy").againAt()).isEqualTo(NOW);
        for (int i = 0; i < LONG_JOBS; i++) {
            state.pending().add(real(job(first + i, i == 0 ? 8 : 1, 1 + i, 1_000 + i)));
        }
        int cycles = 1;
        while (plan(state, "easy").againAt() == NOW) {
            assertThat(++cycles).isLessThan(12);
        }
        assertThat(cycles).isGreaterThan(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fair", "multifactor"})
    void readingTheSharesOfQueuesIsWork(String order) {
        SchedulerState state = SchedulerState.of(Clusters.queue(), Clusters.eights(1));
        PolicySpec policy = Clusters.PLAIN.withOrder(order);
        state.pending().setPolicy(policy);
        for (int i = 0; i < 500; i++) {
            state.define(new QueueSpec("d" + i % 2 + "/q" + i, false));
        }
        state.pending()
                .add(Clusters.job(1, Clusters.spec(1, 1).toBuilder().queue("d0/q0").build()));
        state.pending()
                .add(Clusters.job(2, Clusters.spec(1, 1).toBuilder().queue("d1/q1").build()));

        assertThat(Planner.plan(state, policy, _ -> false, NOW, 99).report().work())
                .isBetween(500L, 600L);
    }

    /// Each waiting gang reads the 800 that fill the quota, and finds that they hold too little.
    @Test
    void searchesInsideAQuotaEndAtTheBudget() {
        SchedulerState state =
                SchedulerState.of(new PendingQueue(new Orders.Priority(0)), Clusters.eights(200));
        JobSpec small = Clusters.spec(1, 1);
        state.define(new QueueSpec(small.queue(), false).withQuota(800_000));
        for (int i = 0; i < 800; i++) {
            Allocation held = Clusters.whole(i / 8, i % 8, 1);
            state.free().allocate(held);
            state.running()
                    .placed(
                            new PendingJob(1 + i, small, 100, 0, List.of()),
                            1 + i,
                            0,
                            List.of(held));
        }
        for (int i = 0; i < 400; i++) {
            state.pending()
                    .add(new PendingJob(1_000 + i, Clusters.spec(801 + i, 1), 900, 0, List.of()));
        }
        state.pending().add(new PendingJob(2_000, small, 800, 0, List.of()));
        PolicySpec policy =
                Clusters.PLAIN
                        .withOrder("priority")
                        .withBackfill("easy")
                        .withPreemption("priority");

        CyclePlan first = Planner.plan(state, policy, _ -> false, NOW, 99);

        assertThat(first.report().work()).isBetween(CycleBudget.STEPS, CycleBudget.STEPS + 2_000);
        assertThat(first.againAt()).isEqualTo(NOW);
        assertThat(Stream.generate(() -> Planner.plan(state, policy, _ -> false, NOW, 99)).limit(3))
                .anyMatch(later -> later.plan().evictions().size() == 1);
    }

    private static PendingJob real(PendingJob job) {
        return Clusters.job(job.jobId(), job.spec().withRealm(Realm.REAL));
    }

    @Test
    void theDepthSaysHowManyJobsArePromisedAStart() {
        SchedulerState state = cluster(false);

        Planner.plan(
                state,
                Clusters.PLAIN.withBackfill("conservative").withBackfillDepth(7),
                _ -> false,
                NOW,
                99);

        assertThat(state.pending().promises().all(Realm.SIMULATED))
                .extracting(Promises.Promise::jobId)
                .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L);
    }
}
