package io.stoker.control;

import static io.stoker.control.ServiceStage.chat;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.service.ReplicaProbe;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.TimeRules;
import io.stoker.model.command.Command;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.route.RouteOptions;
import io.stoker.model.route.RouteRules;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceStatus.Phase;
import io.stoker.model.service.ServiceStatus.Replica;
import io.stoker.testing.SeededRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceLifeTest {
    private final ServiceStage stage =
            new ServiceStage()
                    .node("a1", "a", 4)
                    .node("a2", "a", 4)
                    .node("b1", "b", 4)
                    .node("b2", "b", 4);

    private List<Integer> revisions() {
        return stage.endpoints().stream().map(Replica::revision).toList();
    }

    @Test
    void onlyReadyReplicasAreEndpointsAndASlowStartIsNoFailure() {
        stage.put(chat("v1", 2));
        stage.in(Phase.STARTING).forEach(one -> stage.probe(one, false, false));
        stage.theatre.pass(1_700_000);
        assertThat(stage.endpoints()).isEmpty();
        assertThat(stage.in(Phase.STARTING)).extracting(Replica::jobId).containsExactly(1L, 2L);

        stage.settle();
        assertThat(stage.endpoints())
                .extracting(Replica::address)
                .containsExactly("127.0.0.1:10001", "127.0.0.1:10002");
        assertThat(stage.service().status().rolloutError()).isEmpty();

        stage.probe(stage.endpoints().getFirst(), false, false);
        assertThat(stage.endpoints()).extracting(Replica::jobId).containsExactly(2L);
    }

    @Test
    void aHardBudgetStopsReplicasUntilItIsRaised() {
        QueueSpec queue =
                new QueueSpec("default", false)
                        .toBuilder().limits(QueueLimits.NONE.withHardBudget(true)).build();
        long window = QueueSpec.MAX_WINDOW_MILLIS;
        Theatre theatre = stage.theatre;
        theatre.ask(new Command.PutQueue(theatre.now, queue.withBudget(120_000, window), "ada"));
        stage.put(chat("v1", 1));
        assertThat(stage.settle().endpoints()).hasSize(1);
        assertThat(stage.settle().endpoints()).isEmpty();

        theatre.ask(new Command.PutQueue(theatre.now, queue.withBudget(900_000, window), "ada"));
        assertThat(stage.settle().endpoints()).hasSize(1);
    }

    @Test
    void replicasSpreadOverRacksFirstAndThenOverNodes() {
        stage.put(chat("v1", 2));
        assertThat(stage.in(Phase.STARTING))
                .extracting(one -> one.nodeId() / 2)
                .containsExactlyInAnyOrder(0, 1);
        stage.scale(8);
        assertThat(stage.in(Phase.STARTING))
                .extracting(Replica::nodeId)
                .containsExactlyInAnyOrder(0, 0, 1, 1, 2, 2, 3, 3);
        stage.settle().scale(4);
        assertThat(stage.endpoints())
                .extracting(Replica::nodeId)
                .containsExactlyInAnyOrder(0, 1, 2, 3);
    }

    @Test
    void crashingReplicasBackOffUpToFiveMinutes() {
        stage.put(chat("v1", 1));
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < 11; i++) {
            stage.crash(stage.in(Phase.STARTING).getFirst());
            long seconds = 0;
            for (; stage.in(Phase.STARTING).isEmpty(); seconds++) {
                stage.theatre.pass(1_000);
            }
            pauses.add(seconds);
        }
        assertThat(pauses).containsExactly(0L, 1L, 2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 300L);
        assertThat(stage.service().status().lastError()).contains("exit code 3");
        assertThat(stage.settle().service().status().failures()).isZero();
    }

    @Test
    void aRollingUpdateNeverHasFewerReadyOrMoreThanTheSurge() {
        stage.put(chat("v1", 3));
        stage.settle().put(chat("v2", 3));
        for (int i = 0; i < 30; i++) {
            assertThat(stage.endpoints().size()).isBetween(3, 4);
            assertThat(stage.service().status().replicas().size() - stage.in(Phase.DRAINING).size())
                    .isLessThanOrEqualTo(4);
            stage.second();
        }
        assertThat(revisions()).containsExactly(2, 2, 2);

        stage.theatre.ask(new ServiceCommand.RollbackService(stage.theatre.now, "chat", 0, "ada"));
        stage.settle();
        assertThat(revisions()).containsExactly(1, 1, 1);
    }

    @Test
    void aRolloutInAFullClusterMakesRoomForOneReplicaAtATime() {
        stage.put(chat("v1", 16));
        stage.settle().put(chat("v2", 16));
        for (int i = 0; i < 400; i++) {
            assertThat(stage.endpoints().size()).isGreaterThanOrEqualTo(15);
            stage.second();
        }
        assertThat(revisions()).hasSize(16).containsOnly(2);
    }

    @Test
    void changingOnlyTheScaleReplacesNoReplica() {
        stage.put(chat("v1", 2));
        stage.settle().put(chat("v1", 3));
        assertThat(stage.settle().endpoints())
                .extracting(Replica::jobId)
                .containsExactly(1L, 2L, 3L);
    }

    @Test
    void aRevisionThatCrashesIsStoppedAndTheOldReplicasStay() {
        stage.put(chat("v1", 2));
        stage.settle().put(chat("v2", 2));
        for (int i = 0; i < 10; i++) {
            stage.in(Phase.STARTING).forEach(stage::crash);
            stage.theatre.pass(1_000);
        }
        assertThat(stage.service().status().rolloutError())
                .contains("revision 2 failed", "exit code 3");
        assertThat(stage.service().status().replicas())
                .extracting(Replica::jobId)
                .containsExactly(1L, 2L);

        stage.put(chat("v2", 2));
        stage.settle();
        assertThat(revisions()).as("submitting it again tries again").containsExactly(2, 2);
    }

    @Test
    void anUpdateRightAfterTheFirstReplicaIsReadyCanFallBackToIt() {
        stage.put(chat("v1", 1));
        stage.probe(stage.in(Phase.STARTING).getFirst(), true, false);
        stage.put(chat("v2", 1));
        stage.theatre.pass(ServiceSpec.Rollout.DEFAULT.timeoutMillis() + 1);
        assertThat(stage.service().status().target()).isEqualTo(1);
    }

    @Test
    void aRevisionThatIsNeverReadyIsStoppedAfterTheTimeout() {
        stage.put(chat("v1", 2));
        stage.settle().put(chat("v2", 2));
        stage.theatre.pass(ServiceSpec.Rollout.DEFAULT.timeoutMillis() + 1);
        assertThat(stage.service().status().rolloutError()).contains("rollout.timeout");
        stage.settle();
        assertThat(revisions()).containsExactly(1, 1);
    }

    @Test
    void aStopWaitsUntilEveryGatewayHasFinishedItsRequests() {
        stage.put(chat("v1", 1));
        Replica replica = stage.settle().endpoints().getFirst();
        long before = stage.theatre.state().appliedIndex();
        stage.report("late", before, List.of(), List.of(), List.of());
        stage.scale(0);
        long after = stage.theatre.state().appliedIndex();
        assertThat(stage.endpoints()).isEmpty();

        stage.report("busy", after, List.of(replica.epoch()), List.of(), List.of());
        stage.theatre.pass(3_000);
        stage.report("busy", after, List.of(), List.of(), List.of());
        stage.theatre.pass(3_000);
        assertThat(stage.stopped()).as("one gateway still routes by the old endpoints").isEmpty();

        stage.report("late", after, List.of(), List.of(), List.of());
        stage.theatre.pass(250);
        assertThat(stage.stopped()).containsExactly(replica.jobId());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSilentGatewayHoldsADrainForAMinuteIfItHadOpenRequests(boolean open) {
        stage.put(chat("v1", 1));
        Replica replica = stage.settle().endpoints().getFirst();
        stage.scale(0);
        stage.report(
                "paused", 0, open ? List.of(replica.epoch()) : List.of(), List.of(), List.of());

        stage.theatre.pass(59_000);
        assertThat(stage.stopped().isEmpty()).isEqualTo(open);
        stage.theatre.pass(2_000);
        assertThat(stage.stopped()).containsExactly(replica.jobId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"preemption", "cancel", "delete", "drain"})
    void everyPlannedStopWaitsForStreamsButNoLongerThanTheDrainTime(String how) {
        Theatre theatre = stage.theatre;
        theatre.ask(
                new Command.SetPolicy(
                        theatre.now, PolicySpec.DEFAULT.withPreemption("priority"), "root"));
        stage.put(chat("v1", 1));
        Replica replica = stage.settle().endpoints().getFirst();
        switch (how) {
            case "preemption" ->
                    theatre.submit(JobSpec.named("all").withWorkers(16).withPriority(1_000));
            case "cancel" -> theatre.ask(new Command.CancelJob(theatre.now, 1, "ada", ""));
            case "delete" ->
                    theatre.ask(new ServiceCommand.DeleteService(theatre.now, "chat", "ada"));
            default -> {
                theatre.ask(new Command.DrainNode(theatre.now, replica.nodeId(), "root", ""));
                assertThat(stage.endpoints())
                        .as("until its successor is ready")
                        .containsExactly(replica);
                stage.second();
                stage.second();
            }
        }
        for (int second = 0; second < 299; second++) {
            stage.report("g", Long.MAX_VALUE, List.of(replica.epoch()), List.of(), List.of());
            theatre.pass(1_000);
        }
        assertThat(stage.stopped()).isEmpty();
        theatre.pass(1_500);
        assertThat(stage.stopped()).containsExactly(1L);
    }

    @Test
    void aNewLeaderKeepsEndpointsAndHearsFromGatewaysBeforeItStopsAReplica() {
        stage.put(chat("v1", 2));
        stage.settle().scale(1);
        stage.failOver();
        stage.theatre.pass(4_000);
        assertThat(stage.endpoints()).hasSize(1);
        assertThat(stage.stopped()).isEmpty();
        stage.theatre.pass(2_000);
        assertThat(stage.stopped()).containsExactly(2L);
    }

    @Test
    void aDeadReplicaIsStoppedAtOnceAndReplaced() {
        stage.put(chat("v1", 1));
        stage.probe(stage.settle().endpoints().getFirst(), false, true);
        assertThat(stage.stopped()).containsExactly(1L);
        assertThat(stage.theatre.stateOf(1)).isEqualTo(JobState.FAILED);
        assertThat(stage.settle().endpoints()).extracting(Replica::jobId).containsExactly(2L);
    }

    @Test
    void aReplicaThatLiesOnItsProbeIsReplacedUnlessItAnswersAnotherGateway() {
        stage.put(chat("v1", 1));
        List<Long> epoch = List.of(stage.settle().endpoints().getFirst().epoch());
        stage.report("good", 0, List.of(), epoch, List.of());
        stage.report("cut-off", 0, List.of(), List.of(), epoch);
        assertThat(stage.stopped()).isEmpty();

        stage.report("good", 0, List.of(), List.of(), epoch);
        assertThat(stage.theatre.job(1).message()).contains("its requests keep failing");
    }

    @Test
    void aReplicaAtItsTimeLimitIsDrainedAndReplacedWithoutABackoff() {
        JobSpec job = chat("v1", 1).template().job().withTime(new TimeRules(600_000, 0, 0, 0));
        stage.put(ServiceSpec.of(job));
        stage.second();
        stage.theatre.pass(599_500);
        assertThat(stage.theatre.stateOf(1)).isEqualTo(JobState.TIMED_OUT);
        assertThat(stage.stopped()).isEmpty();
        assertThat(stage.service().status().failures()).isZero();
        assertThat(stage.settle().endpoints()).extracting(Replica::jobId).containsExactly(2L);
    }

    @Test
    void aGangIsOneReplicaAtItsFirstWorker() {
        stage.put(ServiceSpec.of(chat("v1", 1).template().job().withWorkers(6)));
        int first =
                stage.theatre
                        .job(1)
                        .attempts()
                        .getLast()
                        .workers()
                        .getFirst()
                        .allocation()
                        .nodeId();
        assertThat(stage.settle().endpoints()).extracting(Replica::nodeId).containsExactly(first);
        stage.scale(0);
        assertThat(stage.settle().theatre.job(1).attempts().getLast().workers())
                .noneMatch(WorkerImage::holding);
    }

    @Test
    void aStepThatWasPlannedForAnOlderVersionChangesNothing() {
        stage.put(chat("v1", 1));
        Service planned = stage.settle().service();
        stage.scale(2);
        Service before = stage.service();
        stage.theatre.ask(
                new ServiceCommand.UpdateReplicas(
                        stage.theatre.now,
                        "chat",
                        planned.version(),
                        planned.status(),
                        ServiceCommand.Additions.NONE,
                        List.of(),
                        "late"));
        assertThat(stage.service()).isEqualTo(before);
    }

    @Test
    void aProbeFromAnotherNodeIsNotBelieved() {
        stage.put(chat("v1", 1));
        Replica replica = stage.in(Phase.STARTING).getFirst();
        stage.theatre.step(
                new Input.ReplicaProbed(
                        replica.nodeId() + 1,
                        new ReplicaProbe(1, replica.epoch(), 22, true, false, "")));
        assertThat(stage.endpoints()).isEmpty();
    }

    @Test
    void whatCanNeverRunOrTakesAnothersModelIsRefused() {
        stage.put(chat("v1", 0));
        assertThat(stage.put(ServiceSpec.of(JobSpec.named("big").withWorkers(17))).toString())
                .contains("GangTooLarge");
        var route =
                new RouteRules(
                        RouteRules.Balance.PREFIX,
                        0,
                        0,
                        0,
                        0,
                        1,
                        1,
                        1,
                        1,
                        1,
                        List.of("chat"),
                        RouteOptions.DEFAULT);
        assertThat(stage.put(ServiceSpec.of(JobSpec.named("other")).withRoute(route)).toString())
                .contains("another service answers to the model chat");
        assertThat(
                        stage.theatre
                                .refusal(new ServiceCommand.ScaleService(0, "chat", 3, 2, "ada"))
                                .message())
                .contains("min 3 and max 2");
        assertThat(
                        stage.theatre
                                .refusal(new ServiceCommand.RollbackService(0, "chat", 0, "ada"))
                                .message())
                .contains("no earlier revision");
    }

    @SeededRange(last = 12)
    void afterAnyHistoryItConvergesAndOwnsEveryLiveJob(long seed) {
        Random random = new Random(seed);
        stage.put(chat("v0", 2));
        for (int i = 0; i < 150; i++) {
            disturb(random);
        }
        for (int node = 0; node < 4; node++) {
            stage.theatre.ask(new Command.UndrainNode(stage.theatre.now, node, "root"));
        }
        stage.put(chat("last", 5));
        stage.settle().settle();

        int revision = stage.service().revisions().getLast().number();
        assertThat(revisions()).hasSize(5).containsOnly(revision);
        StateImage image = stage.theatre.state().image();
        assertThat(image.jobs().stream().filter(job -> !job.state().terminal()).map(JobImage::id))
                .containsExactlyElementsOf(stage.endpoints().stream().map(Replica::jobId).toList());
        assertThat(StateRestorer.restore(image).image()).isEqualTo(image);
    }

    private void disturb(Random random) {
        long now = stage.theatre.now;
        List<Replica> ready = stage.endpoints();
        Optional<Replica> one =
                ready.isEmpty()
                        ? Optional.empty()
                        : Optional.of(ready.get(random.nextInt(ready.size())));
        switch (random.nextInt(16)) {
            case 0 -> stage.put(chat("v" + random.nextInt(9), random.nextInt(7)));
            case 1 -> stage.scale(random.nextInt(20));
            case 2 -> one.ifPresent(stage::crash);
            case 3 -> one.ifPresent(replica -> stage.probe(replica, false, random.nextBoolean()));
            case 4 ->
                    one.ifPresent(replica ->
                            stage.theatre.ask(
                                    new Command.RequeueJob(now, replica.jobId(), "ada", "")));
            case 5 -> stage.theatre.ask(new Command.DrainNode(now, random.nextInt(4), "root", ""));
            case 6 -> stage.theatre.ask(new Command.UndrainNode(now, random.nextInt(4), "root"));
            case 7 -> stage.theatre.ask(new ServiceCommand.RollbackService(now, "chat", 0, "ada"));
            case 8 -> stage.failOver();
            case 9 -> stage.theatre.ask(new ServiceCommand.RestartService(now, "chat", "ada"));
            case 10 ->
                    stage.theatre.ask(
                            new ServiceCommand.SetCanary(
                                    now, "chat", 20 * random.nextInt(6), "ada"));
            default -> stage.second();
        }
    }

    @Test
    void crashesOfTheOldRevisionDoNotStopTheRolloutOfItsFix() {
        stage.put(chat("v1", 2));
        stage.settle().endpoints().forEach(stage::crash);
        for (int i = 0; i < 60; i++) {
            stage.in(Phase.STARTING).forEach(stage::crash);
            stage.theatre.pass(1_000);
        }
        assertThat(stage.service().status().failures()).isGreaterThan(3);
        stage.put(chat("v2", 2));
        stage.settle();
        assertThat(revisions()).containsExactly(2, 2);
    }

    @Test
    void lostNodesStopNoRollout() {
        stage.node("c1", "c", 4).node("c2", "c", 4).put(chat("v1", 1));
        stage.settle().put(chat("v2", 1));
        for (int i = 0; i < 4; i++) {
            stage.theatre.pass(60_000);
            Replica starting = stage.in(Phase.STARTING).getFirst();
            stage.probe(starting, false, false);
            stage.theatre.ask(new Command.LoseNode(stage.theatre.now, starting.nodeId(), "silent"));
        }
        stage.settle();
        assertThat(stage.service().status().rolloutError()).isEmpty();
        assertThat(revisions()).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDrainStopsNoReplicaThatHasNowhereToGo(boolean ready) {
        stage.put(chat("v1", 1));
        Replica only = stage.in(Phase.STARTING).getFirst();
        stage.probe(only, ready, false);
        for (int node = 0; node < 4; node++) {
            stage.theatre.ask(
                    new Command.DrainNode(
                            stage.theatre.now, (only.nodeId() + 4 - 1 - node) % 4, "otto", ""));
        }
        stage.theatre.pass(60_000);
        assertThat(stage.stopped()).isEmpty();

        stage.theatre.ask(
                new Command.UndrainNode(stage.theatre.now, (only.nodeId() + 1) % 4, "otto"));
        stage.theatre.pass(5_000);
        assertThat(stage.stopped()).hasSize(ready ? 0 : 1);
        assertThat(stage.settle().endpoints())
                .singleElement()
                .matches(one -> one.nodeId() != only.nodeId());
    }
}
