package io.stoker.server.slurm;

import io.stoker.model.HostList;
import io.stoker.model.JobImage;
import io.stoker.server.view.Views;
import java.util.List;

/// `scontrol show job`: one job as `Name=value` pairs.
///
/// @param now epoch milliseconds
record JobRecord(Views views, long now) {

    String text(JobImage job, boolean oneLine) {
        String nodes = SlurmWords.nodes(job, views);
        int workers = job.spec().workers();
        int cores = SlurmWords.cores(job);
        int tasks = workers * job.spec().launch().ranks(job.spec().worker().gpus().count());
        List<String> lines =
                List.of(
                        "JobId=%d JobName=%s".formatted(job.id(), job.spec().name()),
                        "UserId=%s Account=%s QOS=normal"
                                .formatted(job.spec().user(), job.spec().queue()),
                        "Priority=%d".formatted(job.spec().priority()),
                        "JobState=%s Reason=%s Dependency=%s"
                                .formatted(
                                        SlurmWords.word(job.state()),
                                        SlurmWords.reason(job, views),
                                        job.spec().dependencies().conditions().isEmpty()
                                                ? "(null)"
                                                : job.spec().dependencies().text()),
                        "Requeue=%d Restarts=%d BatchFlag=1 ExitCode=%d:0"
                                .formatted(
                                        job.spec().retries().maxRetries() > 0 ? 1 : 0,
                                        job.requeues(),
                                        job.exitCode()),
                        "RunTime=%s TimeLimit=%s"
                                .formatted(
                                        SlurmWords.span(SlurmWords.ranMillis(job, now)),
                                        SlurmWords.limit(job)),
                        "SubmitTime=%s StartTime=%s EndTime=%s"
                                .formatted(
                                        SlurmWords.time(job.submittedAt()),
                                        SlurmWords.time(job.firstStartedAt()),
                                        SlurmWords.time(job.finishedAt())),
                        "Partition=%s NodeList=%s"
                                .formatted(job.spec().queue(), nodes.isEmpty() ? "(null)" : nodes),
                        "BatchHost=%s"
                                .formatted(
                                        nodes.isEmpty()
                                                ? "(null)"
                                                : HostList.names(nodes).getFirst()),
                        "NumNodes=%d NumCPUs=%d NumTasks=%d CPUs/Task=%d"
                                .formatted(workers, cores, tasks, Math.max(1, cores / tasks)),
                        "TresPerNode=gres:gpu:%d".formatted(job.spec().worker().gpus().count()),
                        "WorkDir=%s".formatted(job.spec().workingDirectory().orElse("(null)")));
        return oneLine ? String.join(" ", lines) + "\n" : String.join("\n   ", lines) + "\n\n";
    }
}
