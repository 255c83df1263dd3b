package io.stoker.agent.store.chunk;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Gives bytes their [ContentId]. For one thread.
///
/// A checkpoint may run code when it is loaded, so a node that hands out a copy must not be able to
/// change it unseen: that needs a cryptographic hash. The JDK's own uses the processor's SHA
/// instructions.
public final class ContentHash {
    private final MessageDigest sha256;

    public ContentHash() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException absent) {
            throw new IllegalStateException("every JDK has SHA-256", absent);
        }
    }

    public ContentId of(byte[] bytes, int from, int length) {
        sha256.update(bytes, from, length);
        return ContentId.read(ByteBuffer.wrap(sha256.digest()));
    }

    public ContentId of(byte[] bytes) {
        return of(bytes, 0, bytes.length);
    }
}
