package io.stoker.model.command;

import java.util.List;

/// Does the same to many jobs in one step, so that none of them starts in between. Each job is
/// decided against the state that the earlier ones leave behind, and may be refused alone.
///
/// @param reason of a cancellation; empty for none
public record ChangeJobs(long at, Action action, List<Long> jobIds, String by, String reason)
        implements Command {

    public static final int MAX_JOBS = 10_000;

    public enum Action {
        CANCEL,
        FORCE_CANCEL,
        HOLD,
        RELEASE
    }

    public ChangeJobs {
        jobIds = List.copyOf(jobIds);
        if (jobIds.size() > MAX_JOBS) {
            throw new IllegalArgumentException(
                    "jobs: expected at most %d, found %d".formatted(MAX_JOBS, jobIds.size()));
        }
    }

    /// {@return the command that does the same to one job}
    public Command part(long jobId) {
        return switch (action) {
            case CANCEL -> new CancelJob(at, jobId, by, reason);
            case FORCE_CANCEL -> new ForceCancelJob(at, jobId, by, reason);
            case HOLD -> new HoldJob(at, jobId, by);
            case RELEASE -> new ReleaseJob(at, jobId, by);
        };
    }

    public List<Command> parts() {
        return jobIds.stream().map(this::part).toList();
    }

    /// {@return the same change at another time, for these jobs}
    public ChangeJobs with(long newAt, List<Long> ids) {
        return new ChangeJobs(newAt, action, ids, by, reason);
    }
}
