package io.stoker.chaos.feature;

import io.stoker.model.ArrayRules;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.JobSpec;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.workflow.Workflow;
import java.util.List;
import java.util.Optional;

/// A workflow with an array, a rollout and a handler, whose owner cancels and requeues it.
record WorkflowSteps(Client client) {
    private static final int PAUSE_SECONDS = 150;

    void run(JobSpec job) {
        ServiceSpec service =
                ServiceSpec.of(
                                JobSpec.named("rolled")
                                        .withRealm(job.realm())
                                        .withQueue(job.queue())
                                        .withUser(job.user()))
                        .withScaling(ScalingRules.fixed(0));
        var workflow =
                new Workflow(
                        "pipeline",
                        List.of(
                                new Workflow.Step(job.toBuilder().name("first").build(), List.of()),
                                new Workflow.Step(
                                        job.toBuilder()
                                                .name("tasks")
                                                .build()
                                                .withArray(ArrayRules.parse("0-1")),
                                        needs(Kind.AFTEROK, 0)),
                                new Workflow.Step(
                                        job.toBuilder().name("handler").build(),
                                        needs(Kind.AFTERNOTOK, 1)),
                                new Workflow.Step(
                                        service.template().job(),
                                        needs(Kind.AFTEROK, 1),
                                        Optional.of(service))));
        long id = client.state().nextJobId();
        client.send(at -> new Command.SubmitWorkflow(at, workflow, Optional.empty()));
        if (!client.state().workflows().containsKey(id)) {
            return;
        }
        client.after(
                PAUSE_SECONDS,
                () ->
                        client.send(at ->
                                id % 2 == 0
                                        ? new Command.CancelJob(at, id, Client.BY, "")
                                        : new WorkflowCommand.CancelWorkflow(
                                                at, id, Client.BY, "", id % 3 == 0)));
        client.after(
                2 * PAUSE_SECONDS,
                () ->
                        client.send(at ->
                                new WorkflowCommand.RequeueWorkflow(
                                        at, id, Client.BY, ResumeChoice.DEFAULT)));
    }

    private static List<Workflow.Need> needs(Kind kind, int step) {
        return List.of(new Workflow.Need(kind, step, 0, false));
    }
}
