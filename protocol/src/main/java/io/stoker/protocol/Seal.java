package io.stoker.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.stoker.protocol.proto.Sealed;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Lets a node and its leader speak through a third, who can drop or delay what they say, as any
/// network can, but neither change it nor make it up: HMAC-SHA256 under a key that lasts as long as
/// one stream. Safe for use by several threads.
public final class Seal {

    private static final String ALGORITHM = "HmacSHA256";
    private static final int KEY_BYTES = 32;

    private final int nodeId;
    private final Mac mac;

    /// Who speaks. It is sealed too, so that nobody's words come back to him as an answer.
    public enum From {
        NODE,
        LEADER
    }

    /// @param key one of [#newKey]
    public Seal(int nodeId, ByteString key) {
        this.nodeId = nodeId;
        try {
            this.mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.toByteArray(), ALGORITHM));
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }

    /// {@return a key for one stream}
    public static ByteString newKey() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return ByteString.copyFrom(key);
    }

    /// {@return a message with its seal}
    public Sealed close(From from, MessageLite message) {
        ByteString words = message.toByteString();
        return Sealed.newBuilder()
                .setNodeId(nodeId)
                .setWords(words)
                .setSeal(ByteString.copyFrom(of(from, words)))
                .build();
    }

    /// {@return the message; empty unless this end of this stream has said it}
    public <T> Optional<T> open(From from, Sealed sealed, Parser<T> parser) {
        if (!MessageDigest.isEqual(of(from, sealed.getWords()), sealed.getSeal().toByteArray())) {
            return Optional.empty();
        }
        try {
            return Optional.of(parser.parseFrom(sealed.getWords()));
        } catch (InvalidProtocolBufferException garbage) {
            return Optional.empty();
        }
    }

    private synchronized byte[] of(From from, ByteString words) {
        mac.update((byte) (from == From.NODE ? 0 : 1));
        return mac.doFinal(words.toByteArray());
    }
}
