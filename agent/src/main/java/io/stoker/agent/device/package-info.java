/// What workers and their containers get of the node's hardware: GPUs, the driver's files, MIG
/// slices, IMEX channels, MPS and InfiniBand.
@NullMarked
package io.stoker.agent.device;

import org.jspecify.annotations.NullMarked;
