package io.stoker.model.edge;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// A repeated task that goes on after an exception. An executor would cancel the task, and keep the
/// exception in a future that nobody reads.
///
/// The exception goes to the thread's uncaught exception handler, which logs it. Of several
/// failures in a row, only the first is reported.
public final class Periodic implements Runnable {
    private final Runnable task;
    private boolean failing;

    /// For a loop on a thread of its own.
    public Periodic(Runnable task) {
        this.task = task;
    }

    /// Like [ScheduledExecutorService#scheduleWithFixedDelay].
    public static ScheduledFuture<?> schedule(
            ScheduledExecutorService timer, Runnable task, long first, long delay, TimeUnit unit) {
        return timer.scheduleWithFixedDelay(new Periodic(task), first, delay, unit);
    }

    @Override
    public void run() {
        try {
            task.run();
            failing = false;
        } catch (RejectedExecutionException closing) {
            // The executor that the task hands its work to was shut down first.
        } catch (RuntimeException | Error failure) {
            if (!failing || failure instanceof OutOfMemoryError) {
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
            }
            failing = true;
        }
    }
}
