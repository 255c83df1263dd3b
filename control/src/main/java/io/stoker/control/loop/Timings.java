package io.stoker.control.loop;

/// What the loops need of `BrainConfig`, which documents each value.
public interface Timings {
    long suspectAfterMillis();

    long reconnectGraceMillis();

    long leaseCheckMillis();

    long planTickMillis();

    boolean plansUnasked();

    int mostPlacementsPerPlan();

    long repeatOrderMillis();

    long maxDecisionSteps();
}
