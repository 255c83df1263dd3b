package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.decide.StateMachine;
import io.stoker.control.state.ClusterState;
import io.stoker.model.ElasticRules;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueSpec;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A pause means the same for a job's own queue `q` and for its partition `p`.
class PausedQueueTest extends RulesCluster {

    PausedQueueTest() {
        queue(new QueueSpec("q", false));
        queue(new QueueSpec("p", false));
    }

    private static JobSpec inBoth(JobSpec job) {
        return job.withQueue("q").withLabels(new TreeMap<>(Map.of(JobQueues.PARTITION, "p")));
    }

    private long elasticGang() {
        return submit(inBoth(job(2, 1).withElastic(new ElasticRules(2, 8, 2, MINUTE))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"q", "p"})
    void aGangGrowsOnlyWhenThePauseIsOver(String name) {
        long id = elasticGang();
        queue(new QueueSpec(name, true));
        policy(PolicySpec.DEFAULT.withElastic(true));
        t.pass(2 * MINUTE);
        assertThat(nodesOf(id)).hasSize(2);

        queue(new QueueSpec(name, false));
        assertThat(nodesOf(id)).hasSize(8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"q", "p"})
    void aGrowthThatWasPlannedBeforeThePauseIsRefused(String name) {
        elasticGang();
        policy(PolicySpec.DEFAULT.withElastic(true));
        t.pass(2 * MINUTE);
        var follower = new StateMachine(new ClusterState());
        var refusals = new ArrayList<String>();

        for (Command command : t.journal) {
            if (command instanceof Command.CommitPlan c && !c.plan().resizes().isEmpty()) {
                follower.apply(
                        follower.state().appliedIndex() + 1,
                        new Command.PutQueue(c.at(), new QueueSpec(name, true), "ada"));
            }
            follower.apply(follower.state().appliedIndex() + 1, command)
                    .rejection()
                    .ifPresent(why -> refusals.add(why.message()));
        }

        assertThat(refusals).singleElement().asString().contains("queue " + name + " is paused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"q", "p"})
    void aClaimIsDropped(String name) {
        policy(PolicySpec.DEFAULT.withPreemption("priority"));
        submit(job(2, 4).withPriority(1));
        long urgent = t.submit(inBoth(job(2, 4).withPriority(900)));
        assertThat(t.job(urgent).claim()).isNotEmpty();

        queue(new QueueSpec(name, true));
        obey();

        assertThat(t.job(urgent).claim()).isEmpty();
        assertThat(nodesOf(urgent)).isEmpty();
    }
}
