/// The standard streams of a worker that `stoker run` or `srun` is attached to. They are named
/// pipes which the worker's shim holds open, so no byte is lost while the agent restarts. Any other
/// worker prints into [io.stoker.agent.pipe.LogPipes].
@NullMarked
package io.stoker.agent.pipe;

import org.jspecify.annotations.NullMarked;
