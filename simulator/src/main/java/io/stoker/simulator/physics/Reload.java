package io.stoker.simulator.physics;

/// What a rank pays to fetch its part of a checkpoint when an attempt begins on another node. All
/// values are assumed, and copies do not slow each other down.
///
/// Worked example: 10 gigabytes for each of 8 GPUs take 10 s at 8 gigabytes a second.
///
/// @param gigabytesPerGpu size of the checkpoint
/// @param rackBandwidth gigabytes a second for one worker, from a node of its rack
/// @param remoteBandwidth the same from another rack
public record Reload(double gigabytesPerGpu, double rackBandwidth, double remoteBandwidth) {
    /// {@return the time to fetch so many gigabytes, ms}
    public long millis(double gigabytes, boolean sameRack) {
        return Math.round(1_000 * gigabytes / (sameRack ? rackBandwidth : remoteBandwidth));
    }
}
