package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.PreemptionRules;
import io.stoker.model.TopologyRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.Realm;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.Command;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.queue.QueueSpecBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `robotics` owns n0, and other jobs block it from n1, in the same rack.
class BlockedOwnerTest {
    private static final TopologyRules APART = TopologyRules.NONE.withApart(Level.RACK, "db");

    private final Theatre t = new Theatre();

    BlockedOwnerTest() {
        for (String name : List.of("n0", "n1")) {
            t.join(NodeSpec.simulated(name, 4, "H100").in("b", "r").withRealm(Realm.REAL));
        }
        own("robotics", "n0");
        t.ask(new Command.SetPolicy(t.now, PolicySpec.DEFAULT.withPreemption("priority"), "ada"));
    }

    private void own(String queue, String nodes) {
        QueueSpec spec = QueueSpecBuilder.builder(new QueueSpec(queue, false)).owns(nodes).build();
        t.ask(new Command.PutQueue(t.now, spec, "ada"));
    }

    private static JobSpec job(String queue) {
        return JobSpec.builder("j").queue(queue).worker(WorkerRequest.gpus(4)).build();
    }

    /// {@return a job that cannot run beside another such job in the rack}
    private JobSpec blocking(String queue, String by) {
        if (by.equals("power")) {
            t.ask(
                    new Command.PutPowerBudget(
                            t.now, new PowerBudget(Level.RACK, "b/r", 4_000), "x"));
            return job(queue);
        }
        return job(queue).withTopology(APART);
    }

    private long run(JobSpec job) {
        long id = t.submit(job);
        t.startAll(id);
        return id;
    }

    private void assertOwnerReplaces(long other, JobSpec ownersJob) {
        long owner = t.submit(ownersJob);
        assertThat(t.stateOf(other)).isEqualTo(JobState.PENDING);
        t.exit(other, 0, new WorkerExit(143, Cause.PREEMPTED, ""));
        t.startAll(owner);
        t.pass(600_000);

        assertThat(t.stateOf(owner)).isEqualTo(JobState.RUNNING);
        assertThat(t.job(owner).attemptCount()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"RACK", "BLOCK", "CLUSTER"})
    void anOwnerStopsAJobWhoseExclusiveDomainHoldsItsNode(Level level) {
        JobSpec exclusive = job("default").withTopology(TopologyRules.NONE.withExclusive(level));

        assertOwnerReplaces(run(exclusive.withPriority(1_000)), job("robotics"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"power", "apart"})
    void anOwnerStopsAJobOnACommonNodeAndIsNotPreemptedInTurn(String by) {
        long other = run(blocking("default", by).withPriority(1_000));

        assertOwnerReplaces(other, blocking("robotics", by));
    }

    @ParameterizedTest
    @ValueSource(strings = {"power", "apart"})
    void twoOwnersDoNotStopEachOther(String by) {
        own("vision", "n1");
        long first = run(blocking("vision", by));

        long second = t.submit(blocking("robotics", by));
        t.pass(600_000);

        assertThat(List.of(first, second))
                .map(t::stateOf)
                .containsExactly(JobState.RUNNING, JobState.PENDING);
    }

    @Test
    void aJobThatCannotBePreemptedDoesNotGetTheRack() {
        long id =
                t.submit(
                        job("default")
                                .withTopology(TopologyRules.NONE.withExclusive(Level.RACK))
                                .withPreemption(new PreemptionRules(false, 0)));

        assertThat(t.state().pending().reasonFor(id).orElseThrow().code()).isEqualTo("OwnedNodes");
    }

    @Test
    void anOwnersExclusiveJobStopsNobodyOnACommonNode() {
        long other = run(job("default"));

        t.submit(job("robotics").withTopology(TopologyRules.NONE.withExclusive(Level.RACK)));
        t.pass(60_000);

        assertThat(t.stateOf(other)).isEqualTo(JobState.RUNNING);
    }
}
