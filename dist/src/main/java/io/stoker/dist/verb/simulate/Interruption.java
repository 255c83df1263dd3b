package io.stoker.dist.verb.simulate;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Ctrl-C as a wish: work that takes long ends early and writes what there is. The process ends
/// when that is done, and after [#MOST_SECONDS] in any case.
final class Interruption implements AutoCloseable {

    private static final long MOST_SECONDS = 120;

    private final CountDownLatch written = new CountDownLatch(1);
    private final Thread hook = new Thread(this::interrupted, "stoker-interrupted");
    private volatile boolean asked;

    Interruption() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void interrupted() {
        asked = true;
        try {
            written.await(MOST_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException impatient) {
            Thread.currentThread().interrupt();
        }
    }

    /// {@return whether somebody wants an end}
    boolean asked() {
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
