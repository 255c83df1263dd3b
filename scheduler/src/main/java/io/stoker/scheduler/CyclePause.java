package io.stoker.scheduler;

/// Lets the host of a cycle have its thread back, for a request that waits. The cycle then returns
/// what it has planned, and the next one goes on from there.
///
/// The answer may depend on timing, because it only chooses where a plan ends: the plan is in the
/// journal, and replicas never plan.
@FunctionalInterface
public interface CyclePause {

    CyclePause NEVER = _ -> false;

    /// @param steps the counted work since the cycle began, or since it reached the job at which
    ///   the last one paused
    boolean isDue(long steps);
}
