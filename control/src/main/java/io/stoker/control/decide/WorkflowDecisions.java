package io.stoker.control.decide;

import io.stoker.control.cost.PriceDecisions;
import io.stoker.control.state.ClusterState;
import io.stoker.model.ArrayRules;
import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Condition;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.WorkflowCommand;
import io.stoker.model.event.Event;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Decides the commands about workflows. Their jobs wait for each other by number like any others;
/// [WorkflowProgress] does the rest.
final class WorkflowDecisions {

    private WorkflowDecisions() {}

    static Decision submit(ClusterState state, Command.SubmitWorkflow c) {
        Optional<Decision> replayed = Keys.replayed(state, c.at(), c.idempotencyKey());
        if (replayed.isPresent()) {
            return replayed.get();
        }
        List<Workflow.Step> steps = c.workflow().steps();
        List<Long> numbers = c.workflow().numbers(state.nextJobId());
        var events = new ArrayList<Event>(steps.size() + 1);
        var added = new LinkedHashMap<List<String>, Long>();
        for (int i = 0; i < steps.size(); i++) {
            Optional<ServiceSpec> service = steps.get(i).service();
            // Replicas get the defaults of the time when they are made.
            JobSpec job =
                    service.isPresent()
                            ? steps.get(i).job()
                            : JobAdmission.withDefaults(state, steps.get(i).job());
            long tasks =
                    added.merge(
                            List.of(job.queue(), job.user()),
                            (long) QueueChecks.taskCount(job),
                            Long::sum);
            Optional<Rejection> refusal =
                    (service.isPresent()
                                    ? RolloutSteps.refuses(state, service.get())
                                    : JobAdmission.refuses(state, job))
                            .or(() -> QueueChecks.tooManyWaiting(state, job, tasks));
            long now = Math.max(c.at(), state.lastAt());
            refusal = refusal.or(() -> PromiseDecisions.refusesInWorkflow(state, now, job));
            for (Workflow.Need need : steps.get(i).needs()) {
                refusal = refusal.or(() -> mismatch(job, steps.get(need.step()).job(), need));
            }
            if (refusal.isPresent()) {
                return Decision.refused(new Rejection.WorkflowRefused(job.name(), refusal.get()));
            }
            events.add(
                    JobDecisions.submitted(
                            state,
                            numbers.get(i),
                            PriceDecisions.withBestStart(
                                    state,
                                    waiting(
                                            new Workflow.Step(
                                                    labelled(state, job, service),
                                                    steps.get(i).needs()),
                                            numbers),
                                    c.at()),
                            c.at()));
        }
        if (state.has(ClusterFeature.WORKFLOW_RUNS)) {
            events.add(new WorkflowEvent.RunChanged(run(c, numbers)));
        }
        Keys.remember(state, c.at(), c.idempotencyKey(), numbers.getFirst(), events);
        return Decision.done(events, numbers.getFirst());
    }

    private static JobSpec labelled(
            ClusterState state, JobSpec job, Optional<ServiceSpec> service) {
        if (!state.has(ClusterFeature.WORKFLOW_RUNS)) {
            return job;
        }
        var labels = new TreeMap<>(job.labels());
        labels.put(WorkflowRun.LABEL, WorkflowRun.text(state.nextJobId()));
        service.ifPresent(one -> labels.put(ReplicaTemplate.ROLLOUT, one.name()));
        return job.withLabels(labels);
    }

    private static WorkflowRun run(Command.SubmitWorkflow c, List<Long> numbers) {
        var steps = new ArrayList<WorkflowRun.Step>();
        for (Workflow.Step step : c.workflow().steps()) {
            JobSpec job = step.job();
            steps.add(
                    new WorkflowRun.Step(
                            job.name(),
                            numbers.get(steps.size()),
                            job.array().map(ArrayRules::count).orElse(0),
                            job.queue(),
                            step.needs(),
                            WorkflowRun.Outcome.OPEN,
                            step.service()
                                    .map(one ->
                                            one.withTemplate(
                                                    one.template()
                                                            .withJob(JobSpec.named(job.name())))),
                            0));
        }
        return new WorkflowRun(
                numbers.getFirst(),
                c.workflow().name(),
                c.workflow().jobs().getFirst().user(),
                c.at(),
                0,
                steps);
    }

    static Decision decide(ClusterState state, WorkflowCommand command) {
        if (!(state.workflows().get(command.runId()) instanceof WorkflowRun run)) {
            return Decision.refused(new Rejection.UnknownJob(command.runId()));
        }
        return switch (command) {
            case WorkflowCommand.CancelWorkflow c -> cancel(state, run, c);
            case WorkflowCommand.RequeueWorkflow c -> WorkflowReruns.requeue(state, run, c);
        };
    }

    private static Decision cancel(
            ClusterState state, WorkflowRun run, WorkflowCommand.CancelWorkflow c) {
        var events = new ArrayList<Event>();
        for (WorkflowRun.Step step : run.steps()) {
            Decision one =
                    c.force()
                            ? JobDecisions.forceCancel(
                                    state,
                                    new Command.ForceCancelJob(
                                            c.at(), step.jobId(), c.by(), c.reason()))
                            : JobDecisions.cancel(
                                    state,
                                    new Command.CancelJob(
                                            c.at(), step.jobId(), c.by(), c.reason()));
            events.addAll(one.events());
        }
        return events.isEmpty()
                ? Decision.refused(
                        new Rejection.UpdateRefused(
                                "workflow %s has ended".formatted(WorkflowRun.text(run.id()))))
                : Decision.done(events, run.id());
    }

    private static JobSpec waiting(Workflow.Step step, List<Long> numbers) {
        var conditions = new ArrayList<>(step.job().dependencies().conditions());
        for (Workflow.Need need : step.needs()) {
            conditions.add(
                    new Condition(need.kind(), numbers.get(need.step()), need.delayMillis()));
        }
        var inputs = new ArrayList<>(step.job().inputs());
        for (Workflow.Need need : step.needs()) {
            if (need.passes() && !InputRules.of(step.job()).none()) {
                inputs.add(numbers.get(need.step()));
            }
        }
        boolean any = step.job().dependencies().any();
        return step.job().withDependencies(new DependencyRules(any, conditions)).withInputs(inputs);
    }

    private static Optional<Rejection> mismatch(JobSpec job, JobSpec other, Workflow.Need need) {
        if (need.kind() == Kind.BEST) {
            return ArrayDecisions.refusesBest(other, other.name());
        }
        if (need.kind() != Kind.AFTERCORR) {
            return Optional.empty();
        }
        Optional<ArrayRules> own = job.array();
        Optional<ArrayRules> theirs = other.array();
        boolean alike =
                own.isPresent() == theirs.isPresent()
                        && (own.isEmpty() || own.get().firstNotIn(theirs.orElseThrow()) < 0);
        return alike ? Optional.empty() : Optional.of(new Rejection.NotSameIndices(other.name()));
    }
}
