package io.stoker.agent.os;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A call that may hang in the kernel, where no interrupt reaches it. It runs on a thread of its
/// own, so that its caller can give up.
public final class BlockingCall<T> {
    private static final Executor THREADS =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("stoker-blocking").factory());

    private final CompletableFuture<Optional<T>> result;

    /// Not inside [ThreadIdentity#as]: a new thread would keep those rights for later calls.
    public BlockingCall(Supplier<T> call) {
        result = CompletableFuture.supplyAsync(() -> Optional.of(call.get()), THREADS);
    }

    /// {@return the result; empty if the call has not returned in time} It may be asked again.
    public Optional<T> await(long timeoutMillis) {
        return result.copy()
                .completeOnTimeout(Optional.empty(), timeoutMillis, TimeUnit.MILLISECONDS)
                .join();
    }

    boolean isDone() {
        return result.isDone();
    }
}
