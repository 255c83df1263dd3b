package io.stoker.dist.verb.simulate;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Turns Ctrl-C into a request: long work ends early and writes what there is. The process ends
/// when that is done, and after [#MOST_SECONDS] in any case. Until the work first calls [#asked],
/// as while it reads a trace, it has nothing to write and the process ends at once.
final class Interruption implements AutoCloseable {

    private static final long MOST_SECONDS = 120;

    private final CountDownLatch written = new CountDownLatch(1);
    private final Thread hook = new Thread(this::interrupted, "stoker-interrupted");
    private volatile boolean asked;
    private volatile boolean working;

    Interruption() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /// Returns when the process may end.
    void interrupted() {
        asked = true;
        if (!working) {
            return;
        }
        try {
            written.await(MOST_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException impatient) {
            Thread.currentThread().interrupt();
        }
    }

    /// {@return whether somebody wants an end}
    boolean asked() {
        if (!working) {
            working = true;
        }
        return asked;
    }

    /// Everything has been written.
    @Override
    public void close() {
        written.countDown();
        if (!asked) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException shuttingDown) {
                // It came at this very moment, and there is nothing left to wait for.
            }
        }
    }
}
