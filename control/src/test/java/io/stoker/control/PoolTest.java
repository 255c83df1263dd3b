package io.stoker.control;

import static io.stoker.control.PoolStage.gang;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.TopologyRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.command.DecommissionCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.event.Event;
import io.stoker.model.generator.Draws;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.pool.PoolStatus;
import io.stoker.model.pool.PoolStatus.Phase;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.ServiceSpec;
import io.stoker.testing.SeededRange;
import io.stoker.testing.Seeds;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How a pool grows and shrinks.
class PoolTest {
    private PoolStage stage = new PoolStage(0, 6, true);

    private long submit(JobSpec job) {
        return stage.theatre.submit(job);
    }

    @Test
    void aGangResumesItsNodesInOneOrderAndTheyAreDrainedAndSuspendedWithoutAFault() {
        long job = submit(gang(3, 8));
        stage.pass(3);
        assertThat(stage.resumes()).containsExactly(List.of("gpu-1", "gpu-2", "gpu-3"));
        assertThat(stage.pool().reasonFor(job).orElseThrow().message())
                .isEqualTo("nodes of pool gpu are being resumed for it: gpu-[1-3]");
        assertThat(stage.pool().status().decisions().getLast().demandGpuMilli()).isEqualTo(24_000);

        stage.pass(200);
        stage.finish(job);
        stage.pass(58);
        assertThat(stage.nodes(Phase.UP)).hasSize(3);
        stage.pass(12);

        assertThat(stage.resumes()).hasSize(1);
        assertThat(stage.pool().status().members()).isEmpty();
        assertThat(stage.theatre.state().nodes()).isEmpty();
        assertThat(stage.theatre.events).filteredOn(Event.NodeDrained.class::isInstance).hasSize(3);
        assertThat(stage.theatre.events)
                .noneMatch(event ->
                        event instanceof Event.FaultOpened || event instanceof Event.NodeLost);
    }

    @Test
    void gangsAndSharesOfGpusAreCountedAsTheSchedulerPlacesThem() {
        submit(gang(4, 8));
        long second = submit(gang(4, 8));
        for (int i = 0; i < 32; i++) {
            submit(
                    gang(1, 1)
                            .withWorker(
                                    new WorkerRequest(new GpuRequest(1, 250, 0, List.of()), 0, 0)));
        }
        stage.pass(100);

        // The second gang needs four nodes and two are left: only one is bought, for the shares.
        assertThat(stage.nodes(Phase.UP)).hasSize(5);
        assertThat(stage.theatre.stateOf(second)).isEqualTo(JobState.PENDING);
        assertThat(stage.theatre.state().pendingCount()).isEqualTo(1);
    }

    @Test
    void nothingIsResumedForJobsThatMayNotStart() {
        stage.theatre.ask(
                new Command.PutQueue(stage.theatre.now, new QueueSpec("paused", true), "root"));
        stage.theatre.ask(
                new Command.PutQueue(
                        stage.theatre.now,
                        new QueueSpec("small", false).toBuilder().maxGpuMilli(4_000).build(),
                        "root"));
        long held = submit(gang(1, 8).withHeld(true));
        submit(gang(1, 8).withQueue("paused"));
        submit(gang(1, 8).withQueue("small"));
        submit(
                gang(1, 8)
                        .withDependencies(
                                new DependencyRules(
                                        false,
                                        List.of(
                                                new DependencyRules.Condition(
                                                        DependencyRules.Kind.AFTEROK, held, 0)))));
        stage.pass(100);

        assertThat(stage.calls).isEmpty();
    }

    @Test
    void aJobIsTooLargeOnlyWhenEveryPoolAtItsMaximumIs() {
        stage.theatre.joinReal("fixed", 8, 0);
        submit(gang(7, 8));
        assertThat(stage.theatre.refusal(gang(8, 8))).isInstanceOf(Rejection.GangTooLarge.class);
        stage.pass(3);
        assertThat(stage.nodes(Phase.RESUMING)).hasSize(6);
    }

    @Test
    void oneNodeShowsAnUnknownShape() {
        stage = new PoolStage(0, 6, false);
        stage.pass(30);
        assertThat(stage.calls).isEmpty();
        long job = submit(gang(3, 8));
        stage.pass(100);

        assertThat(stage.resumes()).containsExactly(List.of("gpu-1"), List.of("gpu-2", "gpu-3"));
        assertThat(stage.theatre.stateOf(job)).isEqualTo(JobState.SCHEDULED);
    }

    @Test
    void aNodeThatNeverComesIsCleanedUpAndAnotherTakesItsPlace() {
        stage.broken.add("gpu-2");
        long job = submit(gang(2, 8));
        stage.pass(100);
        assertThat(stage.pool().reasonFor(job).orElseThrow().message())
                .contains("gpu-2 did not join within 90 s");
        assertThat(stage.calls.getLast())
                .matches(call -> !call.resume() && call.nodes().equals(List.of("gpu-2")));
        stage.pass(80);

        assertThat(stage.resumes()).containsExactly(List.of("gpu-1", "gpu-2"), List.of("gpu-3"));
        assertThat(stage.theatre.stateOf(job)).isEqualTo(JobState.SCHEDULED);
        assertThat(stage.pool().status().resume().failures()).isZero();
    }

    @Test
    void aFailingResumeBacksOffUntilThePoolIsChanged() {
        stage.resumeError = "failed with exit code 3";
        submit(gang(1, 8));
        stage.pass(240);
        List<Long> times =
                stage.calls.stream().filter(Pool.Call::resume).map(Pool.Call::orderedAt).toList();
        assertThat(
                        IntStream.range(1, times.size())
                                .mapToObj(i -> (times.get(i) - times.get(i - 1)) / 10_000))
                .containsExactly(3L, 6L, 12L);
        assertThat(stage.pool().status().resume().error())
                .matches("the resume command for gpu-. failed with exit code 3");

        stage.put(stage.pool().spec(), false);
        stage.pass(3);
        assertThat(stage.resumes()).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatDoesNotStopTakesWorkAgain(boolean commandFails) {
        stage.theatre.joinReal("gpu-1", 8, 0);
        stage.suspendError = commandFails ? "failed with exit code 1" : "";
        stage.stops = false;
        stage.pass(commandFails ? 75 : 165);

        assertThat(stage.pool().status().suspend().error())
                .contains(commandFails ? "exit code 1" : "still ran");
        assertThat(stage.theatre.stateOf(submit(gang(1, 8)))).isEqualTo(JobState.SCHEDULED);
    }

    @Test
    void aWrongEstimateIsNotRepeatedForAnHour() {
        // The pool assumes that all its nodes share the rack of the last one.
        stage.machine =
                name -> NodeSpec.simulated(name, 8, "H100").withRealm(Realm.REAL).in("b", name);
        stage.put(PoolStage.spec("gpu", 0, 2, true), false);
        submit(
                gang(2, 8)
                        .withTopology(
                                TopologyRules.NONE.toBuilder()
                                        .required(Optional.of(Level.RACK))
                                        .build()));
        stage.pass(3_000);

        assertThat(stage.resumes()).hasSize(1);
        assertThat(stage.pool().status().members()).isEmpty();
    }

    @Test
    void theMinimumIsKeptAndALowerMaximumWaitsForJobs() {
        stage = new PoolStage(2, 4, false);
        stage.pass(400);
        assertThat(stage.nodes(Phase.UP)).containsExactly("gpu-1", "gpu-2");
        long job = submit(gang(2, 8));
        stage.put(PoolStage.spec("gpu", 0, 0, false), false);
        stage.pass(400);
        assertThat(stage.nodes(Phase.DRAINING)).hasSize(2);
        stage.finish(job);
        stage.pass(10);
        assertThat(stage.pool().status().members()).isEmpty();
    }

    @Test
    void aNodeThatAnOperatorDrainedStaysUpAndALostOneIsReplaced() {
        stage = new PoolStage(0, 3, true);
        int drained = stage.theatre.joinReal("gpu-1", 8, 0);
        int lost = stage.theatre.joinReal("gpu-2", 8, 0);
        stage.theatre.ask(new Command.DrainNode(stage.theatre.now, drained, "otto", "fan"));
        long job = submit(gang(1, 8));
        stage.pass(2);
        stage.theatre.ask(new Command.LoseNode(stage.theatre.now, lost, "silent"));
        stage.pass(400);

        assertThat(stage.nodes(Phase.UP)).contains("gpu-1").hasSize(2);
        assertThat(stage.theatre.stateOf(job)).isEqualTo(JobState.SCHEDULED);
        assertThat(stage.theatre.state().openFaults().isEmpty()).isTrue();
    }

    @Test
    void theNextLeaderRepeatsAPendingCommandAndOrdersNothingMore() {
        long job = submit(gang(2, 8));
        stage.theatre.pass(5_000);
        List<Pool.Call> pending = stage.pool().pendingCalls();
        stage.failOver();
        stage.pass(60);

        assertThat(stage.calls).hasSize(1).isEqualTo(pending);
        assertThat(stage.theatre.stateOf(job)).isEqualTo(JobState.SCHEDULED);
    }

    @Test
    void aGangMaySpanPoolsWhichShareNoNode() {
        stage.put(PoolStage.spec("more", 0, 4, true), true);
        submit(gang(8, 8));
        stage.pass(3);
        assertThat(stage.resumes().stream().map(List::size)).containsExactly(6, 2);

        var thief =
                new PoolSpec(
                        "thief",
                        Realm.REAL,
                        0,
                        1,
                        List.of("gpu-6"),
                        "up",
                        "down",
                        Optional.empty(),
                        PoolStage.TIMES,
                        false);
        assertThat(stage.put(thief, true)).asString().contains("gpu-6 belongs to pool gpu");
    }

    @Test
    void aBudgetThatRefillsResumesNodesThoughNoEventTellsOfIt() {
        stage.theatre.ask(
                new Command.PutQueue(
                        stage.theatre.now,
                        new QueueSpec("paid", false)
                                .toBuilder()
                                        .budgetGpuMillis(400_000)
                                        .budgetWindowMillis(3_600_000)
                                        .build(),
                        "root"));
        long first = submit(gang(1, 8).withQueue("paid"));
        stage.pass(200);
        stage.finish(first);
        submit(gang(2, 8).withQueue("paid"));
        stage.pass((int) ((3_600_000 - stage.theatre.now % 3_600_000) / 1_000) - 1);
        assertThat(stage.resumes()).hasSize(1);
        stage.pass(30);
        assertThat(stage.resumes()).hasSize(2);
    }

    @Test
    void replicasResumeNodes() {
        stage.theatre.ask(
                new ServiceCommand.PutService(
                        stage.theatre.now,
                        ServiceSpec.of(gang(1, 4)).withScaling(ScalingRules.fixed(3)),
                        "ada",
                        Optional.empty()));
        stage.pass(5);
        assertThat(stage.nodes(Phase.RESUMING)).hasSize(2);
    }

    @Test
    void aDecommissionedNodeIsRemovedAfterItsWorkAndCannotRegisterUntilThatIsCancelled() {
        Theatre theatre = stage.theatre;
        theatre.joinReal("old", 8, 0);
        long job = submit(gang(1, 8));
        theatre.ask(
                new DecommissionCommand.DecommissionNode(theatre.now, "old", false, "", "otto"));
        stage.failOver();
        stage.pass(10);
        assertThat(stage.theatre.state().nodeId("old")).isPresent();
        stage.finish(job);
        stage.pass(1);
        assertThat(stage.theatre.state().nodeId("old")).isEmpty();

        var register =
                new Command.RegisterNode(
                        stage.theatre.now, stage.machine.apply("old"), "first", List.of());
        assertThat(stage.theatre.refusal(register).message()).contains("decommission --cancel old");
        stage.theatre.ask(
                new DecommissionCommand.CancelDecommission(stage.theatre.now, "old", "otto"));
        assertThat(stage.theatre.ask(register)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aDecommissionRequeuesOnRequestAndThePoolReplacesTheNode() {
        long job = submit(gang(1, 8));
        stage.pass(50);
        stage.theatre.startAll(job);
        stage.theatre.ask(
                new DecommissionCommand.DecommissionNode(
                        stage.theatre.now, "gpu-1", true, "", "otto"));
        stage.theatre.exit(job, 0, new WorkerExit(143, Cause.REQUEUED, ""));
        stage.pass(60);

        assertThat(stage.nodes(Phase.UP)).containsExactly("gpu-2");
        assertThat(stage.calls)
                .anyMatch(call -> !call.resume() && call.nodes().equals(List.of("gpu-1")));
        assertThat(stage.theatre.job(job).attempts()).hasSize(2);
    }

    /// Each job takes whole nodes, so the nodes that are needed can be counted without a scheduler.
    @SeededRange(last = 12)
    void buysWholeGangsOrNothingAndNeverOscillates(long seed) {
        Draws draws = Draws.stream(seed, "pool");
        int max = 3 + draws.below(6);
        stage = new PoolStage(0, max, true);
        var sizes = new TreeMap<Long, Integer>();
        long grewAt = 0;
        int decisions = 0;
        for (int second = 0; second < 2_000 || !sizes.isEmpty(); second++) {
            assertThat(second).isLessThan(20_000);
            if (second < 2_000 && draws.happens(0.012)) {
                int workers = 1 + draws.below(max);
                sizes.put(submit(gang(workers, 8)), workers);
            }
            for (long job : List.copyOf(sizes.keySet())) {
                if (stage.theatre.stateOf(job) == JobState.SCHEDULED && draws.happens(0.03)) {
                    stage.finish(job);
                    sizes.remove(job);
                }
            }
            if (draws.happens(0.002)) {
                stage.failOver();
            }
            Optional<PoolStatus.Decision> last =
                    stage.pool().status().decisions().reversed().stream().findFirst();
            stage.pass(1);
            PoolStatus status = stage.pool().status();
            assertThat(status.members().size()).isLessThanOrEqualTo(max);
            if (!status.decisions().isEmpty()
                    && !last.equals(Optional.of(status.decisions().getLast()))) {
                PoolStatus.Decision decision = status.decisions().getLast();
                if (decision.to() > decision.from()) {
                    grewAt = decision.at();
                    assertThat(sumsOf(sizes.values()))
                            .as("nodes for whole gangs of %s", sizes)
                            .contains(decision.to());
                } else {
                    assertThat(decision.at() - grewAt)
                            .isGreaterThanOrEqualTo(PoolStage.TIMES.cooldownMillis());
                }
                decisions++;
            }
        }
        stage.pass(300);
        int calls = stage.calls.size();
        stage.pass(1_000);

        if (Seeds.areFixed()) {
            assertThat(decisions).isPositive();
        }
        assertThat(stage.calls).hasSize(calls);
        assertThat(stage.pool().status().members()).isEmpty();
    }

    private static Set<Integer> sumsOf(Collection<Integer> sizes) {
        var sums = new TreeSet<>(Set.of(0));
        sizes.forEach(size -> sums.addAll(sums.stream().map(sum -> sum + size).toList()));
        return sums;
    }
}
