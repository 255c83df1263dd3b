package io.stoker.cli.verb;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.Session;

/// Says why a command still waits. A reason is printed once, and only after it has lasted for a
/// second, so work that starts at once prints nothing.
public final class WaitNotes {

    private static final long LASTS_MILLIS = 1_000;

    private final Session session;
    private String seen = "";
    private long seenAtNanos;
    private String told = "";
    private boolean settled = true;

    public WaitNotes(Session session) {
        this.session = session;
    }

    /// {@return a goal of [WaitHeaders#FOR] that a reason which is not yet printed also meets}
    public String orNewReason(String goal) {
        return goal + WaitHeaders.OR_REASON + told;
    }

    /// {@return how long the next request may be held}
    public long maxMillis() {
        return settled ? Long.MAX_VALUE : LASTS_MILLIS;
    }

    public void note(Job job) {
        JobStatus status = job.status();
        if (!status.state().equals("PENDING") || status.reason() == null) {
            seen = "";
            settled = true;
        } else if (status.reason().code().equals("NotEvaluated")) {
            // A wait for an array's logs does not end with a reason.
            settled = status.tasks() == null || status.waitSeconds() > 10;
        } else {
            Job.ArrayTask task = job.metadata().task();
            // Between two of its tasks, an array is pending for a moment.
            int left = status.tasks() == null ? 0 : status.tasks().pending();
            note(
                    status.reason().code(),
                    left,
                    "job %s is pending: %s"
                            .formatted(
                                    task == null ? job.metadata().id() : task.name(),
                                    status.reason().message()));
        }
    }

    /// @param cause the same for all messages that differ only in their numbers
    /// @param progress changes whenever the work advances
    public void note(String cause, int progress, String message) {
        long nanos = System.nanoTime();
        if (!seen.equals(cause + progress)) {
            seen = cause + progress;
            seenAtNanos = nanos;
        } else if (nanos - seenAtNanos >= LASTS_MILLIS * 1_000_000 && !told.equals(cause)) {
            told = cause;
            session.out().flush();
            session.say(message);
        }
        settled = told.equals(cause);
    }
}
