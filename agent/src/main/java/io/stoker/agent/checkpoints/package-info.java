/// What becomes of the checkpoints that workers of this node save: they are taken into its
/// [store][io.stoker.agent.store.CheckpointStore] in the background, copied to another node, and
/// put back where the job goes on.
///
///     worker saves --> CheckpointKeeper --> store --> controller is told
///                                                         |
///     another node's keeper <-- PeerServer of this one <--' "keep a copy"
///
/// Nodes read each other's checkpoints and never write: who shall have a copy is told by the
/// controller, and fetches it.
///
/// The locations of copies are soft state of the controller, which trusts the node that saved, and
/// other nodes only with a leader's signature.
@NullMarked
package io.stoker.agent.checkpoints;

import org.jspecify.annotations.NullMarked;
