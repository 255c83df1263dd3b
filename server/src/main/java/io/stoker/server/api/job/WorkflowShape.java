package io.stoker.server.api.job;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.job.SubmittedWorkflow;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.image.JobImage;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.server.change.ChangeScope;
import io.stoker.server.http.Json;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A workflow's run as the API shows it.
///
/// @param views those of the caller, which hide other users' messages
record WorkflowShape(Views views) {
    /// {@return a workflow without a run}
    ///
    /// @param numbers of its jobs; none in a dry run
    static SubmittedWorkflow of(Workflow workflow, List<Long> numbers) {
        List<String> names = workflow.jobs().stream().map(JobSpec::name).toList();
        List<SubmittedWorkflow.Step> jobs = new ArrayList<>();
        for (Workflow.Step step : workflow.steps()) {
            jobs.add(
                    new SubmittedWorkflow.Step(
                            step.job().name(),
                            numbers.isEmpty() ? null : numbers.get(jobs.size()),
                            needs(step.needs(), names),
                            null,
                            null,
                            step.service().map(ServiceSpec::name).orElse(null)));
        }
        return new SubmittedWorkflow(
                V1,
                "Workflow",
                new SubmittedWorkflow.Metadata(workflow.name(), null, null, null),
                jobs,
                null,
                null,
                numbers.isEmpty() ? true : null,
                null);
    }

    SubmittedWorkflow of(WorkflowRun run) {
        List<String> names = run.steps().stream().map(WorkflowRun.Step::name).toList();
        List<SubmittedWorkflow.Step> jobs =
                run.steps().stream().map(step -> step(step, names)).toList();
        String state =
                run.outcome() != WorkflowRun.Outcome.OPEN
                        ? run.outcome().name()
                        : jobs.stream().allMatch(one -> "PENDING".equals(one.state()))
                                ? "PENDING"
                                : "RUNNING";
        return new SubmittedWorkflow(
                V1,
                "Workflow",
                new SubmittedWorkflow.Metadata(
                        run.name(),
                        WorkflowRun.text(run.id()),
                        run.user(),
                        ChangeScope.version(views)),
                jobs,
                null,
                new SubmittedWorkflow.Status(
                        state, Json.time(run.submittedAt()), Json.time(run.finishedAt())),
                null,
                null);
    }

    private SubmittedWorkflow.Step step(WorkflowRun.Step step, List<String> names) {
        Optional<JobImage> job = views.job(step.jobId());
        String state =
                switch (step.outcome()) {
                    case SKIPPED, BLOCKED -> "SKIPPED";
                    case OPEN ->
                            step.isRollingOut()
                                    ? "RUNNING"
                                    : job.map(one -> one.state().name()).orElse("PENDING");
                    case COMPLETED, FAILED, CANCELLED ->
                            job.map(one -> one.state().name()).orElse(step.outcome().name());
                };
        String message =
                job.map(one ->
                                one.state() == JobState.PENDING
                                        ? views.reason(one).message()
                                        : one.message())
                        .orElse("");
        return new SubmittedWorkflow.Step(
                step.name(),
                step.jobId(),
                needs(step.needs(), names),
                state,
                message.isEmpty() ? null : message,
                step.service().map(ServiceSpec::name).orElse(null));
    }

    private static Map<String, String> needs(List<Workflow.Need> needs, List<String> names) {
        Map<String, String> words = new LinkedHashMap<>();
        needs.forEach(need -> words.put(names.get(need.step()), Json.lower(need.kind())));
        return words;
    }
}
