package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ContentId;

/// A checkpoint that is whole on this node.
///
/// @param id what it is called everywhere: the hash of its manifest
/// @param origin who saved it
/// @param name where it was below the job's checkpoint directory, and where it will be again; empty
///   for all of that directory
/// @param savedAtMillis when the store had it, epoch milliseconds
/// @param bytes the sizes of its files
public record Kept(ContentId id, Origin origin, String name, long savedAtMillis, long bytes) {}
