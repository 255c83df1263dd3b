package io.stoker.server.shell;

import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The wall clock without large steps that are soon taken back. A step that lasts is followed: the
/// machine may have been suspended, or its clock wrong before.
public final class StepFilter implements InstantSource {

    private static final Logger LOG = LoggerFactory.getLogger(StepFilter.class);
    private static final long MIN_STEP_MILLIS = 300_000;
    private static final long IGNORED_MILLIS = 900_000;

    private final InstantSource wall;
    private final LongSupplier nanos;
    private long trustedAt;
    private long trustedTick;
    private OptionalLong steppedTick = OptionalLong.empty();

    /// @param nanos a monotonic clock
    public StepFilter(InstantSource wall, LongSupplier nanos) {
        this.wall = wall;
        this.nanos = nanos;
        this.trustedAt = wall.millis();
        this.trustedTick = nanos.getAsLong() / 1_000_000;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public synchronized long millis() {
        long now = wall.millis();
        long tick = nanos.getAsLong() / 1_000_000;
        long expected = trustedAt + tick - trustedTick;
        if (Math.abs(now - expected) >= MIN_STEP_MILLIS) {
            if (steppedTick.isEmpty()) {
                steppedTick = OptionalLong.of(tick);
                LOG.warn(
                        "the wall clock has stepped by {} s; it is ignored for 15 minutes. If it is wrong, correct it now",
                        (now - expected) / 1_000);
            }
            if (tick - steppedTick.getAsLong() < IGNORED_MILLIS) {
                return expected;
            }
        }
        steppedTick = OptionalLong.empty();
        trustedAt = now;
        trustedTick = tick;
        return now;
    }
}
