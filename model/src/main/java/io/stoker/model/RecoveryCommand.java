package io.stoker.model;

import io.stoker.model.recovery.Recovery;
import java.util.List;

/// The leader chooses how jobs go on after a failure. Needs [FeatureLevel#SERVICES].
public sealed interface RecoveryCommand extends Command {
    /// The choice for one job.
    ///
    /// @param epoch the attempt that failed; refused unless it is the job's last
    /// @param workers the place to keep for the next attempt; empty when the job waits or has a
    ///   claim already
    record RecoverJob(long at, long jobId, long epoch, Recovery recovery, List<Allocation> workers)
            implements RecoveryCommand {
        public RecoverJob {
            workers = List.copyOf(workers);
        }
    }
}
