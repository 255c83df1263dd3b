/// Chunks: where files are cut, how a chunk is hashed and compressed, and the index that finds it.
@NullMarked
package io.stoker.agent.store.chunk;

import org.jspecify.annotations.NullMarked;
