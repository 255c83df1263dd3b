package io.stoker.model.command;

import java.util.List;

/// Changes many jobs in one step, so that none of them starts in between. Each part is decided
/// against the state that the earlier ones leave behind, and may be refused alone.
///
/// @param parts commands for one job each; they take the time of the set
public record ChangeJobs(long at, List<Command> parts) implements Command {
    public static final int MAX_JOBS = 10_000;

    public ChangeJobs {
        if (parts.size() > MAX_JOBS) {
            throw new IllegalArgumentException(
                    "jobs: expected at most %d, found %d".formatted(MAX_JOBS, parts.size()));
        }
        parts = parts.stream().map(part -> copy(part, at, jobOf(part))).toList();
    }

    /// {@return the set that does to each of these jobs what `change` does to one}
    public static ChangeJobs of(Command change, List<Long> jobIds) {
        return new ChangeJobs(
                change.at(), jobIds.stream().map(id -> copy(change, change.at(), id)).toList());
    }

    public static long jobOf(Command part) {
        return switch (part) {
            case CancelJob c -> c.jobId();
            case ForceCancelJob c -> c.jobId();
            case HoldJob c -> c.jobId();
            case ReleaseJob c -> c.jobId();
            case RequeueJob c -> c.jobId();
            case ReopenJob c -> c.jobId();
            case SetPriority c -> c.jobId();
            case SetDependencies c -> c.jobId();
            case SetNodeSelector c -> c.jobId();
            case ScaleJob c -> c.jobId();
            case ResultCommand.AcceptPartial c -> c.jobId();
            case ResultCommand.DropPlace c -> c.jobId();
            case UpdateJob c -> c.jobId();
            case AmendJob c -> c.update().jobId();
            default -> throw noPart(part);
        };
    }

    /// {@return the same change at another time, to another job}
    public static Command copy(Command part, long at, long id) {
        return switch (part) {
            case CancelJob c -> new CancelJob(at, id, c.by(), c.reason());
            case ForceCancelJob c -> new ForceCancelJob(at, id, c.by(), c.reason());
            case HoldJob c -> new HoldJob(at, id, c.by());
            case ReleaseJob c -> new ReleaseJob(at, id, c.by());
            case RequeueJob c -> new RequeueJob(at, id, c.by(), c.reason(), c.choice());
            case ReopenJob c -> new ReopenJob(at, id, c.held(), c.by(), c.failedOnly(), c.choice());
            case SetPriority c -> new SetPriority(at, id, c.priority(), c.by());
            case SetDependencies c -> new SetDependencies(at, id, c.dependencies(), c.by());
            case SetNodeSelector c -> new SetNodeSelector(at, id, c.role(), c.selector(), c.by());
            case ScaleJob c -> new ScaleJob(at, id, c.workers(), c.by());
            case ResultCommand.AcceptPartial c -> new ResultCommand.AcceptPartial(at, id, c.by());
            case ResultCommand.DropPlace c ->
                    new ResultCommand.DropPlace(at, id, c.part(), c.place(), c.why());
            case UpdateJob c ->
                    new UpdateJob(at, id, c.limitMillis(), c.priority(), c.queue(), c.by());
            case AmendJob c -> new AmendJob((UpdateJob) copy(c.update(), at, id), c.changes());
            default -> throw noPart(part);
        };
    }

    private static IllegalArgumentException noPart(Command part) {
        return new IllegalArgumentException(
                "parts: expected changes of one job, found " + part.getClass().getSimpleName());
    }
}
