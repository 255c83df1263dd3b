package io.stoker.model.edge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Finds steps of the wall clock by comparing it with a monotonic clock, so that retention does not
/// take a step for age. Safe for any thread.
public final class ClockSteps {

    /// The steps of this machine's clock.
    public static final ClockSteps SYSTEM =
            new ClockSteps(System::currentTimeMillis, () -> System.nanoTime() / 1_000_000);

    private static final long MIN_STEP_MILLIS = 60_000;
    private static final int MAX_STEPS = 1_000;

    /// A shorter time between two boots is taken for an ordinary reboot.
    private static final long MIN_DOWNTIME_MILLIS = 2 * 3_600_000;

    /// How often the file is written, so that its time tells when the last boot ended.
    private static final long SAVE_MILLIS = 600_000;

    private static final int MAX_FILE_BYTES = 1 << 17;

    /// @param to what the wall clock showed after the step; 0 for one that may be downtime
    private record Step(long tick, long millis, long to) {}

    private final LongSupplier wall;
    private final LongSupplier ticks;
    private final ArrayDeque<Step> forward = new ArrayDeque<>();
    private long offset;
    private long savedOffset;
    private long savedTick;
    private final AtomicLong count = new AtomicLong();
    private final Object writing = new Object();
    private @Nullable Path file;
    private String boot = "";

    /// @param ticks milliseconds of a monotonic clock
    ClockSteps(LongSupplier wall, LongSupplier ticks) {
        this.wall = wall;
        this.ticks = ticks;
        this.offset = wall.getAsLong() - ticks.getAsLong();
    }

    /// Continues from the last process that used `state`, and writes each step there. The monotonic
    /// clock starts anew at each boot, so a step across a reboot cannot be told from downtime:
    /// retention counts neither, and [#forwardPast] and [#count] know neither.
    public void resume(Path state) {
        try {
            resume(state, Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip());
        } catch (IOException noBootId) {
            count();
        }
    }

    /// The file holds the boot id, the offset between the clocks, and three numbers for each step.
    void resume(Path state, String bootId) {
        load(state, bootId);
        save(0);
    }

    private synchronized void load(Path state, String bootId) {
        file = state;
        boot = bootId;
        try {
            String[] words = SmallFile.text(state, MAX_FILE_BYTES).strip().split("\\s+");
            long[] numbers = Arrays.stream(words).skip(1).mapToLong(Long::parseLong).toArray();
            if (numbers.length % 3 == 1) {
                forward.clear();
                for (int i = 1; i < numbers.length; i += 3) {
                    forward.add(new Step(numbers[i], numbers[i + 1], numbers[i + 2]));
                }
                if (words[0].equals(boot)) {
                    offset = numbers[0];
                } else {
                    rebooted(Files.getLastModifiedTime(state).toMillis(), numbers[0]);
                }
            }
        } catch (IOException | NumberFormatException absentOrDamaged) {
            // Steps are measured from now on.
        }
    }

    /// Moves the last boot's steps to this boot's monotonic clock, and adds the time in between.
    private void rebooted(long lastAt, long lastOffset) {
        long tick = ticks.getAsLong();
        long shift = tick - (lastAt - lastOffset);
        List<Step> earlier = List.copyOf(forward);
        forward.clear();
        earlier.forEach(step -> forward.add(new Step(step.tick() + shift, step.millis(), 0)));
        long gapMillis = offset + tick - lastAt;
        if (gapMillis >= MIN_DOWNTIME_MILLIS) {
            add(tick, gapMillis, 0);
        }
    }

    private void add(long tick, long millis, long to) {
        long merged = forward.size() >= MAX_STEPS ? forward.removeFirst().millis() : 0;
        forward.add(new Step(tick, millis + merged, to));
    }

    /// {@return the sum of the forward steps that took the wall clock past `at`} It never waits for
    /// the disk.
    public synchronized long forwardPast(long at) {
        look();
        return forward.stream().filter(step -> step.to() > at).mapToLong(Step::millis).sum();
    }

    /// {@return the number of steps in either direction}
    public long count() {
        save(MIN_STEP_MILLIS / 2);
        return count.get();
    }

    /// {@return how long to keep what should be kept for `keepMillis`, by the wall clock} A step
    /// extends it until everything from before the step is due anyway.
    public long extend(long keepMillis) {
        save(MIN_STEP_MILLIS / 2);
        return extended(keepMillis);
    }

    private synchronized long extended(long keepMillis) {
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
            count.incrementAndGet();
            System.getLogger(ClockSteps.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "the wall clock has stepped by %d s; retention does not count the step"
                                    .formatted(step / 1_000));
        }
        if (step >= MIN_STEP_MILLIS) {
            add(tick, step, offset + tick);
        }

        return tick;
    }

    /// Writes the file if the offset has changed by so much, or the file is old.
    private void save(long minChangeMillis) {
        Path target;
        long at;
        synchronized (this) {
            long tick = look();
            target = file;
            if (target == null
                    || Math.abs(offset - savedOffset) < minChangeMillis
                            && tick - savedTick < SAVE_MILLIS) {
                return;
            }
            savedTick = tick;
            at = offset + tick;
            savedOffset = offset;
        }
        synchronized (writing) {
            try {
                AtomicFile.secret(target).write(text());
                Files.setLastModifiedTime(target, FileTime.fromMillis(at));
            } catch (IOException full) {
                // The next process finds the step from the older offset.
            }
        }
    }

    private synchronized String text() {
        var text = new StringBuilder(boot + " " + offset + "\n");
        forward.forEach(
                step -> text.append(step.tick() + " " + step.millis() + " " + step.to() + "\n"));
        return text.toString();
    }
}
