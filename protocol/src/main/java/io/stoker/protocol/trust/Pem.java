package io.stoker.protocol.trust;

import io.stoker.model.edge.AtomicFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// Keys and certificates as text, in the form that other tools know (RFC 7468).
final class Pem {
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY = "PRIVATE KEY";

    /// More than any file of ours has; a larger one is something else.
    private static final long MOST_BYTES = 1 << 20;

    private Pem() {}

    /// {@return certificates one after the other}
    static String text(List<X509Certificate> certificates) throws CertificateException {
        StringBuilder out = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            out.append(text(CERTIFICATE, certificate.getEncoded()));
        }
        return out.toString();
    }

    static String text(PrivateKey key) {
        return text(KEY, key.getEncoded());
    }

    private static String text(String label, byte[] bytes) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, body, label);
    }

    /// {@return every certificate in a text, in its order}
    ///
    /// @param name of the text in messages
    static List<X509Certificate> certificates(String name, String text) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        for (byte[] bytes : blocks(name, CERTIFICATE, text)) {
            found.add(certificate(name, bytes));
        }
        return found;
    }

    static X509Certificate certificate(String name, byte[] bytes) throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(bytes));
        } catch (CertificateException damaged) {
            throw new IOException(name + ": no certificate: " + damaged.getMessage(), damaged);
        }
    }

    /// {@return the key on a curve that a text holds}
    static PrivateKey key(String name, String text) throws IOException {
        List<byte[]> blocks = blocks(name, KEY, text);
        try {
            return KeyFactory.getInstance("EC")
                    .generatePrivate(new PKCS8EncodedKeySpec(blocks.getFirst()));
        } catch (GeneralSecurityException damaged) {
            throw new IOException(name + ": no private key of the kind EC", damaged);
        }
    }

    private static List<byte[]> blocks(String name, String label, String text) throws IOException {
        String begin = "-----BEGIN " + label + "-----";
        String end = "-----END " + label + "-----";
        List<byte[]> found = new ArrayList<>();
        for (int at = text.indexOf(begin); at >= 0; at = text.indexOf(begin, at)) {
            int stop = text.indexOf(end, at + begin.length());
            if (stop < 0) {
                throw new IOException("%s: cut off before '%s'".formatted(name, end));
            }
            try {
                String body = text.substring(at + begin.length(), stop);
                found.add(Base64.getDecoder().decode(body.replaceAll("\\s", "")));
            } catch (IllegalArgumentException damaged) {
                throw new IOException(name + ": " + damaged.getMessage(), damaged);
            }
            at = stop;
        }
        if (found.isEmpty()) {
            throw new IOException("%s: expected '%s', found none".formatted(name, begin));
        }
        return found;
    }

    static String read(Path file) throws IOException {
        if (Files.size(file) > MOST_BYTES) {
            throw new IOException(file + ": too large for keys or certificates");
        }
        return Files.readString(file);
    }

    /// Writes a file that only its owner can read, in one step that outlasts a power cut.
    static void write(Path file, String text) throws IOException {
        directory(file);
        AtomicFile.secret(file).writeDurably(text);
    }

    /// {@return the file's directory, which only its owner can enter once it is made here}
    private static Path directory(Path file) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling(".").normalize();
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(
                    directory,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
        return directory;
    }
}
