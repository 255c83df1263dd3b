package io.stoker.control.state;

import io.stoker.model.JobState;
import io.stoker.model.image.JobAge;
import io.stoker.model.image.JobImage;
import io.stoker.model.level.ClusterFeature;

/// A job ages only while it is ready and waits for resources.
final class JobAges {
    private JobAges() {}

    /// {@return whether the job's age stands still, if it waits}
    static boolean isStopped(Job job) {
        return JobImage.blocked(job.spec, job.heldBy, job.pausedUntil) || isThrottled(job);
    }

    private static boolean isThrottled(Job job) {
        int throttle = job.tasks == null ? 0 : job.spec.array().orElseThrow().throttle();
        return job.tasks != null && throttle > 0 && job.tasks.holding >= throttle;
    }

    /// Stops or resumes the job's ageing.
    ///
    /// @return whether it resumed, which moves the job back in line
    static boolean refresh(ClusterState state, Job job) {
        if (isStopped(job) == job.ageStopped) {
            return false;
        }
        job.ageStopped = !job.ageStopped;
        if (!job.waits() || !isOn(state)) {
            return false;
        }
        if (job.ageStopped) {
            job.age = job.age.plus(state.lastAt() - job.queuedAt);
        }
        job.queuedAt = state.lastAt();
        return !job.ageStopped;
    }

    /// A task of the array got a place, or gave it back.
    static void holdingChanged(ClusterState state, Job array) {
        if (refresh(state, array) && state.pending.remove(array.id)) {
            JobEvolver.enqueue(state, array);
        }
    }

    /// A job that passed a waiting job of a higher priority counts as of that priority while it
    /// runs. Otherwise the other job would preempt it at once, and a large job would starve.
    static void placed(ClusterState state, Job job) {
        if (state.pending.ranking().tracksPriorities() && isOn(state)) {
            int passed = state.pending.ranking().highestPassedBy(job.pending());
            job.age = job.age.withRaisedBy(passed - job.spec.priority());
        }
    }

    /// The job is about to return to its queue, with what it earned by waiting.
    static void requeued(ClusterState state, long at, Job job) {
        if (isOn(state)) {
            long until =
                    job.state != JobState.PENDING && !job.attempts.isEmpty()
                            ? job.attempts.getLast().placedAt
                            : job.ageStopped ? job.queuedAt : at;
            job.age = job.age.requeued(job.queuedAt, until - job.queuedAt);
        }
        job.queuedAt = at;
    }

    /// The job's attempt was moved in time, and the wait before it keeps its length.
    static void shifted(ClusterState state, Job job, long millis) {
        if (isOn(state)) {
            job.queuedAt += millis;
        }
    }

    /// An ended job runs again, as a new one does.
    static void reopened(long at, Job job) {
        job.age = JobAge.NONE;
        job.queuedAt = at;
    }

    private static boolean isOn(ClusterState state) {
        return state.has(ClusterFeature.AGEING_WHILE_READY);
    }
}
