package io.stoker.control.state;

import io.stoker.control.bounds.Limits;
import io.stoker.scheduler.job.Endings;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Reads what the end of workers will read of the state, see [Endings]. Each loop goes one step
/// further from what the one before has fetched.
final class Prefetch {
    private Prefetch() {}

    static void of(ClusterState state, Endings soon) {
        soon.keep(jobs(state, soon) + nodes(state, soon) + nextToForget(state, soon.count()));
        state.scheduling.running().prefetch(soon);
        state.free.prefetch(soon);
    }

    private static long jobs(ClusterState state, Endings soon) {
        @Nullable Job[] jobs = new @Nullable Job[soon.count()];
        for (int i = 0; i < jobs.length; i++) {
            jobs[i] = state.jobs.get(soon.jobId(i));
        }
        long sum = 0;
        for (Job job : jobs) {
            sum += job == null ? 0 : whole(job);
        }
        for (Job job : jobs) {
            if (job != null && job.liveAttempt() instanceof Attempt live) {
                sum += live.epoch + live.resizedAt + live.spares.size() + job.attempts.size();
                sum += job.spec.priority() + job.spec.roles().size() + job.spec.inputs().size();
            }
        }
        for (Job job : jobs) {
            if (job != null && job.liveAttempt() instanceof Attempt live) {
                Worker worker = live.workers.getFirst();
                sum +=
                        worker.startedAt
                                + worker.state.ordinal()
                                + worker.allocation.gpuMask()
                                + worker.allocation.powerWatts();
            }
        }
        return sum;
    }

    /// A job takes three cache lines.
    private static long whole(Job job) {
        return job.id + job.retriesSince + job.draining + (job.array == null ? 0 : 1);
    }

    private static long nodes(ClusterState state, Endings soon) {
        long sum = 0;
        for (int i = 0; i < soon.count(); i++) {
            Node node = state.node(soon.nodeId(i));
            sum += node == null ? 0 : node.id;
        }
        for (int i = 0; i < soon.count(); i++) {
            Node node = state.node(soon.nodeId(i));
            sum += node == null ? 0 : node.spec.realm().ordinal() + node.holderRoom();
        }
        return sum;
    }

    /// For each job that ends, the oldest one that has ended is forgotten.
    private static long nextToForget(ClusterState state, int count) {
        if (state.finished.size() < Limits.FINISHED_JOBS_KEPT) {
            return 0;
        }
        Iterator<Job> oldest = state.finished.iterator();
        long sum = 0;
        for (int i = 0; i < count; i++) {
            Job job = oldest.next();
            sum += state.jobs.get(job.id) == null ? 0 : whole(job);
            sum += job.account.held() + job.account.draining();
        }
        return sum;
    }
}
