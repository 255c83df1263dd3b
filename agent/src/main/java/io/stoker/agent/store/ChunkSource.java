package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ContentId;
import java.io.IOException;
import java.util.List;

/// A place that has a checkpoint or a sealed result and hands it out. Whoever reads from it trusts
/// nothing that it says: names tell whether bytes are the right ones. Safe for use by several
/// threads.
public interface ChunkSource extends AutoCloseable {

    /// Bytes of chunks that may be asked for at once.
    int MOST_ASKED_BYTES = 1 << 20;

    /// Chunks that may be asked for at once.
    int MOST_ASKED = 1 << 12;

    /// {@return the bytes of a checkpoint's manifest}
    byte[] manifest(ContentId checkpoint) throws IOException;

    /// {@return chunks as they are stored there, in the order in which they are named}
    ///
    /// @param chunks at least one; together no longer than [#MOST_ASKED_BYTES], unless it is one
    List<byte[]> chunks(ContentId checkpoint, List<ContentId> chunks) throws IOException;

    @Override
    default void close() throws IOException {}
}
