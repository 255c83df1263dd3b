package io.stoker.model.schedule;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.workflow.Workflow;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// A job or workflow that recurs.
///
/// @param name its key: one schedule has it
/// @param cron when it is due
/// @param overlap what happens when it is due while its last run has not ended
/// @param paused whether due times pass without a run
/// @param job what each run submits; it carries the label [#LABEL]
/// @param workflow what each run submits instead; `job` is then its first job
@RecordBuilder
public record ScheduleSpec(
        String name,
        CronRule cron,
        Overlap overlap,
        boolean paused,
        JobSpec job,
        Optional<Workflow> workflow) {

    /// The label with the schedule's name on each job that it made.
    public static final String LABEL = "schedule";

    /// What happens to a due time while the last run has not ended.
    public enum Overlap {
        /// No run for this due time.
        SKIP,
        /// One run waits until the last one has ended; further due times meanwhile are skipped.
        QUEUE
    }

    /// @throws IllegalArgumentException that names the field, what was found and the way out
    public ScheduleSpec {
        JobSpec.requireText("schedule.name", name, 128);
        workflow =
                workflow.map(one ->
                        one.withJobs(
                                one.jobs().stream().map(step -> labelled(name, step)).toList()));
        job = workflow.isPresent() ? workflow.get().jobs().getFirst() : labelled(name, job);
    }

    public ScheduleSpec(String name, CronRule cron, Overlap overlap, boolean paused, JobSpec job) {
        this(name, cron, overlap, paused, job, Optional.empty());
    }

    private static JobSpec labelled(String name, JobSpec job) {
        if (job.externalId().isPresent()) {
            throw new IllegalArgumentException(
                    "task_id: expected none with schedule, found %s; it would name many jobs, leave it out"
                            .formatted(job.externalId().get()));
        }
        if (job.time().beginAt() != 0 || job.time().deadlineAt() != 0) {
            throw new IllegalArgumentException(
                    "time.%s: expected none with schedule, which has many runs; leave it out"
                            .formatted(job.time().beginAt() != 0 ? "begin" : "deadline"));
        }
        var labels = new TreeMap<>(job.labels());
        labels.put(LABEL, name);
        return job.withLabels(labels);
    }

    /// {@return all that one run submits}
    public List<JobSpec> jobs() {
        return workflow.map(Workflow::jobs).orElse(List.of(job));
    }

    /// @param jobs in the order of [#jobs]
    public ScheduleSpec withJobs(List<JobSpec> jobs) {
        return ScheduleSpecBuilder.builder(this)
                .job(jobs.getFirst())
                .workflow(workflow.map(one -> one.withJobs(jobs)))
                .build();
    }

    /// {@return the same schedule, paused or not}
    public ScheduleSpec withPaused(boolean value) {
        return ScheduleSpecBuilder.builder(this).paused(value).build();
    }
}
