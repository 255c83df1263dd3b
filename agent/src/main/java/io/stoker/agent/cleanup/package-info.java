/// Keeps a node's files within their limits. [DiskUse] measures them, a [Cleanup] deletes what
/// [io.stoker.model.edge.Eviction] chooses, and [Deletions] remembers when and why a result went.
@NullMarked
package io.stoker.agent.cleanup;

import org.jspecify.annotations.NullMarked;
