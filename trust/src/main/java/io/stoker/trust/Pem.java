package io.stoker.trust;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;

/// Writes keys and certificates as PEM text (RFC 7468), and reads private keys.
final class Pem {

    private static final String KEY = "PRIVATE KEY";
    private static final String BEGIN_KEY = "-----BEGIN " + KEY + "-----";

    private Pem() {}

    static String text(List<X509Certificate> certificates) {
        StringBuilder out = new StringBuilder();
        try {
            for (X509Certificate certificate : certificates) {
                out.append(text(new PemObject("CERTIFICATE", certificate.getEncoded())));
            }
        } catch (CertificateException impossible) {
            throw new IllegalStateException("a decoded certificate can be encoded", impossible);
        }
        return out.toString();
    }

    /// {@return all private keys in a text, at least one}
    static List<PrivateKey> keys(String name, String text) throws IOException {
        List<PrivateKey> keys = new ArrayList<>();
        for (String block :
                text.substring(Math.max(0, text.indexOf(BEGIN_KEY)))
                        .split("(?=" + BEGIN_KEY + ")")) {
            keys.add(key(name, block));
        }
        return keys;
    }

    static String text(PrivateKey key) {
        return text(new PemObject(KEY, key.getEncoded()));
    }

    private static String text(PemObject block) {
        StringWriter out = new StringWriter();
        try (PemWriter writer = new PemWriter(out)) {
            writer.writeObject(block);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return out.toString();
    }

    /// {@return the first private key in a text}
    ///
    /// @param name of the text in messages
    static PrivateKey key(String name, String text) throws IOException {
        int begin = text.indexOf(BEGIN_KEY);
        try (PemReader reader =
                new PemReader(new StringReader(text.substring(Math.max(begin, 0))))) {
            PemObject block = begin < 0 ? null : reader.readPemObject();
            if (block != null) {
                return KeyFactory.getInstance("EC")
                        .generatePrivate(new PKCS8EncodedKeySpec(block.getContent()));
            }
        } catch (IOException | DecoderException | GeneralSecurityException damaged) {
            throw new IOException(
                    name + ": no private key of the kind EC: " + damaged.getMessage(), damaged);
        }
        throw new IOException("%s: expected '%s', found none".formatted(name, BEGIN_KEY));
    }
}
