package io.stoker.trust;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.CRC32C;

/// What a new machine needs to join: one word to carry over.
///
/// @param kind what it will be
/// @param secret lets it in, once
/// @param authority SHA-256 of the authority's certificate, by which the new machine knows that it
///   speaks to the right cluster
/// @param agents where a controller lets new members in, `HOST:PORT`
/// @param api the API as other machines reach it, empty when they cannot
public record JoinToken(
        Holder.Kind kind, byte[] secret, byte[] authority, String agents, String api) {

    static final int SECRET_BYTES = 16;
    private static final int HASH_BYTES = 32;
    private static final int CHECK_BYTES = 4;
    private static final int MOST_CHARACTERS = 2_048;
    private static final int VERSION = 1;
    private static final String START = "stoker-join-";

    public JoinToken {
        if (secret.length != SECRET_BYTES || authority.length != HASH_BYTES) {
            throw new IllegalArgumentException("expected a secret of 16 bytes and a SHA-256");
        }
        secret = secret.clone();
        authority = authority.clone();
    }

    @Override
    public byte[] secret() {
        return secret.clone();
    }

    @Override
    public byte[] authority() {
        return authority.clone();
    }

    /// {@return the word to carry over}
    public String word() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeByte(kind.ordinal());
            out.write(secret);
            out.write(authority);
            out.writeUTF(agents);
            out.writeUTF(api);
            out.writeInt(check(bytes.toByteArray()));
        } catch (IOException never) {
            throw new UncheckedIOException(never);
        }
        return START + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    /// {@return whether a word is meant as a token}
    public static boolean looksLikeOne(String word) {
        return word.strip().startsWith(START);
    }

    /// {@return the token in a word}
    ///
    /// @throws IllegalArgumentException that says what is wrong with it, and never repeats it
    public static JoinToken parse(String word) {
        String text = word.strip();
        if (!text.startsWith(START) || text.length() > MOST_CHARACTERS) {
            throw new IllegalArgumentException("expected a join token, which begins with " + START);
        }
        return decode(text.substring(START.length()))
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "the token is cut off or was changed; copy the whole line that `stoker certs join` printed"));
    }

    private static Optional<JoinToken> decode(String text) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
        int end = bytes.length - CHECK_BYTES;
        if (end < 0) {
            return Optional.empty();
        }
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readByte();
            int kind = in.readByte();
            byte[] secret = in.readNBytes(SECRET_BYTES);
            byte[] authority = in.readNBytes(HASH_BYTES);
            String agents = in.readUTF();
            String api = in.readUTF();
            boolean whole =
                    in.available() == CHECK_BYTES
                            && in.readInt() == check(Arrays.copyOf(bytes, end))
                            && version == VERSION
                            && kind >= 0
                            && kind <= Holder.Kind.NODE.ordinal();
            return whole
                    ? Optional.of(
                            new JoinToken(
                                    Holder.Kind.values()[kind], secret, authority, agents, api))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException cutOff) {
            return Optional.empty();
        }
    }

    private static int check(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /// Without its secret.
    @Override
    public String toString() {
        return "token to join as %s at %s".formatted(kind.word(), agents);
    }
}
