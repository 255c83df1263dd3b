package io.stoker.agent.start;

import java.nio.file.Path;

/// A checkpoint that was put back on this node for a worker.
///
/// @param path where it is
/// @param step the training step it holds, -1 when nobody said
public record Restored(Path path, long step) {}
