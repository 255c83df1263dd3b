package io.stoker.server.pace;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The request that this thread serves.
///
/// A list calls [#step] for each item. Once it has run for a few milliseconds it needs a lane, and
/// later a slower one. Each lane takes a quarter of the cores while lists compete for it, so short
/// requests find a core and medium lists do not wait behind the longest.
public final class ServedRequest {
    private static final ScopedValue<ServedRequest> CURRENT = ScopedValue.newInstance();
    private static final int STEPS_PER_CHECK = 512;
    private static final long SLICE_NANOS = 2_000_000;
    private static final long MAX_WAIT_SECONDS = 60;
    private static final int LANE_WIDTH =
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    /// A caller may close its sending side and still read, so that alone drops no prompt answer.
    private static final long DROP_AFTER_NANOS = 1_000_000_000;

    /// @param fromSteps counted and not timed, so that a pause does not demote a list
    private record Lane(long fromSteps, Semaphore turns) {}

    private static final List<Lane> LANES =
            List.of(
                    new Lane(8 * STEPS_PER_CHECK, new Semaphore(LANE_WIDTH, true)),
                    new Lane(512 * STEPS_PER_CHECK, new Semaphore(LANE_WIDTH, true)));

    /// The request ends without its work.
    public static final class DroppedException extends RuntimeException {
        DroppedException(String why) {
            super(why, null, false, false);
        }
    }

    private final BooleanSupplier callerGone;
    private final boolean lists;
    private final long beganNanos = System.nanoTime();
    private long steps;
    private long sliceNanos;
    private @Nullable Lane held;

    /// @param lists whether it may be slowed down
    public ServedRequest(BooleanSupplier callerGone, boolean lists) {
        this.callerGone = callerGone;
        this.lists = lists;
    }

    public <T> T serve(Supplier<T> work) {
        try {
            return ScopedValue.where(CURRENT, this).call(work::get);
        } finally {
            leave();
        }
    }

    public static Optional<ServedRequest> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /// Any thread may ask.
    public void requireCaller() {
        if (System.nanoTime() - beganNanos > DROP_AFTER_NANOS && callerGone.getAsBoolean()) {
            throw new DroppedException(
                    "the caller closed its connection while the request waited; nothing was done");
        }
    }

    /// {@return the item} It may wait for a lane first.
    public static <T> T step(T item) {
        if (CURRENT.isBound()) {
            CURRENT.get().count();
        }
        return item;
    }

    /// The thread is about to wait for something else than a core.
    public static void beforeWait() {
        current().ifPresent(ServedRequest::leave);
    }

    private void count() {
        if (++steps % STEPS_PER_CHECK != 0 || !lists || steps < LANES.getFirst().fromSteps()) {
            return;
        }
        Lane lane = steps < LANES.getLast().fromSteps() ? LANES.getFirst() : LANES.getLast();
        long worked = System.nanoTime() - sliceNanos;
        if (held != lane) {
            enter(lane);
        } else if (worked >= SLICE_NANOS) {
            // Even the shortest pause lets other virtual threads run.
            LockSupport.parkNanos(
                    lane.turns().hasQueuedThreads() ? Math.min(worked, 5 * SLICE_NANOS) : 1);
        } else {
            return;
        }
        sliceNanos = System.nanoTime();
    }

    private void enter(Lane lane) {
        leave();
        try {
            if (!lane.turns().tryAcquire(MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new DroppedException(
                        "too many long lists wait; ask for fewer jobs, or try again later");
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new DroppedException("the server is shutting down");
        }
        held = lane;
        requireCaller();
    }

    private void leave() {
        if (held != null) {
            held.turns().release();
            held = null;
        }
    }
}
