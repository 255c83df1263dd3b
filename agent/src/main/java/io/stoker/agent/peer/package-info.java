/// The transport between nodes, for checkpoints and results: a [Peer] asks a [PeerServer] for
/// chunks by their SHA-256. Nodes only read from each other, and the reader checks each chunk.
@NullMarked
package io.stoker.agent.peer;

import org.jspecify.annotations.NullMarked;
