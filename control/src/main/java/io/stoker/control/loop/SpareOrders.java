package io.stoker.control.loop;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.JobSpec;
import io.stoker.model.event.Event;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.gang.WarmStart;
import io.stoker.model.worker.Order;

/// Tells nodes which spares to keep warm. A lost order only makes a replacement start cold.
final class SpareOrders {
    private SpareOrders() {}

    static void subscribe(Subscriptions on) {
        on.event(
                Event.GangPlaced.class,
                (_, e, state, actions) -> sendAll(e.jobId(), state, actions));
        // Not earlier: a new spare's imports would slow the recovery down.
        on.event(
                ReplacementEvent.WorkerReplaced.class,
                (_, e, state, actions) -> sendAll(e.jobId(), state, actions));
        on.event(
                Event.AllocationReleased.class,
                (_, e, state, actions) -> {
                    if (state.jobs().get(e.jobId()) instanceof Job job
                            && job.attemptOf(e.epoch()) instanceof Attempt attempt
                            && attempt.at(e.rank()).spare()) {
                        send(attempt.at(e.rank()), state, actions);
                    }
                });
    }

    private static void sendAll(long jobId, ClusterState state, Actions actions) {
        if (state.jobs().get(jobId) instanceof Job job
                && job.liveAttempt() instanceof Attempt live) {
            for (Worker spare : live.spares()) {
                if (spare.holding()) {
                    send(spare, state, actions);
                }
            }
        }
    }

    static void send(Worker spare, ClusterState state, Actions actions) {
        JobSpec spec = spare.job().spec();
        if (WarmStart.hasWarmSpares(spec)) {
            var start =
                    new Order.StartWorker(
                            spare.allocation().nodeId(),
                            spare.job().id(),
                            spare.attempt().number(),
                            spare.attempt().epoch(),
                            spare.allocation(),
                            JobFeature.forNodes(spec, state.featureLevel()),
                            Muster.NONE.gang());
            actions.send(new Order.WarmSpare(start, spare.holding()));
        }
    }
}
