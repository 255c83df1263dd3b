package io.stoker.control.replica;

import io.stoker.control.Outcome;
import org.jspecify.annotations.Nullable;

/// Receives the answer to a proposed command: an outcome, or a failure after which the outcome may
/// be unknown.
@FunctionalInterface
public interface Reply {
    void accept(@Nullable Outcome outcome, @Nullable Throwable failure);
}
