package io.stoker.protocol;

import io.stoker.model.InputRules;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.command.Command;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.protocol.proto.CommandRecord;
import io.stoker.protocol.proto.ResultRules.KeyedInput;
import io.stoker.protocol.proto.WorkflowCommandRecord;
import io.stoker.protocol.proto.WorkflowNeedRecord;
import io.stoker.protocol.proto.WorkflowRecord;
import io.stoker.protocol.proto.WorkflowRunRecord;
import io.stoker.protocol.proto.WorkflowStepRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Workflows, their runs and their commands as records, both ways.
final class WorkflowCodec {
    private WorkflowCodec() {}

    static CommandRecord.SubmitWorkflow encode(Command.SubmitWorkflow command) {
        var body =
                CommandRecord.SubmitWorkflow.newBuilder().setWorkflow(encode(command.workflow()));
        command.idempotencyKey().ifPresent(key -> body.setIdempotencyKey(RecordCodec.encode(key)));
        return body.build();
    }

    static Command decode(long at, CommandRecord.SubmitWorkflow body) throws MalformedException {
        return new Command.SubmitWorkflow(
                at,
                decode(body.getWorkflow()),
                body.hasIdempotencyKey()
                        ? Optional.of(RecordCodec.decode(body.getIdempotencyKey()))
                        : Optional.empty());
    }

    static WorkflowRecord.Builder encode(Workflow workflow) {
        var record = WorkflowRecord.newBuilder().setName(workflow.name());
        for (Workflow.Step step : workflow.steps()) {
            var one = record.addStepsBuilder().addAllNeeds(encode(step.needs()));
            step.service()
                    .ifPresentOrElse(
                            service -> one.setService(ServiceSpecCodec.encode(service)),
                            () -> one.setJob(WordsCodec.encode(step.job())));
        }
        return record;
    }

    static Workflow decode(WorkflowRecord record) throws MalformedException {
        JobSeries series = new JobSeries();
        List<Workflow.Step> steps = new ArrayList<>(record.getStepsCount());
        for (WorkflowStepRecord step : record.getStepsList()) {
            List<Workflow.Need> needs = decode(step.getNeedsList());
            if (step.hasService()) {
                ServiceSpec service = ServiceSpecCodec.decode(step.getService());
                steps.add(new Workflow.Step(service.template().job(), needs, Optional.of(service)));
            } else {
                steps.add(new Workflow.Step(series.next(step.getJob()), needs));
            }
        }
        return new Workflow(record.getName(), steps);
    }

    private static List<WorkflowNeedRecord> encode(List<Workflow.Need> needs) {
        return needs.stream()
                .map(need ->
                        WorkflowNeedRecord.newBuilder()
                                .setKind(RulesCodec.encode(need.kind()))
                                .setStep(need.step())
                                .setDelayMillis(need.delayMillis())
                                .setPasses(need.passes())
                                .build())
                .toList();
    }

    private static List<Workflow.Need> decode(List<WorkflowNeedRecord> records)
            throws MalformedException {
        List<Workflow.Need> needs = new ArrayList<>(records.size());
        for (WorkflowNeedRecord need : records) {
            needs.add(
                    new Workflow.Need(
                            RulesCodec.decode(need.getKind()),
                            need.getStep(),
                            need.getDelayMillis(),
                            need.getPasses()));
        }
        return needs;
    }

    static KeyedInput encode(InputRules.Keyed input) {
        return KeyedInput.newBuilder().setKey(input.key()).setPlace(input.place()).build();
    }

    static WorkflowCommandRecord.Builder encode(WorkflowCommand command) {
        var record = WorkflowCommandRecord.newBuilder().setRunId(command.runId());
        return switch (command) {
            case WorkflowCommand.CancelWorkflow c ->
                    record.setBy(c.by())
                            .setCancel(
                                    WorkflowCommandRecord.Cancel.newBuilder()
                                            .setReason(c.reason())
                                            .setForce(c.force()));
            case WorkflowCommand.RequeueWorkflow c ->
                    record.setBy(c.by()).setRequeue(c.choice().name());
        };
    }

    static Command decode(long at, WorkflowCommandRecord record) throws MalformedException {
        return switch (record.getCommandCase()) {
            case CANCEL ->
                    new WorkflowCommand.CancelWorkflow(
                            at,
                            record.getRunId(),
                            record.getBy(),
                            record.getCancel().getReason(),
                            record.getCancel().getForce());
            case REQUEUE ->
                    new WorkflowCommand.RequeueWorkflow(
                            at,
                            record.getRunId(),
                            record.getBy(),
                            ResumeChoice.valueOf(record.getRequeue()));
            case COMMAND_NOT_SET -> throw WordsCodec.unknown("command", record.getCommandCase());
        };
    }

    static WorkflowRunRecord.Builder encode(WorkflowRun run) {
        var record =
                WorkflowRunRecord.newBuilder()
                        .setId(run.id())
                        .setName(run.name())
                        .setUser(run.user())
                        .setSubmittedAt(run.submittedAt())
                        .setFinishedAt(run.finishedAt());
        for (WorkflowRun.Step step : run.steps()) {
            var one =
                    record.addStepsBuilder()
                            .setName(step.name())
                            .setJobId(step.jobId())
                            .setTasks(step.tasks())
                            .setQueue(step.queue())
                            .addAllNeeds(encode(step.needs()))
                            .setOutcome(step.outcome().name())
                            .setRevision(step.revision());
            step.service().ifPresent(service -> one.setService(ServiceSpecCodec.encode(service)));
        }
        return record;
    }

    static WorkflowRun decode(WorkflowRunRecord record) throws MalformedException {
        var steps = new ArrayList<WorkflowRun.Step>();
        for (WorkflowRunRecord.Step one : record.getStepsList()) {
            steps.add(
                    new WorkflowRun.Step(
                            one.getName(),
                            one.getJobId(),
                            one.getTasks(),
                            one.getQueue(),
                            decode(one.getNeedsList()),
                            WorkflowRun.Outcome.valueOf(one.getOutcome()),
                            one.hasService()
                                    ? Optional.of(ServiceSpecCodec.decode(one.getService()))
                                    : Optional.empty(),
                            one.getRevision()));
        }
        return new WorkflowRun(
                record.getId(),
                record.getName(),
                record.getUser(),
                record.getSubmittedAt(),
                record.getFinishedAt(),
                steps);
    }
}
