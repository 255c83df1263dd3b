package io.stoker.trust;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.X509EncodedKeySpec;

/// Asks for a certificate: the public key, and a signature that shows who has the private one.
public final class KeyRequest {

    private static final int CURVE_BITS = 256;

    private KeyRequest() {}

    /// {@return the signature that goes with the public key}
    ///
    /// @param name that the certificate shall have
    public static byte[] sign(KeyPair pair, String name) {
        try {
            return Signatures.sign(pair.getPrivate(), content(pair.getPublic().getEncoded(), name));
        } catch (GeneralSecurityException wrongKind) {
            throw new IllegalArgumentException("key: expected one on P-256", wrongKind);
        }
    }

    /// {@return the public key}
    ///
    /// @throws IllegalArgumentException when it is of another kind, or the signature is wrong
    public static PublicKey verified(byte[] key, String name, byte[] signature) {
        try {
            PublicKey read =
                    KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(key));
            if (read instanceof ECPublicKey point
                    && point.getParams().getOrder().bitLength() == CURVE_BITS
                    && Signatures.verify(read, content(key, name), signature)) {
                return read;
            }
        } catch (GeneralSecurityException damaged) {
            // told below
        }
        throw new IllegalArgumentException(
                "key: expected a public key on P-256 and a signature with its private half");
    }

    /// {@return whether the owner of `signer` asked for a certificate for `key`}
    static boolean endorsed(PublicKey signer, PublicKey key, String name, byte[] signature) {
        return Signatures.verify(signer, content(key.getEncoded(), name), signature);
    }

    private static byte[] content(byte[] key, String name) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.writeBytes(key);
        content.writeBytes(name.getBytes(StandardCharsets.UTF_8));
        return content.toByteArray();
    }
}
