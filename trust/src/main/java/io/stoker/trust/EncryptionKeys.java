package io.stoker.trust;

import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts what the journal and backups must not reveal, with AES-256-GCM. The key is derived from
/// `secrets.key` in a controller's folder `ca`, or without that file from the authority's private
/// key. Safe for any thread.
public final class EncryptionKeys {

    private static final String VERSION = "v1:";
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private final Path directory;
    private final Path file;
    private final SecureRandom random = new SecureRandom();
    private volatile List<SecretKeySpec> cached = List.of();

    /// @param data a controller's data directory
    public EncryptionKeys(Path data) {
        directory = data.resolve("ca");
        file = directory.resolve("secrets.key");
    }

    /// Creates the key file unless it exists, for a cluster whose controllers share no authority.
    public void ensureFile() throws IOException {
        if (fileText().isEmpty()) {
            store(HexFormat.of().formatHex(randomBytes(KEY_BYTES)));
        }
    }

    /// {@return the key file's text, for a controller that joins}
    public Optional<String> fileText() throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String text = SmallFile.text(file, 1 << 10).strip();
        if (!text.matches("\\p{XDigit}{64}")) {
            throw new IOException(
                    file
                            + ": expected 64 hexadecimal digits; copy it from another controller, or delete it and set all secrets again");
        }
        return Optional.of(text.toLowerCase(Locale.ROOT));
    }

    public void store(String fileText) throws IOException {
        KeyFiles.write(file, fileText + "\n");
    }

    /// {@return the encrypted value; empty when this controller has no key}
    ///
    /// @param context what the value belongs to; it decrypts under no other
    public Optional<String> encrypt(String context, String value) throws IOException {
        List<SecretKeySpec> keys = load();
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        byte[] nonce = randomBytes(NONCE_BYTES);
        try {
            byte[] body =
                    cipher(Cipher.ENCRYPT_MODE, keys.getFirst(), nonce, context)
                            .doFinal(value.getBytes(StandardCharsets.UTF_8));
            return Optional.of(
                    VERSION
                            + Base64.getEncoder()
                                    .encodeToString(
                                            ByteBuffer.allocate(NONCE_BYTES + body.length)
                                                    .put(nonce)
                                                    .put(body)
                                                    .array()));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK has AES-GCM", impossible);
        }
    }

    /// {@return the value; empty when the text is damaged, or no readable key fits it and the
    /// context}
    public Optional<String> decrypt(String context, String encrypted) {
        if (!encrypted.startsWith(VERSION)) {
            return Optional.empty();
        }
        try {
            byte[] bytes = Base64.getDecoder().decode(encrypted.substring(VERSION.length()));
            Optional<String> value = decrypt(cached, context, bytes);
            return value.isPresent() ? value : decrypt(load(), context, bytes);
        } catch (IOException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private static Optional<String> decrypt(
            List<SecretKeySpec> keys, String context, byte[] bytes) {
        if (bytes.length < NONCE_BYTES + TAG_BYTES) {
            return Optional.empty();
        }
        for (SecretKeySpec key : keys) {
            try {
                return Optional.of(
                        new String(
                                cipher(Cipher.DECRYPT_MODE, key, bytes, context)
                                        .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES),
                                StandardCharsets.UTF_8));
            } catch (AEADBadTagException otherKey) {
                // The next key may fit.
            } catch (GeneralSecurityException impossible) {
                throw new IllegalStateException("every JDK has AES-GCM", impossible);
            }
        }
        return Optional.empty();
    }

    private static Cipher cipher(int mode, SecretKeySpec key, byte[] nonce, String context)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(context.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    private List<SecretKeySpec> load() throws IOException {
        List<SecretKeySpec> keys = new ArrayList<>();
        fileText().ifPresent(text -> keys.add(derive(HexFormat.of().parseHex(text))));
        if (Authority.isIn(directory)) {
            Authority.open(directory, InstantSource.system())
                    .keyMaterial()
                    .forEach(material -> keys.add(derive(material)));
        }
        cached = keys;
        return keys;
    }

    private static SecretKeySpec derive(byte[] material) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(material, "HmacSHA256"));
            return new SecretKeySpec(
                    mac.doFinal("stoker encryption v1".getBytes(StandardCharsets.US_ASCII)), "AES");
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK has HmacSHA256", impossible);
        }
    }

    private byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
