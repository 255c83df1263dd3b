package io.stoker.scheduler.placement;

import io.stoker.model.JobSpec;
import io.stoker.model.PendingReason;
import io.stoker.scheduler.capacity.Target;
import io.stoker.scheduler.queue.QueuedJob;
import io.stoker.scheduler.queue.Shape;
import io.stoker.scheduler.quota.QueueGate;
import java.util.Optional;

/// With how many workers a gang starts.
///
/// A gang of fixed size starts with all its workers. An elastic one starts, while the policy says
/// `elastic`, with the largest allowed size up to its `workers` that has room now and that the
/// limits of its queue and user let pass; never with fewer than its least. Without the policy it
/// starts with its `workers`, like any other gang, unless a person chose its size: it then starts
/// as if the policy said so, and not with more than that.
///
/// Workers come before spares: such a gang takes its spares only if all of them fit beside
/// `workers`.
///
/// Worked example: `workers` 8, elastic from 2 to 16 by 2. With five GPUs free it starts with four
/// workers; with one free it waits; with 20 free it starts with eight, and may grow later.
public final class StartSizes {

    private final Placer placer;
    private final QueueGate gate;
    private final boolean elastic;

    public StartSizes(Placer placer, QueueGate gate, boolean elastic) {
        this.placer = placer;
        this.gate = gate;
        this.elastic = elastic;
    }

    /// {@return the fewest workers that a gang of this shape starts with}
    public int least(Shape.Key gang) {
        return flexible(gang) ? gang.elastic().minWorkers() : gang.workers();
    }

    /// {@return the shape with the fewest workers that it starts with}
    public Shape.Key leastOf(Shape.Key gang) {
        return flexible(gang) ? gang.withoutSpares(least(gang)) : gang;
    }

    /// {@return thousandths of a GPU that a job holds when it starts with so many workers}
    public long gpuMilli(JobSpec spec, int workers) {
        return workers == spec.workers() ? spec.totalGpuMilli() : spec.gpuMilliOf(workers);
    }

    private boolean flexible(Shape.Key gang) {
        return gang.elastic().active() && (elastic || gang.elastic().wantedWorkers() > 0);
    }

    /// {@return why the limits of its queue or user keep the job from starting even with its least}
    public Optional<PendingReason> refuses(QueuedJob job) {
        Shape.Key gang = job.shape().key();
        return flexible(gang)
                ? gate.refuses(job.job(), job.job().spec().gpuMilliOf(least(gang)))
                : gate.refuses(job.job());
    }

    /// Tries to place a gang, the largest size first. What it takes stays taken when all workers of
    /// that size fit, and only then.
    ///
    /// @param gang what the job wants now
    /// @return the places; without any, how many workers found one when the least were tried
    public Placer.Outcome place(QueuedJob job, Shape.Key gang, Target target) {
        JobSpec spec = job.job().spec();
        if (!flexible(gang)) {
            return placer.place(job.job().jobId(), gang, target);
        }
        int size = most(spec, target);
        if (spec.topology().spares() > 0
                && size == spec.workers()
                && spec.totalGpuMilli() <= gate.room(spec)) {
            Placer.Outcome whole = placer.place(job.job().jobId(), gang, target);
            if (!whole.workers().isEmpty()) {
                return whole;
            }
        }
        while (size > 0) {
            Placer.Outcome outcome =
                    placer.place(job.job().jobId(), gang.withoutSpares(size), target);
            if (!outcome.workers().isEmpty()) {
                return outcome;
            }
            int next = spec.largestSize(Math.min(size - 1, outcome.fitted()));
            if (next == 0) {
                return outcome;
            }
            size = next;
        }
        return placer.place(job.job().jobId(), leastOf(gang), target);
    }

    /// What is free and what the limits leave bound the size from above.
    private int most(JobSpec spec, Target target) {
        long most = Math.min(spec.workers(), target.fitting());
        long each = spec.worker().gpus().totalMilli();
        return spec.largestSize((int) (each == 0 ? most : Math.min(most, gate.room(spec) / each)));
    }
}
