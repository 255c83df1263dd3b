package io.stoker.scheduler.preemption;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.TopologyRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.generator.Draws;
import io.stoker.model.power.PowerBudget;
import io.stoker.scheduler.Clusters;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.reservation.Windows;
import io.stoker.scheduler.running.RunningJobs;
import io.stoker.scheduler.score.Placement;
import io.stoker.scheduler.state.Policies;
import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import io.stoker.testing.Slow;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// On small crowded clusters of any make, for gangs that want any thing a gang can want: where
/// stopping everybody who may be stopped makes room, somebody is found to stop; the gang lands
/// without them; and none of them is one too many.
@Slow
class EvictionSearchPropertyTest {

    private static final int TRIALS = 200;
    private static final int NODES = 8;
    private static final long NOW = 10_000_000;
    private static final Placement BEST_FIT = Policies.placement("best-fit").orElseThrow();

    /// What the waiting gang asks for beside room.
    enum Wish {
        NOTHING,
        RACK,
        PREFERRED_RACK,
        ISLAND,
        SEGMENTS,
        EXCLUSIVE,
        APART,
        SPARES,
        ROLES,
        BANDWIDTH_AND_SCRATCH,
        MIG,
        SHARE,
        POWER
    }

    private final Draws draws = Draws.stream(Seeds.of(1), "evictions of all kinds");
    private FreeIndex free = new FreeIndex();
    private RunningJobs running = new RunningJobs();

    @Seeded
    @ParameterizedTest
    @EnumSource
    void findsSomebodyToStopWhereverThatHelps(Wish wish) {
        int found = 0;
        int stopped = 0;
        // A victim that spans racks is rarely the one that matters.
        int trials = wish == Wish.RACK ? 2_000 : TRIALS;
        for (int trial = 0; trial < trials; trial++) {
            crowd(wish);
            PendingJob wanted = Clusters.job(1_000, wanted(wish).withPriority(draws.below(4)));
            String where = "trial %d: %s".formatted(trial, wanted.spec());
            List<RunningGang> all =
                    running.byExpectedEnd().stream()
                            .filter(gang -> gang.job().priority() < wanted.priority())
                            .toList();
            long before = free.allocatedSum();
            EvictionSearch.Result result = search(wanted);
            assertThat(free.allocatedSum()).as(where).isEqualTo(before);
            if (!(result instanceof EvictionSearch.Result.Found one)) {
                assertThat(result).as(where).isInstanceOf(EvictionSearch.Result.Nothing.class);
                assertThat(lands(wanted, all)).as(where).isFalse();
                continue;
            }
            found++;
            stopped += one.victims().isEmpty() ? 0 : 1;
            assertThat(all).as(where).containsAll(one.victims());
            assertThat(one.place()).as(where).hasSizeGreaterThanOrEqualTo(wanted.spec().workers());
            assertThat(lands(wanted, one.victims())).as(where).isTrue();
            for (RunningGang victim : one.victims()) {
                List<RunningGang> others =
                        one.victims().stream().filter(each -> each != victim).toList();
                assertThat(lands(wanted, others)).as(where + ": one too many").isFalse();
            }
        }
        if (Seeds.areFixed()) {
            assertThat(found).as("searches that found a place").isGreaterThan(TRIALS / 10);
            assertThat(stopped).as("searches that stopped somebody").isGreaterThan(TRIALS / 20);
        }
    }

    private EvictionSearch.Result search(PendingJob wanted) {
        return new EvictionSearch(
                        free,
                        running,
                        new Windows(free).selections().owners(),
                        new Placer(free, BEST_FIT),
                        Rivalry.byPriority(running, NOW),
                        wanted,
                        Shape.Key.of(wanted.spec(), List.of(), false),
                        NOW,
                        1_000_000)
                .find();
    }

    private boolean lands(PendingJob wanted, List<RunningGang> gone) {
        int mark = free.mark();
        gone.forEach(free::vacate);
        boolean lands = !place(wanted).isEmpty();
        free.rollback(mark);
        return lands;
    }

    private List<Allocation> place(PendingJob job) {
        Shape.Key gang = Shape.Key.of(job.spec(), List.of(), false);
        Target target = free.target(gang.realm(), gang.worker().gpus());
        return new Placer(free, BEST_FIT).place(job.jobId(), gang, target).workers();
    }

    /// Nodes in racks of two and blocks of four, filled with gangs of all priorities.
    private void crowd(Wish wish) {
        free = new FreeIndex();
        running = new RunningJobs();
        for (int node = 0; node < NODES; node++) {
            boolean mig = wish == Wish.MIG || draws.happens(0.1);
            free.addNode(
                    node,
                    Clusters.node(
                                    mig
                                            ? Clusters.inMigMode(draws)
                                            : Clusters.gpus(1 + draws.below(4), "A", 40_000),
                                    8_000,
                                    800)
                            .toBuilder()
                            .networkMbps(20_000)
                            .scratchMib(4_000)
                            .build()
                            .in("b" + node / 4, "r" + node / 2));
        }
        if (wish == Wish.POWER) {
            free.budget(new PowerBudget(Level.BLOCK, "b0", 1_500 + draws.below(3_000)));
        }
        for (int id = 1; id < 40; id++) {
            JobSpec spec =
                    Clusters.spec(1 + draws.below(3), Clusters.anyWorker(draws))
                            .withPriority(draws.below(4));
            if (draws.happens(0.05)) {
                spec = spec.withTopology(TopologyRules.NONE.withExclusive(Level.RACK));
            } else if (draws.happens(0.1)) {
                spec = spec.withTopology(apart());
            }
            PendingJob job = Clusters.job(id, spec);
            List<Allocation> place = place(job);
            if (!place.isEmpty()) {
                free.settle(spec.topology(), place);
                running.placed(job, id, 1, place);
                running.started(id, NOW - 1 - draws.below(1_000_000));
            }
        }
    }

    private static TopologyRules apart() {
        return TopologyRules.NONE.toBuilder().apartKey("k").apartLevel(Level.RACK).build();
    }

    private JobSpec wanted(Wish wish) {
        int workers = 1 + draws.below(4);
        JobSpec plain = Clusters.spec(workers, 1 + draws.below(2));
        WorkerRequest worker = plain.worker();
        return switch (wish) {
            case NOTHING, POWER -> plain;
            case RACK -> plain.withTopology(TopologyRules.NONE.withRequired(Level.RACK));
            case PREFERRED_RACK ->
                    plain.withTopology(
                            TopologyRules.NONE.toBuilder()
                                    .preferred(Optional.of(Level.RACK))
                                    .build());
            case ISLAND -> plain.withTopology(TopologyRules.NONE.withRequired(Level.ISLAND));
            case SEGMENTS ->
                    Clusters.spec(4, 1)
                            .withTopology(
                                    TopologyRules.NONE.toBuilder()
                                            .segmentWorkers(2)
                                            .segmentLevel(Level.RACK)
                                            .build());
            case EXCLUSIVE -> plain.withTopology(TopologyRules.NONE.withExclusive(Level.RACK));
            case APART -> plain.withTopology(apart());
            case SPARES ->
                    plain.withTopology(
                            TopologyRules.NONE.toBuilder()
                                    .required(Optional.of(Level.BLOCK))
                                    .spares(1)
                                    .build());
            case ROLES ->
                    plain.toBuilder()
                            .workers(workers + 1)
                            .roles(
                                    List.of(
                                            new Role(
                                                    "server",
                                                    1,
                                                    new WorkerRequest(GpuRequest.NONE, 5_000, 0)),
                                            new Role("trainer", workers, worker)))
                            .build();
            case BANDWIDTH_AND_SCRATCH -> Clusters.spec(workers, worker.withIo(8_000, 1_500));
            case MIG ->
                    Clusters.spec(
                            workers,
                            new WorkerRequest(
                                    GpuRequest.mig(Clusters.anyMig(draws), List.of()), 0, 0));
            case SHARE -> Clusters.spec(workers, Clusters.share(300 + draws.below(600)));
        };
    }
}
