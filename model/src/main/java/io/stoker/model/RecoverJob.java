package io.stoker.model;

import io.stoker.model.recovery.Recovery;
import java.util.List;

/// The leader's choice for a job whose attempt a failure ended. Needs [FeatureLevel#SERVICES].
///
/// @param epoch the attempt that failed; refused unless it is the job's last
/// @param workers the place to keep for the next attempt; empty when the job waits or has a claim
///   already
public record RecoverJob(
        long at, long jobId, long epoch, Recovery recovery, List<Allocation> workers)
        implements Command {
    public RecoverJob {
        workers = List.copyOf(workers);
    }
}
