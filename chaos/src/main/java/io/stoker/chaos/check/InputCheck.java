package io.stoker.chaos.check;

import io.stoker.chaos.Violation;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.ResultEvolver;
import io.stoker.model.event.Event;
import io.stoker.model.result.InputResults;

/// No job is placed while a result that it requires lacks a part.
final class InputCheck implements Check {
    @Override
    public void event(long now, Event event, ClusterState state) {
        if (event instanceof Event.GangPlaced placed
                && state.jobs().get(placed.jobId()) instanceof Job job) {
            for (long input : job.spec().inputs()) {
                InputResults results = state.results().input(state, job.spec(), input);
                if (results.awaited(node -> ResultEvolver.isUp(state, node)).isPresent()) {
                    throw new Violation(
                            "placed-without-input: %s lacks a part of job %d"
                                    .formatted(Check.describe(job, state), input));
                }
            }
        }
    }
}
