package io.stoker.model.workflow;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.JobState;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One submission of a [Workflow]. Its jobs have consecutive numbers, and it is forgotten with the
/// last of them.
///
/// @param id the number of its first job
/// @param finishedAt 0 while a step is open
@RecordBuilder
public record WorkflowRun(
        long id, String name, String user, long submittedAt, long finishedAt, List<Step> steps)
        implements Resource {
    public static final String KIND = "workflow";

    /// The label with [#text] on each of its jobs.
    public static final String LABEL = "stoker.io/workflow-run";

    public enum Outcome {
        OPEN,
        COMPLETED,
        FAILED,
        CANCELLED,
        /// Another step has ended in a way that it did not wait for.
        SKIPPED,
        /// It was skipped for a cause outside the run, so the run fails.
        BLOCKED;

        public static Outcome of(JobState state) {
            return switch (state) {
                case PENDING, SCHEDULED, RUNNING -> OPEN;
                case COMPLETED -> COMPLETED;
                case CANCELLED -> CANCELLED;
                case FAILED, TIMED_OUT, DEADLINE_MISSED, REJECTED -> FAILED;
            };
        }

        /// {@return whether it keeps its run from completing}
        public boolean isUnsuccessful() {
            return this == FAILED || this == CANCELLED || this == BLOCKED;
        }
    }

    /// @param tasks 0 unless its job is an array
    /// @param service what it rolls out, without the replicas' job: the step's own job has that
    /// @param revision that it is rolling out; 0 before
    @RecordBuilder
    public record Step(
            String name,
            long jobId,
            int tasks,
            String queue,
            List<Workflow.Need> needs,
            Outcome outcome,
            Optional<ServiceSpec> service,
            int revision) {
        public Step {
            needs = List.copyOf(needs);
        }

        public Step withOutcome(Outcome value) {
            return WorkflowRunStepBuilder.builder(this)
                    .outcome(value)
                    .revision(value == Outcome.OPEN ? 0 : revision)
                    .build();
        }

        public boolean isRollingOut() {
            return revision > 0 && outcome == Outcome.OPEN;
        }
    }

    public WorkflowRun {
        steps = List.copyOf(steps);
    }

    /// {@return how users name a run} The letter tells it from its first job.
    public static String text(long id) {
        return "w" + id;
    }

    @Override
    public Subject subject() {
        return Subject.of(KIND, id).in(steps.getFirst().queue());
    }

    /// {@return the place of the step that is this job or has it as a task; -1 for another job}
    public int placeOf(long jobId) {
        for (int place = 0; jobId >= id && place < steps.size(); place++) {
            if (jobId <= steps.get(place).jobId() + steps.get(place).tasks()) {
                return place;
            }
        }
        return -1;
    }

    /// {@return `OPEN`, `FAILED`, `CANCELLED` or `COMPLETED`: the first that any step is}
    public Outcome outcome() {
        if (has(Outcome.OPEN)) {
            return Outcome.OPEN;
        }
        if (has(Outcome.FAILED) || has(Outcome.BLOCKED)) {
            return Outcome.FAILED;
        }
        return has(Outcome.CANCELLED) ? Outcome.CANCELLED : Outcome.COMPLETED;
    }

    private boolean has(Outcome outcome) {
        return steps.stream().anyMatch(step -> step.outcome() == outcome);
    }

    public WorkflowRun with(long at, int place, Step step) {
        var all = new ArrayList<>(steps);
        all.set(place, step);
        boolean open = all.stream().anyMatch(one -> one.outcome() == Outcome.OPEN);
        return WorkflowRunBuilder.builder(this).steps(all).finishedAt(open ? 0 : at).build();
    }
}
