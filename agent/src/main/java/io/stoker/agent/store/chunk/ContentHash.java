package io.stoker.agent.store.chunk;

import io.stoker.model.edge.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/// Gives bytes their [ContentId]. For one thread.
///
/// A checkpoint may run code when it is loaded, so a node that hands out a copy must not be able to
/// change it unseen: that needs a cryptographic hash. The JDK's own uses the processor's SHA
/// instructions.
public final class ContentHash {
    private final MessageDigest sha256 = Sha256.newDigest();

    public ContentId of(byte[] bytes, int from, int length) {
        sha256.update(bytes, from, length);
        return ContentId.read(ByteBuffer.wrap(sha256.digest()));
    }

    public ContentId of(byte[] bytes) {
        return of(bytes, 0, bytes.length);
    }
}
