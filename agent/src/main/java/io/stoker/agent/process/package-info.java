/// Workers that are processes of the operating system: start, watch, adopt, signal.
///
/// A worker has its own session and directory, writes its own log, and outlives the agent. A new
/// agent finds it by process id and start time, and reads the exit code that `Shim` wrote. An exit
/// is reported only after the worker's last process has gone, because the report frees its GPUs.
@NullMarked
package io.stoker.agent.process;

import org.jspecify.annotations.NullMarked;
