package io.stoker.agent.mpi;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// How the servers of a step reach its [Coordinator], and prove to each other that they belong to
/// it.
record Contact(String address, int port, String secret) {
    static final int KEY_BYTES = 32;

    static Contact create(String address, int port) {
        return new Contact(address, port, HexFormat.of().formatHex(randomBytes()));
    }

    static Contact parse(String text) {
        String[] words = text.split(" ");
        return new Contact(words[0], Integer.parseInt(words[1]), words[2]);
    }

    static byte[] randomBytes() {
        byte[] bytes = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    String text() {
        return address + " " + port + " " + secret;
    }

    byte[] sign(String purpose, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(HexFormat.of().parseHex(secret), mac.getAlgorithm()));
            Stream.of(parts).forEach(mac::update);
            return mac.doFinal(purpose.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java runtime has HmacSHA256", missing);
        }
    }

    /// {@return a word that only this step knows, and that does not reveal its secret}
    String key(String purpose) {
        return HexFormat.of().formatHex(sign(purpose), 0, 16);
    }

    @Override
    public String toString() {
        return address + " port " + port;
    }
}
