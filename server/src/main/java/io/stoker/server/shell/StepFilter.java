package io.stoker.server.shell;

import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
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

    /// No lock: the brain reads this clock, and must not wait behind the requests that do.
    private final AtomicReference<Trusted> trusted;

    /// @param offsetMillis from the monotonic clock to the wall clock
    /// @param steppedTick since when the wall clock has been ignored
    private record Trusted(long offsetMillis, OptionalLong steppedTick) {}

    /// @param nanos a monotonic clock
    public StepFilter(InstantSource wall, LongSupplier nanos) {
        this.wall = wall;
        this.nanos = nanos;
        long offset = wall.millis() - nanos.getAsLong() / 1_000_000;
        this.trusted = new AtomicReference<>(new Trusted(offset, OptionalLong.empty()));
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public long millis() {
        Trusted before = trusted.get();
        long now = wall.millis();
        long tick = nanos.getAsLong() / 1_000_000;
        long expected = tick + before.offsetMillis();
        if (Math.abs(now - expected) >= MIN_STEP_MILLIS) {
            var stepped = new Trusted(before.offsetMillis(), OptionalLong.of(tick));
            if (before.steppedTick().isEmpty() && trusted.compareAndSet(before, stepped)) {
                LOG.warn(
                        "the wall clock has stepped by {} s; it is ignored for 15 minutes. If it is wrong, correct it now",
                        (now - expected) / 1_000);
            }
            if (tick - before.steppedTick().orElse(tick) < IGNORED_MILLIS) {
                return expected;
            }
        }
        trusted.compareAndSet(before, new Trusted(now - tick, OptionalLong.empty()));
        return now;
    }
}
