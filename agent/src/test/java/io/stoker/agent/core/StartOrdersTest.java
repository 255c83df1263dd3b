package io.stoker.agent.core;

import static io.stoker.agent.core.SteppedAgent.JOB;
import static io.stoker.agent.core.SteppedAgent.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.core.AgentAction.Message;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class StartOrdersTest {
    private final SteppedAgent agent = new SteppedAgent().register(0);

    @Test
    void theNextAgentStartsNeitherAnEndedWorkerNorAnOlderEpoch() {
        var ended = new WorkerKey(8, 4, 0);
        var left =
                new Predecessor(
                        1,
                        Map.of(WORKER, new Predecessor.Found(4_711, "", 0)),
                        Map.of(),
                        Map.of(ended, WorkerExit.ofCode(0)),
                        Map.of(9L, 6L),
                        "",
                        0,
                        OptionalLong.empty());
        SteppedAgent next = new SteppedAgent(left).register(0);

        next.order(new WorkerKey(7, 2, 0), JOB);
        next.order(ended, JOB);
        next.order(new WorkerKey(9, 5, 0), JOB);
        next.order(new WorkerKey(10, 7, 0), JOB);

        assertThat(next.all(AgentAction.Launch.class))
                .extracting(launch -> launch.order().jobId())
                .containsExactly(10L);
    }

    @Test
    void aRepeatedOrderIsAnsweredWithoutASecondProcess() {
        agent.run(JOB);
        agent.forget();

        agent.order(WORKER, JOB);

        assertThat(agent.all(Message.Started.class)).hasSize(1);
        assertThat(agent.all(AgentAction.Launch.class)).isEmpty();
    }

    @Test
    void aStartThatNeverReportsIsAborted() {
        agent.order(WORKER, JOB);

        agent.until(40_000);

        assertThat(agent.times(AgentAction.AbortStart.class))
                .containsExactly(Deadlines.TIMEOUT_MILLIS);
    }

    @Test
    void aStopAbortsAStartAtOnce() {
        agent.order(WORKER, JOB);

        agent.step(new AgentInput.StopOrdered(WORKER, Cause.CANCELLED, 20_000));

        assertThat(agent.all(AgentAction.AbortStart.class)).hasSize(1);
    }

    @Test
    void aStartHasNoDeadlineOnceItsProgramRunsOrItHasFailed() {
        var failed = new WorkerKey(8, 4, 0);
        agent.order(WORKER, JOB);
        agent.order(failed, JOB);

        agent.step(new AgentInput.ProgramRuns(WORKER));
        agent.step(new AgentInput.WorkerDown(failed, WorkerExit.ofCode(127)));
        agent.until(40_000);

        assertThat(agent.all(AgentAction.AbortStart.class)).isEmpty();
    }

    @Test
    void anAbortThatHangsIsStuckAfterItsOwnTimeout() {
        agent.order(WORKER, JOB);
        agent.forget();

        agent.until(100_000);

        assertThat(agent.times(AgentAction.Note.class)).containsExactly(30_000L, 60_000L);
        assertThat(agent.log().getLast()).contains("is stuck");
    }

    @Test
    void theLogSaysWhyAStartWasIgnored() {
        agent.order(WORKER, JOB);
        agent.order(new WorkerKey(7, 2, 0), JOB);
        assertThat(agent.log())
                .endsWith("ignored the start of job 7 rank 0 (epoch 2): epoch 3 is newer");

        agent.loseLeader();
        agent.until(7_999);
        agent.order(new WorkerKey(8, 4, 0), JOB);
        agent.until(8_000);
        agent.order(new WorkerKey(9, 5, 0), JOB);

        assertThat(agent.all(AgentAction.Launch.class)).hasSize(2);
        assertThat(agent.log())
                .endsWith("ignored the start of job 9 rank 0 (epoch 5): this node's lease is over");
    }

    @Test
    void aWorkerWithoutLimitsStoresNone() {
        agent.run(JOB);

        assertThat(agent.all(AgentAction.RememberLimits.class)).isEmpty();
    }
}
