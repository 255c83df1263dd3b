package io.stoker.model.result;

import io.stoker.model.JobSpec;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.files.JobFiles;
import java.util.List;
import java.util.Optional;

/// What a version was made from. It outlives the record of its job.
///
/// @param queue whose storage the version counts for
/// @param run whose result it is; 0 for a checkpoint
/// @param epoch the attempt that saved the checkpoint
/// @param step of the checkpoint; -1 if it is not known
/// @param upload the id of the job's code; empty without
/// @param dirty whether that code differed from its commit
/// @param inputJobs the first of the jobs whose results it has read
/// @param inputVersions the named results that it has read
public record Provenance(
        long jobId,
        String jobName,
        String queue,
        int run,
        long epoch,
        long step,
        String upload,
        String commit,
        boolean dirty,
        List<Long> inputJobs,
        List<String> inputVersions) {

    private static final int MAX_INPUT_JOBS = 100;
    private static final int MAX_TEXT = 100;

    public Provenance {
        inputJobs = List.copyOf(inputJobs);
        inputVersions = List.copyOf(inputVersions);
    }

    public static Provenance ofRun(long jobId, JobSpec job, int run) {
        return of(jobId, job, run, 0, -1);
    }

    public static Provenance ofCheckpoint(long jobId, JobSpec job, Checkpoints.Saved saved) {
        return of(jobId, job, 0, saved.epoch(), saved.step());
    }

    private static Provenance of(long jobId, JobSpec job, int run, long epoch, long step) {
        return new Provenance(
                jobId,
                job.name(),
                job.queue(),
                run,
                epoch,
                step,
                variable(job, JobFiles.UPLOAD),
                variable(job, JobFiles.GIT_COMMIT),
                variable(job, JobFiles.GIT_DIRTY).equals("1"),
                job.inputs().stream().limit(MAX_INPUT_JOBS).toList(),
                List.copyOf(NamedInputs.texts(job).values()));
    }

    private static String variable(JobSpec job, String name) {
        String value = job.environment().getOrDefault(name, "");
        return value.length() > MAX_TEXT ? "" : value;
    }

    public boolean isCheckpoint() {
        return run == 0;
    }

    /// {@return its run, while the job's record has it}
    public Optional<RunResult> runIn(JobResult result) {
        return result.runs().stream().filter(one -> one.number() == run).findAny();
    }
}
