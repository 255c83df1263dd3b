package io.stoker.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.generator.Draws;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.order.Orders;
import io.stoker.scheduler.queue.PendingQueue;
import io.stoker.scheduler.state.SchedulerState;
import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import io.stoker.testing.Slow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LaneFeedTest {
    private static final int EACH_TURN = -1;

    private static JobSpec spec(int workers, int gpus, long runs) {
        return Clusters.spec(workers, gpus).withTime(new TimeRules(0, 0, 0, runs));
    }

    /// With an order of its own, here the cluster's, each shape takes its turn.
    private static QueueSpec queue(int limit) {
        var queue = new QueueSpec(spec(1, 1, 1).queue(), false);
        return limit == EACH_TURN
                ? queue.toBuilder().order("fifo").build()
                : queue.withLimits(0, limit);
    }

    private static List<GangPlacement> starts(
            List<PendingJob> jobs, PolicySpec policy, int limit, int windows) {
        NodeSpec node = Clusters.node(Clusters.gpus(8, "H100", 80_000), 64_000, 64);
        Rehearsal rehearsal = new Rehearsal(Collections.nCopies(6, node));
        rehearsal.state.define(queue(limit));
        for (int i = 0; i < windows; i++) {
            rehearsal.state.reserve(
                    Clusters.window("w" + i, i % 2 == 0, 1_500L * (i + 1), 60_000, "", i));
        }
        List<GangPlacement> starts = new ArrayList<>();
        rehearsal.run(jobs, policy, 60, (_, cycle) -> starts.addAll(cycle.plan().placements()));
        return starts;
    }

    @Seeded
    @ParameterizedTest
    @CsvSource({"easy,4,0", "easy,3,2", "conservative,1,0"})
    @Slow
    void leavingShapesOutChangesNoStart(String backfill, int seeds, int windows) {
        PolicySpec policy = Clusters.PLAIN.withBackfill(backfill).withBackfillDepth(5);
        for (long seed = Seeds.of(0); seed < Seeds.of(Seeds.count(seeds)); seed++) {
            Draws draws = Draws.stream(seed, "lanes");
            List<PendingJob> jobs = new ArrayList<>();
            for (int id = 1; id <= 400; id++) {
                int gpus = 1 + draws.below(2);
                JobSpec spec = spec(draws.happens(0.15) ? 12 : 1, gpus, draws.between(10, 1_000));
                WorkerRequest worker =
                        spec.worker()
                                .withHost(4_000 * (1 + draws.below(5)), 4 * (1 + draws.below(5)));
                jobs.add(
                        new PendingJob(
                                id,
                                spec.toBuilder().worker(worker).build(),
                                500,
                                1 + id / 4,
                                List.of()));
            }

            assertThat(starts(jobs, policy, 0, windows))
                    .as("seed %d", seed)
                    .hasSize(jobs.size())
                    .isEqualTo(starts(jobs, policy, 1_000, windows))
                    .isEqualTo(starts(jobs, policy, EACH_TURN, windows));
        }
    }

    /// Forty users with a limit each, so that most jobs have a shape of their own.
    private static List<GangPlacement> startsOfUsers(long seed, PolicySpec policy, int limit) {
        Draws draws = Draws.stream(seed, "users");
        List<PendingJob> jobs = new ArrayList<>();
        for (int id = 1; id <= 200; id++) {
            int workers = draws.happens(0.15) ? 2 + draws.below(3) : 1;
            JobSpec spec = spec(workers, 1 << draws.below(4), draws.between(10, 1_000));
            spec = spec.toBuilder().user("u" + draws.below(40)).build();
            jobs.add(new PendingJob(id, spec, 500, 1 + id / 4, List.of()));
        }
        var rehearsal = new Rehearsal(Collections.nCopies(6, NodeSpec.simulated("n", 8, "H100")));
        rehearsal.state.setPolicy(policy);
        rehearsal.state.define(queue(limit).withUserLimits(0, 2));
        List<GangPlacement> starts = new ArrayList<>();
        rehearsal.run(jobs, policy, 60, (_, cycle) -> starts.addAll(cycle.plan().placements()));
        return starts;
    }

    @Seeded
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavingOutTheTurnsAfterTheLastStartChangesNoStart(boolean shares) {
        PolicySpec policy = Clusters.PLAIN.withBackfill("easy").withUserShare(shares);
        for (long seed = Seeds.of(0); seed < Seeds.of(Seeds.count(10)); seed++) {
            assertThat(startsOfUsers(seed, policy, 0))
                    .as("seed %d", seed)
                    .hasSize(200)
                    .isEqualTo(startsOfUsers(seed, policy, EACH_TURN));
        }
    }

    @Test
    void aFullClusterGivesShortJobsNoTurn() {
        SchedulerState state =
                SchedulerState.of(new PendingQueue(Clusters.FIFO), Clusters.eights(1));
        state.define(queue(0).withUserLimits(0, 1));
        run(state, 9_000, 500, Clusters.whole(0, 0, 8));
        for (int id = 1; id <= 2_000; id++) {
            state.pending().add(Clusters.job(id, spec(1, 1, 5).toBuilder().user("u" + id).build()));
        }

        CyclePlan cycle =
                Planner.plan(state, Clusters.PLAIN.withBackfill("easy"), _ -> false, 10, 99);

        assertThat(cycle.report().work()).isLessThan(100 * CycleBudget.TURN_WORK);
        assertThat(state.pending().reasonFor(2_000))
                .containsInstanceOf(PendingReason.Resources.class);
    }

    @Seeded
    @Test
    void leavingOutFailedSearchesChangesNoPreemption() {
        int evictions = 0;
        int leftOut = 0;
        for (long seed = Seeds.of(0); seed < Seeds.of(Seeds.count(300)); seed++) {
            CyclePlan indexed = preemptingCycle(seed, 0);
            CyclePlan each = preemptingCycle(seed, EACH_TURN);

            assertThat(indexed.plan()).as("seed %d", seed).isEqualTo(each.plan());
            assertThat(indexed.againAt()).as("seed %d", seed).isEqualTo(each.againAt());
            assertThat(preemptingCycle(seed, 1_000).plan())
                    .as("seed %d", seed)
                    .isEqualTo(each.plan());
            evictions += indexed.plan().evictions().size();
            long turnsSaved =
                    (each.report().work() - indexed.report().work()) / CycleBudget.TURN_WORK;
            leftOut += turnsSaved > 200 ? 1 : 0;
        }
        if (Seeds.areFixed()) {
            assertThat(evictions).isGreaterThan(300);
            assertThat(leftOut).isGreaterThan(100);
        }
    }

    /// Four full nodes, a gang that needs all of them, and unlike jobs of which most end in time.
    private static CyclePlan preemptingCycle(long seed, int limit) {
        Draws draws = Draws.stream(seed, "misses");
        FreeIndex free = new FreeIndex();
        SchedulerState state = SchedulerState.of(new PendingQueue(Clusters.FIFO), free);
        for (int node = 0; node < 4; node++) {
            free.addNode(node, Clusters.node(Clusters.gpus(8, "H100", 80_000), 32_000, 32));
            for (int gpu = 0; gpu < 8; gpu += 2) {
                int priority = draws.happens(0.25) ? 100 * draws.below(3) : 900;
                Allocation held =
                        new Allocation(
                                0,
                                node,
                                3L << gpu,
                                1_000,
                                1_000 * (5 + draws.below(4)),
                                5 + draws.below(4));
                run(state, 1_000 + 8 * node + gpu, priority, held);
            }
        }
        state.define(queue(limit));
        state.pending().add(new PendingJob(1, spec(4, 8, 50), 0, 1, List.of()));
        for (int id = 2; id <= 400; id++) {
            JobSpec spec = spec(1, 1, draws.between(10, 120));
            WorkerRequest worker =
                    spec.worker().withHost(1_000 * (4 + draws.below(25)), 4 + draws.below(25));
            state.pending()
                    .add(
                            new PendingJob(
                                    id,
                                    spec.withWorker(worker),
                                    100 * draws.below(4),
                                    id,
                                    List.of()));
        }
        PolicySpec policy = Clusters.PLAIN.withBackfill("easy").withPreemption("priority");
        return Planner.plan(state, policy, _ -> false, 10, 99);
    }

    /// Job 2 is too long and job 3 takes the last GPUs, which job 4 finds out. Then only the very
    /// next job of 2's shape may preempt: job 6, unless job 5 stands before it.
    @ParameterizedTest
    @CsvSource({"true,0", "false,1"})
    void aShapeThatSkippedAheadGoesBackWhenGpusRunOut(boolean withLongJob, int evictions) {
        SchedulerState state =
                SchedulerState.of(new PendingQueue(new Orders.Priority(0)), Clusters.eights(1));
        run(state, 100, 900, Clusters.whole(0, 0, 5));
        run(state, 101, 100, Clusters.whole(0, 5, 1));
        List<JobSpec> specs =
                List.of(
                        spec(1, 8, 50),
                        spec(1, 1, 1_000),
                        spec(1, 2, 50),
                        spec(3, 1, 50),
                        spec(1, 1, 2_000),
                        spec(1, 1, 50));
        for (int id = 1; id <= specs.size(); id++) {
            if (id != 5 || withLongJob) {
                state.pending().add(new PendingJob(id, specs.get(id - 1), 500, id, List.of()));
            }
        }
        PolicySpec policy =
                Clusters.PLAIN
                        .withOrder("priority")
                        .withBackfill("easy")
                        .withPreemption("priority");

        CyclePlan cycle = Planner.plan(state, policy, _ -> false, 10, 99);

        assertThat(Clusters.placed(cycle)).containsExactly(3L);
        assertThat(cycle.plan().evictions()).hasSize(evictions);
    }

    private static JobSpec ofUser(String user) {
        return spec(1, 1, 100).toBuilder().user(user).build();
    }

    private static CyclePlan planEasy(SchedulerState state) {
        return Planner.plan(
                state,
                Clusters.PLAIN.withBackfill("easy").withPreemption("priority"),
                _ -> false,
                10,
                99);
    }

    /// Users 0 to 39 each run one job and have job 100 + their number waiting.
    private static SchedulerState fortyUsers(QueueSpec queue) {
        SchedulerState state =
                SchedulerState.of(new PendingQueue(Clusters.FIFO), Clusters.eights(8));
        state.define(queue);
        for (int user = 0; user < 40; user++) {
            Allocation held = Clusters.whole(user / 8, user % 8, 1);
            state.free().allocate(held);
            state.running()
                    .placed(Clusters.job(1 + user, ofUser("u" + user)), 1 + user, 1, List.of(held));
            state.pending().add(Clusters.job(100 + user, ofUser("u" + user)));
        }
        return state;
    }

    @Test
    void aUserAtTheLimitIsTriedOnlyWhenThatUsersUseOrLimitChanges() {
        QueueSpec queue = queue(0).withQuota(64_000);
        SchedulerState state = fortyUsers(queue.withUserLimits(0, 1));
        assertThat(Clusters.placed(planEasy(state))).isEmpty();

        state.running().released(8, Clusters.whole(0, 7, 1));
        state.pending().remove(107);
        assertThat(planEasy(state).report().considered()).isZero();
        assertThat(state.pending().reasonFor(139))
                .containsInstanceOf(PendingReason.UserLimit.class);

        state.running().released(7, Clusters.whole(0, 6, 1));
        assertThat(Clusters.placed(planEasy(state))).containsExactly(106L);

        state.pending().remove(106);
        assertThat(Clusters.placed(planEasy(state))).isEmpty();
        state.define(queue.withUserLimits(0, 2));
        assertThat(Clusters.placed(planEasy(state))).hasSize(24);
    }

    @Test
    void jobsBehindAFullQuotaGetItsReasonWithoutATurn() {
        SchedulerState state = fortyUsers(queue(0).withQuota(40_000).withUserLimits(0, 2));

        assertThat(planEasy(state).report().considered()).isOne();
        assertThat(state.pending().reasonFor(139))
                .containsInstanceOf(PendingReason.QueueQuota.class);

        state.running().released(8, Clusters.whole(0, 7, 1));
        assertThat(Clusters.placed(planEasy(state))).containsExactly(100L);
    }

    /// Forty short jobs pass a gang in one cycle. Behind them wait 2,000 users' long jobs, in a
    /// queue where one user is at the limit.
    @Test
    void manyStartsInOneCycleGiveIdleShapesNoTurn() {
        SchedulerState state =
                SchedulerState.of(new PendingQueue(Clusters.FIFO), Clusters.eights(8));
        state.define(queue(0).withUserLimits(0, 1));
        run(state, 9_000, 500, Clusters.whole(0, 0, 1));
        state.pending().add(Clusters.job(1, spec(8, 8, 50).toBuilder().queue("other").build()));
        for (int i = 0; i < 2_000; i++) {
            state.pending().add(Clusters.job(2 + 2 * i, ofUser("u" + i)));
            if (i < 40) {
                state.pending()
                        .add(
                                Clusters.job(
                                        3 + 2 * i,
                                        spec(1, 1, 50).toBuilder().queue("other").build()));
            }
        }

        CyclePlan cycle = planEasy(state);

        assertThat(Clusters.placed(cycle)).hasSize(40);
        assertThat(cycle.report().considered()).isLessThan(200);
    }

    /// Each of 64 queues starts one job. Behind these wait four larger ones of each queue.
    @Test
    void aRunOfStartsDoesNotReviewAllLanesAfterEach() {
        SchedulerState state =
                SchedulerState.of(new PendingQueue(Clusters.FIFO), Clusters.eights(8));
        int queues = 64;
        int sizes = 5;
        for (int i = 0; i < queues; i++) {
            state.define(new QueueSpec("q" + i, false).withQuota(1_000));
            for (int size = 0; size < sizes; size++) {
                JobSpec spec = spec(1 + size, 1, 100).toBuilder().queue("q" + i).build();
                state.pending().add(Clusters.job(1 + size * queues + i, spec));
            }
        }

        CyclePlan cycle = planEasy(state);

        assertThat(Clusters.placed(cycle)).hasSize(queues);
        assertThat(cycle.report().work()).isLessThan(10L * queues * sizes);
        assertThat(state.pending().reasonFor((long) queues * sizes))
                .containsInstanceOf(PendingReason.QueueQuota.class);
    }

    @Test
    void aReportKeepsItsReasonsWhenLaterCyclesChangeThem() {
        SchedulerState state = fortyUsers(queue(0).withUserLimits(0, 1));
        CycleReport before = planEasy(state).report();

        state.running().released(8, Clusters.whole(0, 7, 1));
        CycleReport after = planEasy(state).report();

        for (int user = 0; user < 40; user++) {
            JobSpec job = ofUser("u" + user);
            assertThat(before.reasonFor(100 + user, job, List.of()))
                    .containsInstanceOf(PendingReason.UserLimit.class);
            assertThat(after.reasonFor(100 + user, job, List.of()))
                    .containsInstanceOf(
                            user == 7
                                    ? PendingReason.NotEvaluated.class
                                    : PendingReason.UserLimit.class);
        }
    }

    private static void run(SchedulerState state, long id, int priority, Allocation held) {
        JobSpec spec = spec(1, held.gpuCount(), 100);
        state.free().allocate(held);
        state.running()
                .placed(new PendingJob(id, spec, priority, 500, List.of()), id, 1, List.of(held));
    }
}
