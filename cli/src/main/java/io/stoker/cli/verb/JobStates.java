package io.stoker.cli.verb;

import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import java.util.List;

/// What a job's state in the API means.
public final class JobStates {

    private static final List<String> LIVE = List.of("PENDING", "SCHEDULED", "RUNNING");

    private JobStates() {}

    /// {@return whether the job will never run again}
    public static boolean ended(Job job) {
        return ended(job.status());
    }

    public static boolean ended(JobStatus status) {
        return ended(status.state());
    }

    public static boolean ended(String state) {
        return !LIVE.contains(state);
    }
}
