package io.stoker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.DependencyRules;
import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.VersionName;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.result.NamedInputs;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.Version;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceStatus.Phase;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A workflow that trains, and then rolls out a service with the result.
class RolloutStepTest {
    private final ServiceStage stage = new ServiceStage().node("a", "r", 4);
    private long train;
    private int minReplicas = 1;

    private static ServiceSpec chat(String user, int canaryPercent) {
        ServiceSpec spec = ServiceStage.chat("serve", 1);
        return spec.withTemplate(spec.template().withJob(spec.template().job().withUser(user)))
                .withRollout(spec.rollout().withCanaryPercent(canaryPercent));
    }

    private void submit(int canaryPercent) {
        Theatre t = stage.theatre;
        ServiceSpec fixed = chat("ada", canaryPercent);
        ServiceSpec service = fixed.withScaling(fixed.scaling().withBounds(minReplicas, 1));
        JobSpec replica =
                InputRulesBuilder.builder(InputRules.DEFAULT)
                        .keyed(List.of(new InputRules.Keyed("model", 0)))
                        .build()
                        .applyTo(service.template().job());
        train = t.state().nextJobId();
        t.ask(
                new Command.SubmitWorkflow(
                        t.now,
                        new Workflow(
                                "w",
                                List.of(
                                        new Workflow.Step(
                                                JobSpec.named("train")
                                                        .withUser("ada")
                                                        .withWorkload(new Workload.Script("true")),
                                                List.of()),
                                        new Workflow.Step(
                                                replica,
                                                List.of(
                                                        new Workflow.Need(
                                                                DependencyRules.Kind.AFTEROK,
                                                                0,
                                                                0,
                                                                true)),
                                                Optional.of(service)))),
                        Optional.empty()));
    }

    private void endTraining(boolean writes) {
        Theatre t = stage.theatre;
        t.startAll(train);
        t.ask(
                new Command.ReportWorkerExited(
                        t.now, train, t.epochOf(train), 0, WorkerExit.SUCCESS, 0, 0, writes));
        for (Version one : t.state().namedResults().versions().toList()) {
            t.ask(
                    new NamedResultCommand.AddCopy(
                            t.now,
                            new VersionName("ada", "chat-model", one.number()),
                            new Part.Seal("5ea1", 1, 1),
                            Place.STORE));
        }
        stage.theatre.pass(1_000);
    }

    private void deploy(int canaryPercent) {
        submit(canaryPercent);
        endTraining(true);
    }

    private WorkflowRun.Outcome outcome() {
        return stage.theatre.state().workflows().get(train).outcome();
    }

    private List<String> served() {
        return stage.in(Phase.READY).stream()
                .map(one -> NamedInputs.texts(stage.theatre.job(one.jobId()).spec()).get("model"))
                .toList();
    }

    @Test
    void theStepCompletesWithItsRolloutAlsoUnderAnotherLeader() {
        deploy(0);
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.OPEN);
        stage.failOver();
        stage.settle();
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.COMPLETED);
        assertThat(stage.theatre.job(train + 1).attempts()).isEmpty();
        assertThat(served()).containsExactly("ada/chat-model:1");
    }

    @Test
    void aFailedRolloutFailsTheRunAndTheOldRevisionServes() {
        deploy(0);
        stage.settle();
        deploy(0);
        for (int second = 0; second < 30; second++) {
            stage.in(Phase.STARTING).forEach(stage::crash);
            stage.theatre.pass(1_000);
        }
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.FAILED);
        assertThat(served()).containsExactly("ada/chat-model:1");

        stage.theatre.ask(
                new WorkflowCommand.RequeueWorkflow(
                        stage.theatre.now, train, "ada", ResumeChoice.DEFAULT));
        stage.settle();
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.COMPLETED);
        assertThat(served()).containsExactly("ada/chat-model:2");
    }

    @Test
    void aServiceThatHasScaledToZeroRunsOneReplicaUntilTheStepEnds() {
        minReplicas = 0;
        deploy(0);
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.OPEN);
        stage.settle();
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.COMPLETED);
        assertThat(stage.service().status().stable()).isOne();
        assertThat(served()).isEmpty();

        deploy(0);
        for (int second = 0; second < 30; second++) {
            stage.in(Phase.STARTING).forEach(stage::crash);
            stage.theatre.pass(1_000);
        }
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.FAILED);
    }

    @Test
    void cancellingTheRunStopsTheReplicaThatRanOnlyForIt() {
        minReplicas = 0;
        deploy(0);
        assertThat(stage.service().status().replicas()).hasSize(1);
        stage.theatre.ask(
                new WorkflowCommand.CancelWorkflow(stage.theatre.now, train, "ada", "", false));
        stage.theatre.pass(1_000);
        assertThat(stage.service().status().replicas())
                .allMatch(one -> one.phase() == Phase.DRAINING);
    }

    @Test
    void aCanaryHoldsTheStepUntilItIsPromoted() {
        deploy(10);
        stage.settle();
        deploy(10);
        stage.settle();
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.OPEN);
        stage.theatre.ask(
                new ServiceCommand.SetCanary(
                        stage.theatre.now, "chat", ServiceCommand.SetCanary.PROMOTE, "ada"));
        stage.settle();
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.COMPLETED);
        assertThat(served()).containsExactly("ada/chat-model:2");
    }

    @Test
    void cancellingTheRunEndsItsCanary() {
        deploy(10);
        stage.settle();
        deploy(10);
        stage.settle();
        stage.theatre.ask(
                new WorkflowCommand.CancelWorkflow(stage.theatre.now, train, "ada", "", false));
        stage.settle();
        assertThat(served()).containsExactly("ada/chat-model:1");
    }

    @Test
    void aServiceThatAColleagueHasMadeMeanwhileStays() {
        submit(0);
        stage.theatre.ask(
                new ServiceCommand.PutService(
                        stage.theatre.now, chat("bob", 0), "bob", Optional.empty()));
        endTraining(true);
        assertThat(outcome()).isEqualTo(WorkflowRun.Outcome.FAILED);
        assertThat(stage.service().revisions()).hasSize(1);
    }

    @Test
    void aTrainingWithoutFilesIsNotServed() {
        submit(0);
        endTraining(false);
        assertThat(stage.theatre.job(train + 1).message()).contains("has written no file");
        assertThat(stage.service()).isNull();
    }
}
