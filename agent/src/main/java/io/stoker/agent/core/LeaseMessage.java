package io.stoker.agent.core;

/// A node's request to a witness for an extension of its lease, or the grant that answers it.
///
/// @param grant false for the request
/// @param witness the witness's node
/// @param serial higher in each request of a node, also across restarts
/// @param millis length of the extension, from when the request was sent
/// @param release whether the node no longer relies on longer extensions from this witness
/// @param stopping whether the sender's agent is about to stop
public record LeaseMessage(
        boolean grant, int witness, long serial, long millis, boolean release, boolean stopping) {

    LeaseMessage granted(boolean witnessStops) {
        return new LeaseMessage(true, witness, serial, millis, release, witnessStops);
    }
}
