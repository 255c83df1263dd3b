package io.stoker.control.route;

/// Spreads the bits of a number, for table slots and for jitter without a source of randomness.
final class Mixer {
    static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private Mixer() {}

    static long mix(long value) {
        long mixed = (value + 1) * GOLDEN_RATIO;
        mixed = (mixed ^ mixed >>> 32) * GOLDEN_RATIO;
        return mixed ^ mixed >>> 29;
    }
}
