/// The journal's files: lock, member identity, log segments, snapshots, and their checks at start.
@NullMarked
package io.stoker.raft.storage;

import org.jspecify.annotations.NullMarked;
