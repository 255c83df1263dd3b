/// The launch of a worker, as a list of named steps: see `Launcher`.
///
/// A step sets up one thing, may put a wrapper in front of the program, and releases what it took.
/// Set-up runs on a thread of its own and may block on a file server: `PendingStart` holds the name
/// of the step for the message of a hung start, and ends the start at the next step after an abort.
/// Clean-up needs only the worker's key and directory, so it also works after a new agent has
/// adopted the worker.
@NullMarked
package io.stoker.agent.start;

import org.jspecify.annotations.NullMarked;
