package io.stoker.kubernetes.edge;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.CertUtils;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The client library takes every PKCS #8 key for RSA, and reads elliptic-curve keys only in the
/// form of RFC 5915. This converts the one into the other, in memory.
final class ClientKey {
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern PKCS8 =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END PRIVATE KEY-----");

    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int PARAMETERS = 0xa0;

    private ClientKey() {}

    /// Leaves any other key, also a damaged or missing one, to the library, which reports it.
    static void convertEllipticCurveKey(Config config) {
        if (config.getClientKeyData() == null && config.getClientKeyFile() == null) {
            return;
        }
        try (InputStream in =
                CertUtils.getInputStreamFromDataOrFile(
                        config.getClientKeyData(), config.getClientKeyFile())) {
            Matcher pem =
                    PKCS8.matcher(new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII));
            if (pem.find()) {
                var spec = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1)));
                String converted =
                        rfc5915((ECPrivateKey) KeyFactory.getInstance("EC").generatePrivate(spec));
                config.setClientKeyData(
                        Base64.getEncoder()
                                .encodeToString(converted.getBytes(StandardCharsets.US_ASCII)));
                config.setClientKeyFile(null);
                config.setClientKeyAlgo("EC");
            }
        } catch (IOException | GeneralSecurityException other) {
            // No elliptic-curve key.
        }
    }

    private static String rfc5915(ECPrivateKey key) throws GeneralSecurityException, IOException {
        AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
        curve.init(key.getParams());
        int digits = 2 * Math.ceilDiv(key.getParams().getOrder().bitLength(), Byte.SIZE);
        byte[] secret = HexFormat.of().parseHex(("%0" + digits + "x").formatted(key.getS()));
        byte[] der =
                der(
                        SEQUENCE,
                        der(INTEGER, new byte[] {1}),
                        der(OCTET_STRING, secret),
                        der(PARAMETERS, curve.getEncoded()));
        return "-----BEGIN EC PRIVATE KEY-----\n"
                + Base64.getEncoder().encodeToString(der)
                + "\n-----END EC PRIVATE KEY-----\n";
    }

    /// One byte holds the length: a key of P-521 has 80 bytes.
    private static byte[] der(int tag, byte[]... parts) {
        var out = new ByteArrayOutputStream();
        out.write(tag);
        out.write(0);
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        byte[] bytes = out.toByteArray();
        bytes[1] = (byte) (bytes.length - 2);
        return bytes;
    }
}
