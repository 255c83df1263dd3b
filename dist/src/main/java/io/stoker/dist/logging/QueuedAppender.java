package io.stoker.dist.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Writes a log on a thread of its own, so that a stalled disk or a full pipe blocks no caller.
/// Unlike Logback's `AsyncAppender`, it takes no lock, and says how many lines it had to drop.
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int MAX_WAITING = 10_000;
    private static final long FLUSH_SECONDS = 3;

    private final LoggerContext loggers;
    private final Appender<ILoggingEvent> target;
    private final Semaphore room = new Semaphore(MAX_WAITING);
    private final AtomicLong dropped = new AtomicLong();
    private final Executor writer =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.HOURS,
                    new LinkedTransferQueue<>(),
                    Thread.ofPlatform().daemon().name("stoker-log").factory());

    private QueuedAppender(LoggerContext loggers, Appender<ILoggingEvent> target) {
        this.loggers = loggers;
        this.target = target;
    }

    static QueuedAppender around(LoggerContext context, Appender<ILoggingEvent> target) {
        var queued = new QueuedAppender(context, target);
        queued.setContext(context);
        queued.start();
        // A process that fails to start exits without stopping its log.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> queued.flushThen(() -> {})));
        return queued;
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        if (room.tryAcquire()) {
            writer.execute(() -> write(event));
        } else {
            dropped.incrementAndGet();
        }
    }

    private void write(ILoggingEvent event) {
        room.release();
        target.doAppend(event);
        if (room.availablePermits() == MAX_WAITING && dropped.get() > 0) {
            target.doAppend(
                    new LoggingEvent(
                            getClass().getName(),
                            loggers.getLogger(getClass()),
                            Level.WARN,
                            "{} lines were dropped while this log could not be written",
                            null,
                            new Object[] {dropped.getAndSet(0)}));
        }
    }

    @Override
    public void stop() {
        super.stop();
        flushThen(target::stop);
    }

    private void flushThen(Runnable last) {
        CompletableFuture.runAsync(last, writer)
                .completeOnTimeout(null, FLUSH_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
