/// The shipped brain and the shipped agent in a world that goes wrong, in one thread, from one
/// seed.
///
/// ```
/// Trial: happenings -> World -> Replica (Brain)  <- Network -> Node (AgentCore, workers)
///                                  |                            |
///                              Group (journal)              Truth: what must always hold
/// ```
///
/// A replica here is what `LiveShell` and `AgentSession` are in production, a node's agent what
/// `Agent` is: they carry out what the step functions want, and decide nothing.
///
/// New decisions belong in a step function, where trials reach them. Planted bugs are written into
/// classes as a separate loader reads them, so production code has no hooks.
@NullMarked
package io.stoker.chaos;

import org.jspecify.annotations.NullMarked;
