/// Workers that are processes of the operating system: start, watch, adopt, signal.
///
/// A worker has its own session and directory, writes its own log, and outlives the agent. A new
/// agent finds it by process id and start time, and reads the exit code that `Shim` wrote. An exit
/// is reported only after the worker's last process has gone, because the report frees its GPUs.
///
/// # ProcessWorkers
///
/// A worker is in `live` from the start of its process, or its adoption, until its release. The end
/// of a child is seen at once; an adopted worker is no child, so it is polled every 100 ms. An end
/// has three steps: `finish` reads the exit, `sweep` kills the remaining processes, and `release`
/// cleans up and tells the listener. While a process survives `KILL`, the sweep repeats without
/// limit, at least once a second, and the worker keeps its GPUs. A clean-up step that fails is
/// logged and skipped.
///
/// Starts, ends and gang files each have their own thread pool, and stops are polled on the thread
/// `stoker-stops`, so that none waits behind another. The listener is therefore called on several
/// threads. A worker that never got a process ends through `fail`, which blames the node and not
/// the job when the disk is full.
@NullMarked
package io.stoker.agent.process;

import org.jspecify.annotations.NullMarked;
