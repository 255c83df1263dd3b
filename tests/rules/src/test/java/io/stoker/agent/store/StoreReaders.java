package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ContentHash;
import java.io.IOException;
import java.nio.file.Path;

/// Lets the fuzz test reach readers that are not public.
public final class StoreReaders {

    private StoreReaders() {}

    /// Under the hash that these bytes have, as a hostile node would offer them.
    public static Object manifest(byte[] bytes) throws IOException {
        return Manifest.parse(new ContentHash().of(bytes), bytes);
    }

    public static Object pack(Path file) throws IOException {
        Pack.read(file, (_, _, _, _) -> {});
        return file;
    }
}
