package io.stoker.scheduler.job;

import io.stoker.model.JobSpec;
import java.util.List;

/// Knows which nodes have the outputs that a job reads.
public interface InputNodes {
    /// {@return the nodes that have a part, that of the first input's rank 0 first}
    List<Integer> of(JobSpec job);
}
