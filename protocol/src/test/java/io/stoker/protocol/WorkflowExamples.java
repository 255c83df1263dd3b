package io.stoker.protocol;

import io.stoker.model.DependencyRules;
import io.stoker.model.InputRules;
import io.stoker.model.InputRulesBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.schedule.CronRule;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Commands and runs of workflows with every field set.
final class WorkflowExamples {
    private static final ServiceSpec SERVICE = ServiceSpec.of(JobSpec.named("chat"));
    private static final List<Workflow.Need> NEEDS =
            List.of(new Workflow.Need(DependencyRules.Kind.AFTEROK, 0, 0, true));

    static final WorkflowRun RUN =
            new WorkflowRun(
                    12,
                    "nightly",
                    "ada",
                    5,
                    9,
                    List.of(
                            new WorkflowRun.Step(
                                    "tune",
                                    12,
                                    3,
                                    "lab",
                                    List.of(),
                                    WorkflowRun.Outcome.COMPLETED,
                                    Optional.empty(),
                                    0),
                            new WorkflowRun.Step(
                                    "serve",
                                    16,
                                    0,
                                    "default",
                                    NEEDS,
                                    WorkflowRun.Outcome.FAILED,
                                    Optional.of(SERVICE),
                                    4)));

    private WorkflowExamples() {}

    static void addCommands(long at, Map<String, Command> all) {
        all.put(
                "CancelWorkflow",
                new WorkflowCommand.CancelWorkflow(at, 12, "ada", "wrong data", true));
        all.put(
                "RequeueWorkflow",
                new WorkflowCommand.RequeueWorkflow(at, 12, "ada", ResumeChoice.RESTART));
        JobSpec replica =
                InputRulesBuilder.builder(InputRules.DEFAULT)
                        .keyed(List.of(new InputRules.Keyed("model", 0)))
                        .build()
                        .applyTo(SERVICE.template().job());
        var workflow =
                new Workflow(
                        "nightly",
                        List.of(
                                new Workflow.Step(JobSpec.named("tune"), List.of()),
                                new Workflow.Step(replica, NEEDS, Optional.of(SERVICE))));
        all.put(
                "SubmitWorkflow.service",
                new Command.SubmitWorkflow(at, workflow, Optional.empty()));
        all.put(
                "PutSchedule.workflow",
                new Command.PutSchedule(
                        at,
                        new ScheduleSpec(
                                "nightly",
                                CronRule.utc("@daily"),
                                ScheduleSpec.Overlap.SKIP,
                                false,
                                replica,
                                Optional.of(workflow)),
                        99,
                        "ada"));
    }
}
