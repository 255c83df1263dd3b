package io.stoker.trust;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/// Reads certificates with the JDK alone. Every HTTPS call of the CLI does this, and loading Bouncy
/// Castle would slow its start.
final class Certificates {

    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";

    private Certificates() {}

    static List<X509Certificate> read(Path file) throws IOException {
        return parse(file.toString(), KeyFiles.read(file));
    }

    /// {@return the certificates of a PEM text in order; keys and other text are skipped}
    ///
    /// @param name of the text in messages
    static List<X509Certificate> parse(String name, String text) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        for (String block : text.split("(?=" + BEGIN + ")")) {
            if (block.startsWith(BEGIN)) {
                found.add(decode(name, block.getBytes(StandardCharsets.UTF_8)));
            }
        }
        if (found.isEmpty()) {
            throw new IOException("%s: expected '%s', found none".formatted(name, BEGIN));
        }
        return found;
    }

    /// {@return one certificate, from DER or PEM}
    static X509Certificate decode(String name, byte[] bytes) throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(bytes));
        } catch (CertificateException damaged) {
            throw new IOException(name + ": no certificate: " + damaged.getMessage(), damaged);
        }
    }
}
