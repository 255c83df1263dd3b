package io.stoker.gateway.openai;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts a response's place into its id, so that every gateway finds it without shared state,
/// and only for the user who made it.
///
/// An HMAC of user and content is both the tag and the counter of AES-CTR (a synthetic IV), so one
/// response always has one id.
public final class ResponseIds {
    private static final String PREFIX = "resp_stk_";
    private static final String HMAC = "HmacSHA256";
    private static final int TAG_BYTES = 16;
    private static final int MAX_CHARS = 2_048;

    /// Where a response is stored.
    ///
    /// @param epoch of the replica's attempt
    /// @param model as the caller named it; empty for none
    public record Stored(String service, long epoch, String engineId, String model) {}

    private final byte[] tagKey;
    private final byte[] cipherKey;

    public ResponseIds(String key) {
        tagKey = hmac(bytes(key), bytes("tag"));
        cipherKey = hmac(bytes(key), bytes("cipher"));
    }

    /// {@return whether the id has the form of a gateway's}
    public static boolean isEncrypted(String id) {
        return id.startsWith(PREFIX);
    }

    public String encrypt(String user, Stored stored) {
        byte[] plain =
                bytes(
                        stored.service()
                                + " "
                                + stored.epoch()
                                + " "
                                + stored.engineId()
                                + " "
                                + stored.model());
        byte[] tag = tag(user, plain);
        return PREFIX
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(
                                Buffer.buffer(tag).appendBytes(cipher(tag, plain)).getBytes());
    }

    /// {@return empty unless a gateway of this cluster made the id for this user}
    public Optional<Stored> decrypt(String user, String id) {
        if (!isEncrypted(id) || id.length() > MAX_CHARS) {
            return Optional.empty();
        }
        try {
            byte[] all = Base64.getUrlDecoder().decode(id.substring(PREFIX.length()));
            byte[] tag = Arrays.copyOf(all, TAG_BYTES);
            byte[] plain = cipher(tag, Arrays.copyOfRange(all, TAG_BYTES, all.length));
            if (!MessageDigest.isEqual(tag, tag(user, plain))) {
                return Optional.empty();
            }
            String[] words = new String(plain, StandardCharsets.UTF_8).split(" ", 4);
            return Optional.of(new Stored(words[0], Long.parseLong(words[1]), words[2], words[3]));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private byte[] tag(String user, byte[] plain) {
        return Arrays.copyOf(hmac(hmac(tagKey, bytes(user)), plain), TAG_BYTES);
    }

    private byte[] cipher(byte[] tag, byte[] input) {
        try {
            Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(
                    Cipher.ENCRYPT_MODE,
                    new SecretKeySpec(cipherKey, "AES"),
                    new IvParameterSpec(tag));
            return cipher.doFinal(input);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the JDK has no AES-CTR", impossible);
        }
    }

    private static byte[] hmac(byte[] key, byte[] input) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            return mac.doFinal(input);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the JDK has no " + HMAC, impossible);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
