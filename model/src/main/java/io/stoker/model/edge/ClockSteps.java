package io.stoker.model.edge;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Finds steps of the wall clock by comparing it with a monotonic clock, so that retention does not
/// take a step for age. Safe for any thread.
public final class ClockSteps {

    /// The steps of this machine's clock since the process first asked.
    public static final ClockSteps SYSTEM =
            new ClockSteps(System::currentTimeMillis, () -> System.nanoTime() / 1_000_000);

    private static final long MIN_STEP_MILLIS = 60_000;
    private static final int MAX_STEPS = 1_000;

    private record Step(long tick, long millis) {}

    private final LongSupplier wall;
    private final LongSupplier ticks;
    private final ArrayDeque<Step> forward = new ArrayDeque<>();
    private long offset;
    private long count;

    /// @param ticks milliseconds of a monotonic clock
    ClockSteps(LongSupplier wall, LongSupplier ticks) {
        this.wall = wall;
        this.ticks = ticks;
        this.offset = wall.getAsLong() - ticks.getAsLong();
    }

    /// {@return the number of steps in either direction}
    public synchronized long count() {
        look();
        return count;
    }

    /// {@return how long to keep what should be kept for `keepMillis`, by the wall clock} A step
    /// extends it until everything from before the step is due anyway.
    public synchronized long extend(long keepMillis) {
        long tick = look();
        long stepped =
                forward.stream()
                        .filter(step -> tick - step.tick() <= keepMillis)
                        .mapToLong(Step::millis)
                        .sum();
        return keepMillis + Math.min(stepped, Long.MAX_VALUE - Math.max(0, keepMillis));
    }

    private long look() {
        long tick = ticks.getAsLong();
        long step = wall.getAsLong() - tick - offset;
        offset += step;
        if (Math.abs(step) >= MIN_STEP_MILLIS) {
            count++;
            System.getLogger(ClockSteps.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "the wall clock has stepped by %d s; retention does not count the step"
                                    .formatted(step / 1_000));
        }
        if (step >= MIN_STEP_MILLIS) {
            long merged = forward.size() == MAX_STEPS ? forward.removeFirst().millis() : 0;
            forward.add(new Step(tick, step + merged));
        }
        return tick;
    }
}
