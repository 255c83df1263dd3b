package io.stoker.model.image;

import io.stoker.model.feature.JobInputs;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import java.util.List;
import java.util.function.IntFunction;

/// What may lie on the nodes where a job ran.
public final class AssumedResult {
    private AssumedResult() {}

    /// {@return the record of a job whose files nobody has reported, as in release 0.5.0} Each node
    /// on which it ran may have some.
    public static JobResult of(JobImage job, IntFunction<Place> placeOfNode) {
        JobResult result = JobResult.empty(job.id(), job.spec(), job.submittedAt());
        if (!JobInputs.hasOutputs(job.spec())) {
            return result;
        }
        for (AttemptImage attempt : job.attempts()) {
            // Readers of 0.5.0 got the last attempt alone, so a lost earlier node delays nobody.
            List<Part.Id> earlier = result.current().parts().stream().map(Part::id).toList();
            for (WorkerImage worker : attempt.workers()) {
                if (worker.startedAt() != 0) {
                    result =
                            result.withFiles(
                                    attempt.number(),
                                    placeOfNode.apply(worker.allocation().nodeId()),
                                    attempt.roster().rankOf(worker.allocation().rank()),
                                    earlier);
                }
            }
        }
        return job.state().terminal() ? result.ended(job.state()) : result;
    }
}
