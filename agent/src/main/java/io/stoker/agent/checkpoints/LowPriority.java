package io.stoker.agent.checkpoints;

import io.stoker.agent.os.Libc;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.ThreadFactory;

/// Makes threads that leave the processor, and with it the disk, to everybody else's: on Linux a
/// thread has a niceness of its own, and hands it on to the threads that it makes.
final class LowPriority implements ThreadFactory {
    /// A tenth of what a usual thread gets, where both want the same core.
    private static final int NICE = 10;

    private static final int PROCESS = 0;
    private static final int CALLER = 0;

    private final ThreadFactory threads;
    private final MethodHandle setPriority;

    /// @param name of the threads, which are numbered
    LowPriority(String name) {
        this.threads = Thread.ofPlatform().daemon().name(name, 0).factory();
        this.setPriority =
                Libc.function(
                        "setpriority",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT));
    }

    @Override
    public Thread newThread(Runnable task) {
        return threads.newThread(() -> {
            lower();
            task.run();
        });
    }

    /// Where that is not allowed, the thread works like any other.
    private void lower() {
        try {
            int unused = (int) setPriority.invokeExact(PROCESS, CALLER, NICE);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("setpriority(2) threw", unexpected);
        }
    }
}
