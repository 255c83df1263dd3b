package io.stoker.server.slurm;

import io.stoker.model.JobSpec;
import io.stoker.model.image.JobImage;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.List;

/// `scontrol show job`: one job as `Name=value` pairs.
///
/// @param now epoch milliseconds
record JobRecord(Views views, long now, TimeStyle style) {

    List<String> lines(JobImage job) {
        JobSpec spec = job.spec();
        String array =
                SlurmWords.indices(job)
                        .map(indices ->
                                "ArrayJobId=%d ArrayTaskId=%s "
                                        .formatted(SlurmWords.arrayId(job), indices))
                        .orElse("");
        List<String> lines = new ArrayList<>();
        lines.add("JobId=%d %sJobName=%s".formatted(job.id(), array, spec.name()));
        lines.add(
                "UserId=%1$s(%2$d) GroupId=%1$s(%2$d) MCS_label=N/A"
                        .formatted(spec.user(), SlurmWords.NOBODY));
        lines.add(
                "Priority=%d Nice=%d Account=%s QOS=%s"
                        .formatted(
                                spec.priority(),
                                JobSpec.NORMAL_PRIORITY - spec.priority(),
                                SlurmWords.account(job),
                                SlurmWords.qos(job)));
        lines.add(
                "JobState=%s Reason=%s Dependency=%s"
                        .formatted(
                                SlurmWords.current(job),
                                SlurmWords.reason(job, views),
                                SlurmWords.dependency(job)));
        lines.add(
                "Requeue=%d Restarts=%d BatchFlag=1 ExitCode=%d:0"
                        .formatted(
                                SlurmWords.requeues(job) ? 1 : 0, job.requeues(), job.exitCode()));
        lines.addAll(times(job));
        lines.addAll(resources(job));
        spec.reservation().ifPresent(name -> lines.add("Reservation=" + name));
        lines.add("Command=" + SlurmWords.command(job));
        lines.add("WorkDir=" + spec.workingDirectory().orElse("(null)"));
        if (spec.labels().containsKey("comment")) {
            lines.add("Comment=" + SlurmWords.label(job, "comment"));
        }
        lines.addAll(
                List.of(
                        "StdErr=" + SlurmWords.errorFile(job),
                        "StdIn=/dev/null",
                        "StdOut=" + SlurmWords.output(job)));
        if (!SlurmWords.notes(job).isEmpty()) {
            lines.add("SystemComment=" + SlurmWords.notes(job));
        }
        return lines;
    }

    private List<String> times(JobImage job) {
        long deadline = job.spec().time().deadlineAt();
        return List.of(
                "RunTime=%s TimeLimit=%s TimeMin=N/A"
                        .formatted(
                                SlurmWords.clock(SlurmWords.ranMillis(job, now)),
                                SlurmWords.clockLimit(job)),
                "SubmitTime=%s EligibleTime=%s"
                        .formatted(
                                style.text(job.submittedAt()),
                                style.text(SlurmWords.eligibleAt(job))),
                "AccrueTime=" + style.text(SlurmWords.accrueAt(job)),
                "StartTime=%s EndTime=%s Deadline=%s"
                        .formatted(
                                style.text(SlurmWords.startAt(job, views, now)),
                                style.text(SlurmWords.endAt(job, views, now)),
                                deadline == 0 ? "N/A" : style.text(deadline)));
    }

    private List<String> resources(JobImage job) {
        String nodes = SlurmWords.nodes(job, views);
        return List.of(
                "Partition=" + SlurmWords.partition(job),
                // Scripts grep for " NodeList=" and cut at the equals sign, so it has a line of its
                // own.
                "NodeList=" + (nodes.isEmpty() ? "(null)" : nodes),
                "BatchHost=" + SlurmWords.batchHost(job, views).orElse("(null)"),
                "NumNodes=%d NumCPUs=%d NumTasks=%d CPUs/Task=%d"
                        .formatted(
                                job.spec().workers(),
                                SlurmWords.cores(job),
                                SlurmWords.tasks(job),
                                SlurmWords.coresPerTask(job)),
                "ReqTRES=" + SlurmWords.resources(job),
                "AllocTRES=" + (nodes.isEmpty() ? "(null)" : SlurmWords.resources(job)),
                "MinMemoryNode=" + SlurmWords.memory(job.spec().worker().memoryMib()),
                "TresPerNode=" + SlurmWords.gres(job));
    }
}
