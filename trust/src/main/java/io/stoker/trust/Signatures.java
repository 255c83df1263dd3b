package io.stoker.trust;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;

/// The one signature algorithm of certificates, key requests and revocation lists.
final class Signatures {

    static final String ALGORITHM = "SHA256withECDSA";

    private Signatures() {}

    static byte[] sign(PrivateKey signer, byte[] content) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initSign(signer);
        signature.update(content);
        return signature.sign();
    }

    static boolean verify(PublicKey signer, byte[] content, byte[] signature) {
        try {
            Signature check = Signature.getInstance(ALGORITHM);
            check.initVerify(signer);
            check.update(content);
            return check.verify(signature);
        } catch (GeneralSecurityException notASignature) {
            return false;
        }
    }

    static boolean isPair(PrivateKey key, PublicKey other) {
        byte[] probe = {1};
        try {
            return verify(other, probe, sign(key, probe));
        } catch (GeneralSecurityException unusable) {
            return false;
        }
    }
}
