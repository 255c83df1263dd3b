package io.stoker.scheduler.order;

import io.stoker.scheduler.job.PendingJob;

/// Who is next, as two whole numbers that do not change while a job waits; lower goes first, then
/// the lower job number. Because they do not change, the queue is never sorted again. One thing may
/// happen to a waiting job, once: it lapses, and goes behind those that can be in time
/// ([#lapsesAt]).
///
/// A running job has its rank by the same numbers: an order looks at the job with the progress that
/// it would have if it stopped now ([PendingJob#afterRunning]), so that "would this waiting job go
/// before that running one" is one comparison of majors, then of minors.
public interface Order {

    /// A time that does not come.
    long NEVER = Long.MAX_VALUE;

    /// The major of jobs that lapsed: behind all but those with the largest one there is.
    long LAPSED = NEVER - 1;

    /// {@return what is compared first}
    long major(PendingJob job);

    /// {@return what is compared between equal majors}
    long minor(PendingJob job);

    /// {@return from when on a waiting job could not end in time any more, epoch ms: then its major
    /// becomes [#LAPSED], and nobody is stopped for it; [#NEVER] where that makes no difference}
    default long lapsesAt(PendingJob job) {
        return NEVER;
    }

    /// {@return the order to use from now on, given how much service jobs needed; this one when it
    /// does not learn}
    default Order learned(ServiceHistory history) {
        return this;
    }

    /// {@return the order that decides who may preempt whom: this one without ageing, because
    /// waiting only moves a job ahead in line}
    default Order forPreemption() {
        return this;
    }

    /// {@return whether it ranks by what it learned from other jobs}
    default boolean learns() {
        return false;
    }

    /// {@return whether a job can fall behind others by running on, as it does where service counts
    /// against it}
    default boolean sinksWhileRunning() {
        return false;
    }

    /// {@return whether a running job's numbers can change while it runs on, as they do where its
    /// progress counts}
    default boolean moves() {
        return true;
    }

    /// {@return whether `one` goes before `other`; also for running jobs, see above}
    default boolean before(PendingJob one, PendingJob other) {
        int majors = Long.compare(major(one), major(other));
        int minors = majors != 0 ? majors : Long.compare(minor(one), minor(other));
        return minors != 0 ? minors < 0 : one.jobId() < other.jobId();
    }
}
