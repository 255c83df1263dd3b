/// The node's hardware as containers get it: GPUs by CDI specifications or by the driver's usual
/// files, MIG slices, MPS and InfiniBand.
@NullMarked
package io.stoker.agent.device;

import org.jspecify.annotations.NullMarked;
