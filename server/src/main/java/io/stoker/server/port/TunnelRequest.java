package io.stoker.server.port;

/// A worker that a client wants to reach, and for what.
///
/// @param kind such as `exec`; the agent has a handler for each
/// @param argument what the kind needs to know, such as a port
public record TunnelRequest(
        int nodeId, long jobId, long epoch, int rank, String kind, String argument) {
    /// The kind that deletes a job's outputs on the node.
    public static final String DELETE_OUTPUTS = "delete-outputs";
}
