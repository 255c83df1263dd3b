package io.stoker.agent.os;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntSupplier;

/// A thread that has entered a new [MountNamespace], and starts processes there. Linux keeps a
/// namespace for each thread. The thread inherits its creator's `no_new_privs`.
public final class NamespaceThread implements AutoCloseable {
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("stoker-mounts").factory());
    private final CompletableFuture<Boolean> entered;

    public NamespaceThread(MountNamespace namespace) {
        entered = CompletableFuture.supplyAsync(namespace::enter, thread);
    }

    /// @param spawn returns the process's id; a thread that it started would stay in the namespace
    /// @return 0 if the kernel has refused the namespace or the mount
    public int start(IntSupplier spawn) {
        return CompletableFuture.supplyAsync(() -> entered.join() ? spawn.getAsInt() : 0, thread)
                .join();
    }

    /// The namespace ends with its last process.
    @Override
    public void close() {
        thread.shutdown();
    }
}
