package io.stoker.trust;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// Writes keys and certificates as PEM text (RFC 7468), and reads private keys. It uses the JDK
/// alone: checking the signature of Bouncy Castle's jar would delay a restarted agent, whose lease
/// is running out.
final class Pem {

    private static final String KEY = "PRIVATE KEY";
    private static final String BEGIN_KEY = "-----BEGIN " + KEY + "-----";
    private static final String END_KEY = "-----END " + KEY + "-----";

    private Pem() {}

    static String text(List<X509Certificate> certificates) {
        StringBuilder out = new StringBuilder();
        try {
            for (X509Certificate certificate : certificates) {
                out.append(text("CERTIFICATE", certificate.getEncoded()));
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
        return text(KEY, key.getEncoded());
    }

    private static String text(String label, byte[] content) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }

    /// {@return the first private key in a text}
    ///
    /// @param name of the text in messages
    static PrivateKey key(String name, String text) throws IOException {
        int begin = text.indexOf(BEGIN_KEY);
        int end = text.indexOf(END_KEY, begin + BEGIN_KEY.length());
        if (begin < 0 || end < 0) {
            throw new IOException(
                    "%s: expected '%s', found none"
                            .formatted(name, begin < 0 ? BEGIN_KEY : END_KEY));
        }
        // A line with a colon is a header (RFC 1421).
        String content =
                text.substring(begin + BEGIN_KEY.length(), end).replaceAll("(?m)^.*:.*|\\s", "");
        try {
            return KeyFactory.getInstance("EC")
                    .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(content)));
        } catch (IllegalArgumentException | GeneralSecurityException damaged) {
            throw new IOException(
                    name + ": no private key of the kind EC: " + damaged.getMessage(), damaged);
        }
    }
}
