/// Keeps checkpoints on a node: once written, a checkpoint is whole or not there, and what has not
/// changed since the last one is not written again.
///
///     checkpoint --Survey--> files --Intake--> chunks --Pack--> packs
///                                        \                        |
///                                         `--> Manifest (last) <--'
///
/// A **chunk** is a stretch of a file, cut where its content says so, called by its hash and
/// compressed if that saves much. Chunks lie one after the other in **packs**; a pack never
/// changes. A **manifest** names the chunks of each file, and is written when all of them are on
/// the disk. A job has a directory of its own, so nothing of one job is ever found in another's
/// checkpoint.
///
/// [io.stoker.agent.store.CheckpointStore] is the way in.
@NullMarked
package io.stoker.agent.store;

import org.jspecify.annotations.NullMarked;
