package io.stoker.scheduler;

/// How much one cycle may decide. The next cycle goes on with the jobs that were left.
///
/// @param placements gangs that start
/// @param decisionSteps counted work for jobs that start or get a claim. Failed searches do not
///   count, so a cycle that ends here has decided something.
/// @param pause asked between the turns of jobs
public record CycleLimits(int placements, long decisionSteps, CyclePause pause) {
    public static CycleLimits of(int placements) {
        return new CycleLimits(placements, Long.MAX_VALUE, CyclePause.NEVER);
    }
}
