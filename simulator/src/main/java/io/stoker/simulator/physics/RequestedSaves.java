package io.stoker.simulator.physics;

/// The checkpoints that an attempt wrote on request, as its events show them.
///
/// @param pausedMillis how long it stopped for all of them
/// @param activeMillis how long it had run at the newest one, without those pauses
public record RequestedSaves(long pausedMillis, long activeMillis) {

    /// It was never asked.
    public static final RequestedSaves NONE = new RequestedSaves(0, 0);

    /// {@return these and one more, which is whole after a run of `ranMillis`}
    public RequestedSaves plus(long ranMillis, long tookMillis) {
        long paused = Math.min(ranMillis, pausedMillis + tookMillis);
        return new RequestedSaves(paused, ranMillis - paused);
    }

    /// {@return the work that the newest one holds, ms}
    ///
    /// @param startMillis what the attempt spent on its restart
    public long workMillis(AttemptCost cost, long startMillis) {
        return Math.max(0, cost.workMillis(activeMillis - startMillis));
    }
}
