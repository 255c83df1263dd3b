package io.stoker.simulator.physics;

import java.util.OptionalLong;

/// What replacing a worker costs a gang with `retries.scope: worker` (assumed).
///
/// @param stallMillis how long the survivors stop when they learn that a member has left
/// @param loadMillis from a new worker's process start until it has joined; empty for the restart
///   time of its job
public record ReplacementTimes(long stallMillis, OptionalLong loadMillis) {

    public static final ReplacementTimes DEFAULT = new ReplacementTimes(0, OptionalLong.empty());
}
