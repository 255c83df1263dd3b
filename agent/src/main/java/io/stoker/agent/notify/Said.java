package io.stoker.agent.notify;

/// One thing that a worker said, as [SaidLine] reads it.
public sealed interface Said {

    /// It saved a checkpoint.
    ///
    /// @param step the training step, -1 when it did not say
    /// @param path where, as it wrote it
    /// @param bytes its size, -1 when it did not say
    /// @param tookMillis how long saving took, -1 when it did not say
    /// @param part which part of it this is, from 0
    /// @param parts how many make it whole
    record Checkpoint(long step, String path, long bytes, long tookMillis, int part, int parts)
            implements Said {}

    /// It has the state of its gang, and takes part from now on.
    record Joined() implements Said {}

    /// It will not save.
    record Refusal(String reason) implements Said {}

    /// It got on.
    ///
    /// @param step the step it is at
    /// @param of steps in all, 0 when it did not say
    record Progress(long step, long of) implements Said {}

    /// A number by name, such as a loss.
    ///
    /// @param step the step it belongs to, -1 when it did not say
    record Scalar(String name, double value, long step) implements Said {}
}
