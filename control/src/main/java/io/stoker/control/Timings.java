package io.stoker.control;

/// What the loops need of `BrainConfig`, which documents each value.
interface Timings {
    long suspectAfterMillis();

    long reconnectGraceMillis();

    long leaseCheckMillis();

    long planTickMillis();

    boolean plansUnasked();

    int mostPlacementsPerPlan();

    long repeatOrderMillis();
}
