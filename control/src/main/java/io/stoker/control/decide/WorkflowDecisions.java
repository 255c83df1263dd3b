package io.stoker.control.decide;

import io.stoker.control.cost.PriceDecisions;
import io.stoker.control.state.ClusterState;
import io.stoker.model.ArrayRules;
import io.stoker.model.DependencyRules;
import io.stoker.model.DependencyRules.Condition;
import io.stoker.model.DependencyRules.Kind;
import io.stoker.model.InputRules;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.workflow.Workflow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// Decisions about workflows. Nothing is remembered of one but its jobs, which wait for each other
/// by number like any others.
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
            JobSpec job = JobAdmission.withDefaults(state, steps.get(i).job());
            long tasks =
                    added.merge(
                            List.of(job.queue(), job.user()),
                            (long) QueueChecks.taskCount(job),
                            Long::sum);
            Optional<Rejection> refusal =
                    JobAdmission.refuses(state, job)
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
                                    waiting(new Workflow.Step(job, steps.get(i).needs()), numbers),
                                    c.at()),
                            c.at()));
        }
        Keys.remember(state, c.at(), c.idempotencyKey(), numbers.getFirst(), events);
        return Decision.done(events, numbers.getFirst());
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
