package io.stoker.chaos;

import static io.stoker.chaos.Violation.require;

import io.stoker.agent.core.WorkerKey;
import io.stoker.control.Effect;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.Cause;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.event.Event;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.worker.Order;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Knows what workers really saved, and so what a job may go on from. No two checkpoints of a trial
/// have the same step.
final class CheckpointTruth {

    private static final long NO_STEP = Order.Recovery.NONE.step();

    private record Save(WorkerKey key, long step) {}

    private final Set<Save> rightful = new LinkedHashSet<>();
    private final Set<WorkerKey> interrupted = new LinkedHashSet<>();
    private final Map<Long, BitSet> partsByStep = new TreeMap<>();
    private final Map<Long, Long> newestByJob = new TreeMap<>();

    /// The newest step when an attempt was placed, and its own: workers may join it later.
    private final Map<Long, List<Long>> stepsByEpoch = new TreeMap<>();

    /// A worker saved while its GPUs were still its own.
    void saved(WorkerKey key, long step) {
        rightful.add(new Save(key, step));
    }

    void interrupted(WorkerKey key) {
        interrupted.add(key);
    }

    /// A worker that has left its gang does not count: the others have finished the work. Nor does
    /// an exit that was decided before the upgrade, when code 0 always meant success.
    void requireNoSuccessWhenInterrupted(List<Effect.Publish> events, ClusterState state) {
        for (Effect.Publish published : events) {
            if (published.event() instanceof Event.WorkerExited exit
                    && !state.has(ClusterFeature.INTERRUPTED_EXITS)) {
                interrupted.remove(new WorkerKey(exit.jobId(), exit.epoch(), exit.rank()));
            }
            if (published.event() instanceof Event.AttemptEnded end
                    && end.cause() == Cause.SUCCESS
                    && state.has(ClusterFeature.INTERRUPTED_EXITS)
                    && state.jobs().get(end.jobId()) instanceof Job job
                    && job.attemptOf(end.epoch()) instanceof Attempt attempt) {
                require(
                        attempt.members().stream()
                                .noneMatch(one ->
                                        interrupted.contains(
                                                new WorkerKey(job.id(), end.epoch(), one.rank()))),
                        "checkpoints: job %d is complete, but a request to save has interrupted its epoch %d",
                        job.id(),
                        end.epoch());
            }
        }
    }

    void placed(Event.GangPlaced gang) {
        steps(gang.epoch()).add(newestByJob.getOrDefault(gang.jobId(), NO_STEP));
    }

    void reported(Event.CheckpointReported e) {
        CheckpointReport report = e.report();
        if (!report.saved()) {
            return;
        }
        long step = report.step();
        require(
                rightful.contains(new Save(new WorkerKey(e.jobId(), e.epoch(), e.rank()), step)),
                "zombies: job %d saved step %d after its GPUs were taken, and that counts",
                e.jobId(),
                step);
        BitSet parts = partsByStep.computeIfAbsent(step, _ -> new BitSet());
        parts.set(report.part());
        if (e.complete()) {
            require(
                    parts.cardinality() == report.parts(),
                    "checkpoints: job %d lacks a part of step %d, which counts as whole",
                    e.jobId(),
                    step);
            newestByJob.put(e.jobId(), step);
            steps(e.epoch()).add(step);
        }
    }

    void began(Order.StartWorker order) {
        require(
                steps(order.epoch()).contains(order.recovery().step()),
                "checkpoints: job %d goes on from step %d, which is not its newest whole one",
                order.jobId(),
                order.recovery().step());
    }

    private List<Long> steps(long epoch) {
        return stepsByEpoch.computeIfAbsent(epoch, _ -> new ArrayList<>());
    }
}
