package io.stoker.server.access;

import io.stoker.model.edge.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.random.RandomGenerator;

/// A token as its holder has it: `stoker_`, 8 hexadecimal digits that name it, and 64 that are its
/// secret. It never prints itself.
///
/// @param id the part that may be shown
/// @param secret 256 random bits, in hexadecimal
public record TokenText(String id, String secret) {

    /// What every token begins with, so that people and secret scanners know it.
    public static final String PREFIX = "stoker_";

    /// Stands before a page's word where it is hashed.
    private static final String PAGE = "page ";

    /// Characters of a whole token.
    public static final int LENGTH = PREFIX.length() + 8 + 64;

    /// {@return a new token}
    ///
    /// @param random where its secret comes from: a `SecureRandom`
    public static TokenText made(RandomGenerator random) {
        byte[] bits = new byte[36];
        random.nextBytes(bits);
        String hex = HexFormat.of().formatHex(bits);
        return new TokenText(hex.substring(0, 8), hex.substring(8));
    }

    /// {@return the token in a text}
    ///
    /// @throws IllegalArgumentException that says what is wrong, without the text
    public static TokenText parse(String text) {
        if (!text.startsWith(PREFIX)) {
            throw new IllegalArgumentException(
                    "expected a token that begins with %s".formatted(PREFIX));
        }
        if (text.length() != LENGTH) {
            throw new IllegalArgumentException(
                    "expected a token of %d characters, found %d: %s"
                            .formatted(
                                    LENGTH,
                                    text.length(),
                                    text.length() < LENGTH
                                            ? "part of it is missing"
                                            : "something was added"));
        }
        String hex = text.substring(PREFIX.length());
        if (!hex.chars().allMatch(c -> c >= '0' && c <= '9' || c >= 'a' && c <= 'f')) {
            throw new IllegalArgumentException(
                    "expected hexadecimal digits after %s, found others".formatted(PREFIX));
        }
        return new TokenText(hex.substring(0, 8), hex.substring(8));
    }

    /// {@return the whole token, for its holder's eyes only}
    public String text() {
        return PREFIX + id + secret;
    }

    /// {@return SHA-256 of its secret, in hexadecimal: what the cluster remembers}
    public String hash() {
        return HexFormat.of().formatHex(sha256(secret));
    }

    /// {@return the token of a browser's session. Its secret follows from the word, and not the
    /// other way round: who gets hold of the cookie does not know the word}
    ///
    /// @param word 256 random bits, which only the dashboard's page is told
    public static TokenText ofPage(RandomGenerator random, String word) {
        return new TokenText(made(random).id(), HexFormat.of().formatHex(sha256(PAGE + word)));
    }

    /// {@return whether [#ofPage] made this token from that word}
    public boolean isOfPage(String word) {
        return MessageDigest.isEqual(sha256(PAGE + word), HexFormat.of().parseHex(secret));
    }

    /// {@return whether this is the token whose secret has that hash; takes the same time for every
    /// wrong one}
    boolean matches(String hash) {
        return MessageDigest.isEqual(sha256(secret), HexFormat.of().parseHex(hash));
    }

    private static byte[] sha256(String text) {
        return Sha256.of(text.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public String toString() {
        return PREFIX + id + "...";
    }
}
