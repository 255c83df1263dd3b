package io.stoker.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.core.AgentAction.Message;
import io.stoker.agent.core.AgentAction.Message.Hello;
import io.stoker.agent.core.AgentAction.Stage;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.CheckpointReport.Outcome;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.ResultStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What an agent decides, over a clock of the test's own.
class AgentCoreTest {
    private static final WorkerKey WORKER = new WorkerKey(7, 3, 0);
    private static final long LEASE = 10_000;

    private AgentCore core;
    private long now;

    @BeforeEach
    void startFresh() {
        now = 1_000;
        core = new AgentCore(AgentCore.Settings.DEFAULT, now, Predecessor.NONE);
    }

    private List<AgentAction> step(AgentInput input) {
        return core.step(now, input);
    }

    private List<AgentAction> at(long time, AgentInput input) {
        now = time;
        return core.step(now, input);
    }

    private void register() {
        step(new AgentInput.Begin());
        step(new AgentInput.Registered(1, LEASE, 1_000));
    }

    private void registerWithoutLease() {
        step(new AgentInput.Begin());
        step(new AgentInput.Registered(1, 0, 1_000));
    }

    private static Order.StartWorker order(WorkerKey key, JobSpec spec) {
        return new Order.StartWorker(
                1,
                key.jobId(),
                1,
                key.epoch(),
                new Allocation(key.rank(), 1, 1, 1_000, 0, 0),
                spec,
                new Order.Gang(List.of("node-1"), "127.0.0.1", 0));
    }

    private void run(WorkerKey key) {
        run(key, JobSpec.named("job").withWorkload(new Workload.Script("true")));
    }

    private void run(WorkerKey key, JobSpec spec) {
        step(new AgentInput.StartOrdered(order(key, spec)));
        step(new AgentInput.WorkerUp(key, 4_711));
    }

    private static List<Message> said(List<AgentAction> actions) {
        List<Message> said = new ArrayList<>();
        for (AgentAction action : actions) {
            if (action instanceof AgentAction.Say say) {
                said.add(say.message());
            }
        }
        return said;
    }

    private static List<Stage> told(List<AgentAction> actions) {
        List<Stage> told = new ArrayList<>();
        for (AgentAction action : actions) {
            if (action instanceof AgentAction.Tell tell) {
                told.add(tell.stage());
            }
        }
        return told;
    }

    @Test
    void theGuardLearnsLostAfterBeforeTheWorkerIsUp() {
        register();
        JobSpec job = LostAfter.with(JobSpec.named("job"), 100_000);

        assertThat(step(new AgentInput.StartOrdered(order(WORKER, job))))
                .anyMatch(action ->
                        action instanceof AgentAction.RememberLimits one
                                && one.limits().extraMillis() == 95_000);
    }

    @Test
    void introducesItselfAndThenHeartbeatsAsOftenAsItIsTold() {
        List<AgentAction> first = step(new AgentInput.Begin());
        List<AgentAction> second = step(new AgentInput.Registered(1, LEASE, 500));
        long wakeAt = core.wakeAt();
        List<AgentAction> third = at(wakeAt, new AgentInput.Tick());

        assertThat(first).startsWith(new AgentAction.OpenStream("controller"));
        assertThat(said(first)).containsExactly(new Hello(List.of(), 1, List.of()));
        assertThat(said(second)).containsExactly(new Message.Heartbeat(1, List.of()));
        assertThat(wakeAt).isEqualTo(1_500);
        assertThat(said(third)).containsExactly(new Message.Heartbeat(2, List.of()));
    }

    @Test
    void ignoresTheAnswerOnAStreamThatItHasGivenUp() {
        step(new AgentInput.Begin());
        step(new AgentInput.Disconnected("gone"));
        long comesBackAt = core.wakeAt();

        step(new AgentInput.Heard(1, new AgentInput.Registered(1, LEASE, 1_000)));

        assertThat(core.registered()).isFalse();
        assertThat(core.wakeAt()).isEqualTo(comesBackAt);
    }

    @Test
    void ignoresAnOrderThatItReadsAfterItsLeaseRanOut() {
        register();

        List<AgentAction> late =
                at(LEASE, new AgentInput.StartOrdered(order(WORKER, JobSpec.named("job"))));

        assertThat(late).noneMatch(AgentAction.Launch.class::isInstance);
        assertThat(core.running()).isEmpty();
    }

    @Test
    void remembersAWorkerBeforeItIsLaunched() {
        register();

        List<AgentAction> actions =
                step(
                        new AgentInput.StartOrdered(
                                order(
                                        WORKER,
                                        JobSpec.named("job").withWorkload(Workload.sleep(1)))));

        assertThat(actions).first().isEqualTo(new AgentAction.RememberStart(WORKER, false));
        assertThat(actions).last().isInstanceOf(AgentAction.Launch.class);
    }

    @Test
    void repeatsAReportUntilItIsSeen() {
        register();
        run(WORKER);
        List<AgentAction> ended = step(new AgentInput.WorkerDown(WORKER, WorkerExit.SUCCESS));
        Message exited = said(ended).getFirst();
        step(new AgentInput.ReportSeen(1));

        List<Message> later = said(at(now + 3_000, new AgentInput.Tick()));
        List<AgentAction> seen = step(new AgentInput.ReportSeen(2));
        List<Message> after = said(at(now + 3_000, new AgentInput.Tick()));

        assertThat(exited).isEqualTo(new Message.Exited(WORKER, WorkerExit.SUCCESS, 2));
        assertThat(later).contains(exited);
        assertThat(seen).contains(new AgentAction.RememberSeen(2));
        assertThat(after).doesNotContain(exited);
        assertThat(core.everythingSeen()).isTrue();
    }

    @Test
    void speaksForWorkersWhoseEndWasNotSeenWhenItRegistersAgain() {
        register();
        run(WORKER);
        step(new AgentInput.Disconnected("gone"));
        step(new AgentInput.WorkerDown(WORKER, WorkerExit.SUCCESS));

        List<AgentAction> hello = at(core.wakeAt(), new AgentInput.Tick());
        List<AgentAction> registered = step(new AgentInput.Registered(1, LEASE, 1_000));

        assertThat(said(hello)).containsExactly(new Hello(List.of(WORKER), 2, List.of(WORKER)));
        assertThat(said(registered)).contains(new Message.Exited(WORKER, WorkerExit.SUCCESS, 2));
    }

    @Test
    void waitsLongerAfterARefusalThatWillNotPass() {
        step(new AgentInput.Begin());
        step(new AgentInput.Refused("replaced", "another agent has this name"));
        long lasting = core.wakeAt() - now;
        at(core.wakeAt(), new AgentInput.Tick());
        step(new AgentInput.Refused("register_again", "the lease ran out"));

        assertThat(lasting).isEqualTo(5_000);
        assertThat(core.wakeAt() - now).isLessThan(1_000);
    }

    @Test
    void stopsItsWorkersInTwoStepsBeforeItsLeaseIsOver() {
        register();
        run(WORKER);
        step(new AgentInput.Disconnected("gone"));
        List<Stage> stages = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        for (int steps = 0; steps < 100 && now < 1_000 + LEASE; steps++) {
            List<Stage> told =
                    told(at(Math.min(core.wakeAt(), 1_000 + LEASE), new AgentInput.Tick()));
            told.forEach(stage -> times.add(now - 1_000));
            stages.addAll(told);
            step(new AgentInput.Disconnected("gone"));
        }

        assertThat(stages).containsExactly(Stage.TERM, Stage.KILL);
        assertThat(times).containsExactly(8_000L, 9_500L);
    }

    @Test
    void aLeaseThatWasRenewedAfterItsEndEndsAgain() {
        register();
        run(WORKER);
        at(5_000, new AgentInput.HeartbeatSeen(1));
        assertThat(told(at(9_000, new AgentInput.Tick()))).containsExactly(Stage.TERM);
        at(9_001, new AgentInput.HeartbeatSeen(3));
        run(new WorkerKey(99, 99, 0));
        at(16_999, new AgentInput.Tick());

        assertThat(told(at(17_000, new AgentInput.Tick()))).containsExactly(Stage.TERM);
    }

    @Test
    void countsItsLeaseFromTheSendingOfTheLastSeenHeartbeat() {
        register();
        run(WORKER);
        at(2_000, new AgentInput.Tick());
        at(2_900, new AgentInput.HeartbeatSeen(2));

        assertThat(told(at(9_999, new AgentInput.Tick()))).isEmpty();
        assertThat(told(at(10_000, new AgentInput.Tick()))).containsExactly(Stage.TERM);
    }

    @Test
    void reportsAWorkerThatItStoppedForItsLeaseAsLostWithTheNode() {
        register();
        run(WORKER);
        step(new AgentInput.Disconnected("gone"));
        at(1_000 + LEASE, new AgentInput.Tick());
        step(new AgentInput.WorkerDown(WORKER, WorkerExit.ofCode(137)));
        List<AgentAction> registered = step(new AgentInput.Registered(1, LEASE, 1_000));

        assertThat(said(registered))
                .contains(
                        new Message.Exited(
                                WORKER,
                                new WorkerExit(
                                        137,
                                        Cause.NODE,
                                        "stopped at the end of its node's lease: the node reached no controller for 10 s, and no majority of its witnesses"),
                                2));
    }

    @Test
    void keepsWorkersWithoutALease() {
        step(new AgentInput.Begin());
        step(new AgentInput.Registered(1, 0, 1_000));
        run(WORKER);
        step(new AgentInput.Disconnected("gone"));

        assertThat(told(at(1_000_000, new AgentInput.Tick()))).isEmpty();
    }

    @Test
    void ignoresAnOlderEpochAndEndsOlderWorkersForANewerOne() {
        register();
        run(WORKER);
        List<AgentAction> older =
                step(
                        new AgentInput.StartOrdered(
                                order(new WorkerKey(7, 2, 0), JobSpec.named("job"))));
        List<AgentAction> newer =
                step(
                        new AgentInput.StartOrdered(
                                order(new WorkerKey(7, 4, 0), JobSpec.named("job"))));

        assertThat(older).hasOnlyElementsOfType(AgentAction.Note.class);
        assertThat(newer).hasAtLeastOneElementOfType(AgentAction.Launch.class);
        assertThat(newer).contains(new AgentAction.Tell(WORKER, Stage.KILL, Cause.NODE, 0));
    }

    @Test
    void answersARepeatedStartOfAnEndedWorkerWithItsEnd() {
        register();
        run(WORKER);
        step(new AgentInput.WorkerDown(WORKER, WorkerExit.SUCCESS));

        List<AgentAction> again =
                step(new AgentInput.StartOrdered(order(WORKER, JobSpec.named("job"))));

        assertThat(said(again)).containsExactly(new Message.Exited(WORKER, WorkerExit.SUCCESS, 3));
        assertThat(again).noneMatch(action -> action instanceof AgentAction.Launch);
    }

    @Test
    void stopsAWorkerThatIsNotUpYetOnceItIs() {
        register();
        step(
                new AgentInput.StartOrdered(
                        order(
                                WORKER,
                                JobSpec.named("job").withWorkload(new Workload.Script("true")))));
        List<AgentAction> early = step(new AgentInput.StopOrdered(WORKER, Cause.CANCELLED, 5_000));
        List<AgentAction> up = step(new AgentInput.WorkerUp(WORKER, 4_711));

        assertThat(told(early)).isEmpty();
        assertThat(told(up)).containsExactly(Stage.TERM);
        assertThat(told(at(now + 5_000, new AgentInput.Tick()))).containsExactly(Stage.KILL);
    }

    @Test
    void shortensAStopButNeverLengthensIt() {
        register();
        run(WORKER);
        step(new AgentInput.StopOrdered(WORKER, Cause.CANCELLED, 5_000));
        step(new AgentInput.StopOrdered(WORKER, Cause.CANCELLED, 60_000));
        long unchanged = core.wakeAt();
        List<AgentAction> shorter = step(new AgentInput.StopOrdered(WORKER, Cause.CANCELLED, 0));

        assertThat(unchanged).isLessThanOrEqualTo(now + 5_000);
        assertThat(told(shorter)).containsExactly(Stage.KILL);
    }

    @Test
    void letsAWorkerThatHangsSayWhereItStands() {
        register();
        run(WORKER);

        List<AgentAction> asked = step(new AgentInput.StopOrdered(WORKER, Cause.HANG, 5_000));
        List<AgentAction> ended = at(now + 1_000, new AgentInput.Tick());

        assertThat(told(asked)).containsExactly(Stage.NOTICE);
        assertThat(told(ended)).containsExactly(Stage.TERM);
    }

    @Test
    void asksForACheckpointFirstWhenAJobIsPreempted() {
        register();
        run(
                WORKER,
                JobSpec.named("job")
                        .withWorkload(new Workload.Script("true"))
                        .withStop(new StopRules("USR1", 10_000)));

        List<AgentAction> asked = step(new AgentInput.StopOrdered(WORKER, Cause.PREEMPTED, 10_000));

        assertThat(told(asked)).containsExactly(Stage.NOTICE);
        assertThat(told(at(now + 5_000, new AgentInput.Tick()))).containsExactly(Stage.TERM);
        assertThat(told(at(now + 5_000, new AgentInput.Tick()))).containsExactly(Stage.KILL);
    }

    private static JobSpec saving(long graceMillis) {
        return JobSpec.named("job")
                .withWorkload(new Workload.Script("true"))
                .withStop(new StopRules("USR1", graceMillis));
    }

    @Test
    void leavesAllOfALongGraceButTheLastSecondsForSaving() {
        registerWithoutLease();
        run(WORKER, saving(60_000));

        List<AgentAction> asked = step(new AgentInput.StopOrdered(WORKER, Cause.PREEMPTED, 60_000));

        assertThat(asked)
                .contains(new AgentAction.Tell(WORKER, Stage.NOTICE, Cause.PREEMPTED, 55_000));
        assertThat(told(at(now + 54_999, new AgentInput.Tick()))).isEmpty();
        assertThat(told(at(now + 1, new AgentInput.Tick()))).containsExactly(Stage.TERM);
        assertThat(told(at(now + 4_999, new AgentInput.Tick()))).isEmpty();
        assertThat(told(at(now + 1, new AgentInput.Tick()))).containsExactly(Stage.KILL);
    }

    @Test
    void hurriesAWorkerWhoseGangHasSaved() {
        register();
        run(WORKER, saving(60_000));
        step(new AgentInput.StopOrdered(WORKER, Cause.PREEMPTED, 60_000));
        at(now + 2_000, new AgentInput.StopOrdered(WORKER, Cause.PREEMPTED, 5_000));

        assertThat(told(at(now + 2_500, new AgentInput.Tick()))).containsExactly(Stage.TERM);
        assertThat(told(at(now + 2_500, new AgentInput.Tick()))).containsExactly(Stage.KILL);
    }

    @Test
    void doesNotWaitForAWorkerInWhichNobodyListens() {
        register();
        run(WORKER, saving(60_000));
        step(new AgentInput.StopOrdered(WORKER, Cause.PREEMPTED, 60_000));

        List<AgentAction> unheard = step(new AgentInput.NoticeUnheard(WORKER));

        assertThat(told(unheard)).containsExactly(Stage.TERM);
        assertThat(said(unheard))
                .singleElement()
                .matches(message ->
                        message instanceof Message.Checkpoint one
                                && one.checkpoint().outcome() == Outcome.UNANSWERED);
    }

    @Test
    void callsAnExitAfterANoticePreemptedWhateverItsCode() {
        for (int code : new int[] {0, 1, 75, 143}) {
            WorkerKey key = new WorkerKey(100 + code, 1, 0);
            register();
            run(key, saving(60_000));
            step(new AgentInput.StopOrdered(key, Cause.PREEMPTED, 60_000));

            List<AgentAction> ended = step(new AgentInput.WorkerDown(key, WorkerExit.ofCode(code)));

            assertThat(said(ended))
                    .singleElement()
                    .matches(message ->
                            message instanceof Message.Exited end
                                    && end.exit().cause() == Cause.PREEMPTED
                                    && end.exit().code() == code);
        }
    }

    @Test
    void asksAWorkerToSaveAndTimesItsAnswer() {
        registerWithoutLease();
        run(WORKER, saving(60_000));
        List<AgentAction> asked =
                step(new AgentInput.SaveOrdered(WORKER, SaveReason.REQUEST, 30_000));
        CheckpointReport untimed = CheckpointReport.saved(9, "/c/9", 5, 0);

        List<AgentAction> answered =
                at(now + 1_500, new AgentInput.WorkerSaid(WORKER, 40, List.of(untimed)));

        assertThat(asked)
                .containsExactly(new AgentAction.AskToSave(WORKER, SaveReason.REQUEST, 30_000));
        assertThat(said(answered))
                .contains(new Message.Checkpoint(WORKER, untimed.withTookMillis(1_500), 2));
        assertThat(answered).contains(new AgentAction.Advise(WORKER, 0));
        assertThat(told(at(now + 60_000, new AgentInput.Tick()))).isEmpty();
    }

    @Test
    void timesNoCheckpointFromARequestThatWasGivenUp() {
        registerWithoutLease();
        run(WORKER, saving(60_000));
        step(new AgentInput.SaveOrdered(WORKER, SaveReason.REQUEST, 30_000));
        CheckpointReport untimed = CheckpointReport.saved(9, "/c/9", 5, 0);

        List<AgentAction> later =
                at(now + 3_600_000, new AgentInput.WorkerSaid(WORKER, 40, List.of(untimed)));

        assertThat(later).contains(new AgentAction.RememberCheckpoint(WORKER, untimed, 2));
    }

    @Test
    void tellsAWorkerWhenTheBestTimeBetweenCheckpointsChanges() {
        register();
        Order.StartWorker plain = order(WORKER, saving(60_000));
        Order.Recovery known =
                new Order.Recovery("", "", -1, 10_000, 1_824_000, 0, 0, ResultStart.FIRST);
        step(
                new AgentInput.StartOrdered(
                        new Order.StartWorker(
                                1,
                                7,
                                1,
                                3,
                                plain.allocation(),
                                plain.spec(),
                                plain.gang(),
                                known)));
        step(new AgentInput.WorkerUp(WORKER, 4_711));

        List<AgentAction> same = saved(10_500);
        List<AgentAction> slower = saved(60_000);

        assertThat(same).noneMatch(action -> action instanceof AgentAction.Advise);
        assertThat(slower)
                .filteredOn(action -> action instanceof AgentAction.Advise)
                .singleElement()
                .matches(action -> ((AgentAction.Advise) action).intervalMillis() > 184_390);
    }

    private List<AgentAction> saved(long tookMillis) {
        CheckpointReport report = CheckpointReport.saved(9, "/c/9", 5, tookMillis);
        return step(new AgentInput.WorkerSaid(WORKER, 40, List.of(report)));
    }

    @Test
    void reportsAStopOfAnUnknownWorkerAsItsEnd() {
        register();

        List<AgentAction> actions = step(new AgentInput.StopOrdered(WORKER, Cause.CANCELLED, 0));

        assertThat(said(actions))
                .containsExactly(
                        new Message.Exited(
                                WORKER,
                                new WorkerExit(
                                        143, Cause.CANCELLED, "it was not running on this node"),
                                1));
    }

    @Test
    void reportsAnAdoptedWorkerAndKeepsItsEpoch() {
        core =
                new AgentCore(
                        AgentCore.Settings.DEFAULT,
                        now,
                        new Predecessor(
                                50,
                                Map.of(WORKER, new Predecessor.Found(99, "USR1", 0)),
                                Map.of(),
                                Map.of(),
                                Map.of(),
                                "",
                                0,
                                OptionalLong.empty()));
        List<AgentAction> hello = step(new AgentInput.Begin());
        List<AgentAction> registered = step(new AgentInput.Registered(1, LEASE, 1_000));
        List<AgentAction> older =
                step(
                        new AgentInput.StartOrdered(
                                order(new WorkerKey(7, 2, 0), JobSpec.named("job"))));

        assertThat(said(hello)).containsExactly(new Hello(List.of(WORKER), 50, List.of()));
        assertThat(said(registered)).contains(new Message.Started(WORKER, 99, 50));
        assertThat(said(older)).isEmpty();
        assertThat(told(step(new AgentInput.StopOrdered(WORKER, Cause.PREEMPTED, 60_000))))
                .as("it can still be asked to save")
                .containsExactly(Stage.NOTICE);
    }

    @Test
    void drawsTheSameActionsFromTheSameInputs() {
        List<String> once = walk();
        startFresh();

        assertThat(walk()).isEqualTo(once);
    }

    private List<String> walk() {
        List<String> trace = new ArrayList<>();
        register();
        for (long job = 1; job <= 20; job++) {
            WorkerKey key = new WorkerKey(job, 1, 0);
            run(key);
            trace.add(
                    at(now + 137, new AgentInput.StopOrdered(key, Cause.CANCELLED, 400))
                            .toString());
            trace.add(at(core.wakeAt(), new AgentInput.Tick()).toString());
            trace.add("" + step(new AgentInput.WorkerDown(key, WorkerExit.ofCode((int) job))));
        }
        return trace;
    }

    @Test
    void workersOfTheAgentBeforeLiveOnItsLeaseAndNotOnANewOne() {
        long left = 2_000;
        core =
                new AgentCore(
                        AgentCore.Settings.DEFAULT,
                        now,
                        new Predecessor(
                                50,
                                Map.of(WORKER, new Predecessor.Found(99, "", 0)),
                                Map.of(),
                                Map.of(),
                                Map.of(),
                                "",
                                0,
                                OptionalLong.of(left)));
        step(new AgentInput.Begin());
        List<Stage> told = new ArrayList<>();
        long end = now + left;
        for (int steps = 0; steps < 100 && now < end; steps++) {
            told.addAll(told(at(Math.min(core.wakeAt(), end), new AgentInput.Tick())));
        }

        assertThat(told).contains(Stage.KILL);
    }
}
