package io.stoker.model.edge;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// A reentrant lock for short sections that many virtual threads enter, without a lock convoy.
///
/// A monitor wakes its waiters one after the other, and each virtual thread must first pass the
/// scheduler's whole queue. Under load, the hundredth waiter needs a hundred such passes, even if
/// it is a platform thread. Here each waiter also tries again on its own timer.
public final class RetryLock {

    private static final long MAX_PAUSE_MILLIS = 256;

    private final ReentrantLock lock = new ReentrantLock();

    /// An interrupt does not end the wait, and stays set.
    public void lock() {
        boolean interrupted = false;
        boolean held = lock.tryLock();
        for (long millis = 1; !held; millis = Math.min(2 * millis, MAX_PAUSE_MILLIS)) {
            try {
                held = lock.tryLock(millis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException restoredBelow) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    public void unlock() {
        lock.unlock();
    }

    /// {@return the result of a section that runs with the lock held}
    public <T> T get(Supplier<T> section) {
        lock();
        try {
            return section.get();
        } finally {
            unlock();
        }
    }
}
