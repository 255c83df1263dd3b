package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.advice.Advisor;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.JobState;
import io.stoker.model.PreemptionRules;
import io.stoker.model.command.Command;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.queue.QueueSpecBuilder;
import io.stoker.scheduler.explain.PreemptionForbidden;
import io.stoker.scheduler.explain.PreemptionForbidden.Rule;
import io.stoker.scheduler.state.Policies;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class TiersTest extends RulesCluster {

    private void queue(String name, int tier, boolean protects) {
        queue(
                QueueSpecBuilder.builder(new QueueSpec(name, false))
                        .tier(tier)
                        .protectsJobs(protects)
                        .build());
    }

    private long node(String queue, int priority) {
        return submit(limited(HOUR, job(1, 4).withQueue(queue).withPriority(priority)));
    }

    private List<PendingReason> why(long id) {
        return Advisor.over(t.state().image(), t.now).waiting(id).orElseThrow().reasons();
    }

    static Stream<PolicySpec> policies() {
        return Policies.orderNames().stream()
                .map(PolicySpec.DEFAULT::withOrder)
                .flatMap(one -> Policies.backfillNames().stream().map(one::withBackfill))
                .flatMap(one ->
                        Stream.of(
                                        "tier",
                                        Policies.knowsPriorities(one.order())
                                                ? "priority"
                                                : "order")
                                .map(one::withPreemption));
    }

    @ParameterizedTest
    @MethodSource("policies")
    void aHigherTierPreemptsTheLowestWhateverThePriorities(PolicySpec policy) {
        policy(policy);
        queue("middle", 1, false);
        queue("owners", 2, false);
        long middle = node("middle", 100);
        long guest = node("default", 9_000);
        t.pass(MINUTE);
        long owner = node("owners", 0);
        t.pass(MINUTE);
        obey();
        assertThat(List.of(middle, guest, owner))
                .map(t::stateOf)
                .containsExactly(JobState.RUNNING, JobState.PENDING, JobState.RUNNING);
        assertThat(t.job(middle).attemptCount()).isOne();
        assertThat(why(guest)).contains(new PreemptionForbidden(Rule.HIGHER_TIER));
    }

    @Test
    void protectionBeginsAndEndsForRunningJobs() {
        policy(PolicySpec.DEFAULT.withPreemption("priority"));
        submit(job(2, 4));
        queue("default", 0, true);
        queue("owners", 2, false);
        long owner = node("owners", 900);
        assertThat(why(owner)).contains(new PreemptionForbidden(Rule.PROTECTED_QUEUE));
        queue("default", 0, false);
        obey();
        assertThat(t.stateOf(owner)).isEqualTo(JobState.RUNNING);
    }

    @ParameterizedTest
    @CsvSource({
        "off,true,preemption=off",
        "tier,true,`stoker policy preemption=priority`",
        "priority,false,`stoker requeue JOB`"
    })
    void whyNamesWhatProtectsAJobFromAHigherPriority(
            String mode, boolean preemptible, String text) {
        policy(PolicySpec.DEFAULT.withPreemption(mode));
        submit(job(2, 4).withPreemption(new PreemptionRules(preemptible, 0)));

        long urgent = node("default", 900);

        assertThat(why(urgent)).anyMatch(reason -> reason.message().contains(text));
    }

    @Test
    void whySaysThatTheOrderKeepsPreemptionInAQueue() {
        policy(PolicySpec.DEFAULT.withOrder("multifactor").withPreemption("priority"));
        submit(job(2, 4));
        queue("other", 0, false);
        long urgent = node("other", 900);
        assertThat(why(urgent)).contains(new PreemptionForbidden(Rule.OTHER_QUEUE));
        queue("other", 1, false);
        obey();
        assertThat(t.stateOf(urgent)).isEqualTo(JobState.RUNNING);
    }

    @Test
    void aShareNeitherPreemptsNorIsUndoneByPreemption() {
        policy(PolicySpec.DEFAULT.withPreemption("order"));
        long first = submit(job(2, 4));
        long second = submit(job(2, 4));
        t.pass(MINUTE);
        long light = submit(job(2, 4).toBuilder().user("light").build());
        assertThat(t.stateOf(first)).isEqualTo(JobState.RUNNING);
        t.ask(new Command.CancelJob(t.now, first, "ada", ""));
        obey();
        t.pass(MINUTE);
        obey();
        assertThat(t.job(light).attemptCount()).isOne();
        assertThat(t.stateOf(light)).isEqualTo(JobState.RUNNING);
        assertThat(t.stateOf(second)).isEqualTo(JobState.PENDING);
        assertThat(
                        StateRestorer.restore(t.state().image())
                                .scheduling()
                                .running()
                                .tenants()
                                .users()
                                .all())
                .hasSize(2)
                .isEqualTo(t.state().scheduling().running().tenants().users().all());
    }
}
