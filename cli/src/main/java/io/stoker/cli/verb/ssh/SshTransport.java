package io.stoker.cli.verb.ssh;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The server's side of SSH's transport layer (RFC 4253), with one algorithm of each kind:
/// `curve25519-sha256` (RFC 8731), `ssh-ed25519` (RFC 8709) and `aes128-gcm@openssh.com` (RFC
/// 5647).
///
/// It runs over the pipes between `ssh` and its `ProxyCommand`, so it protects nothing: it is here
/// because clients speak nothing else. One thread reads, and any may write.
final class SshTransport {
    private static final String VERSION = "SSH-2.0-Stoker";
    private static final String HOST_KEY = "ssh-ed25519";
    private static final String CIPHER = "aes128-gcm@openssh.com";
    private static final int KEXINIT = 20;
    private static final int NEWKEYS = 21;
    private static final int KEX_ECDH_REPLY = 31;
    private static final int MAX_PACKET_BYTES = 256 << 10;
    private static final int KEY_BYTES = 32;
    private static final int BLOCK_BYTES = 16;

    /// The cipher of one direction.
    private record Gcm(Cipher cipher, int mode, SecretKeySpec key, ByteBuffer nonce) {
        byte[] apply(int length, byte[] bytes) throws IOException {
            try {
                cipher.init(mode, key, new GCMParameterSpec(8 * BLOCK_BYTES, nonce.array()));
                nonce.putLong(4, nonce.getLong(4) + 1);
                cipher.updateAAD(SshMessage.encode(length));
                return cipher.doFinal(bytes);
            } catch (GeneralSecurityException damaged) {
                throw new IOException(damaged);
            }
        }
    }

    private final DataInputStream in;
    private final PrintStream out;
    private final String clientVersion;
    private @Nullable KeyPair hostKey;
    private byte[] sessionId = {};
    private @Nullable Gcm reading;
    private @Nullable Gcm writing;

    SshTransport(InputStream in, PrintStream out) throws IOException {
        this.in = new DataInputStream(in);
        this.out = out;
        out.print(VERSION + "\r\n");
        out.flush();
        var line = new StringBuilder();
        for (int next = this.in.readUnsignedByte();
                next != '\n' && line.length() < 255;
                next = this.in.readUnsignedByte()) {
            line.append((char) next);
        }
        this.clientVersion = line.toString().replace("\r", "");
        if (!clientVersion.startsWith("SSH-2.0-")) {
            throw new IOException(
                    "expected an SSH client on standard input; use it as a ProxyCommand");
        }
    }

    /// {@return the next message that is not about keys}
    SshMessage read() throws IOException {
        while (true) {
            byte[] payload = readPacket();
            if (payload[0] != KEXINIT) {
                return new SshMessage(payload);
            }
            try {
                exchangeKeys(payload);
            } catch (GeneralSecurityException failed) {
                throw new IOException(failed);
            }
        }
    }

    private byte[] readPacket() throws IOException {
        int length = in.readInt();
        if (length < 6 || length > MAX_PACKET_BYTES) {
            throw new IOException(
                    "expected a packet of 6 to %d bytes, found %d"
                            .formatted(MAX_PACKET_BYTES, length));
        }
        byte[] packet = new byte[length + (reading == null ? 0 : BLOCK_BYTES)];
        in.readFully(packet);
        packet = reading == null ? packet : reading.apply(length, packet);
        byte[] payload = Arrays.copyOfRange(packet, 1, Math.max(2, length - (packet[0] & 0xff)));
        // IGNORE, UNIMPLEMENTED and DEBUG may come at any time.
        return payload[0] >= 2 && payload[0] <= 4 ? readPacket() : payload;
    }

    /// @param fields as [SshMessage#encode] takes them
    synchronized void write(int type, Object... fields) {
        writePacket(SshMessage.payload(type, fields));
    }

    /// A failure shows as the end of the input, because the client has gone.
    private void writePacket(byte[] payload) {
        int covered = 1 + payload.length + (writing == null ? 4 : 0);
        int padding = 4 + Math.floorMod(-covered - 4, BLOCK_BYTES);
        int length = 1 + payload.length + padding;
        byte[] packet = ByteBuffer.allocate(length).put((byte) padding).put(payload).array();
        try {
            packet = writing == null ? packet : writing.apply(length, packet);
        } catch (IOException impossible) {
            throw new IllegalStateException("encrypting cannot fail", impossible);
        }
        out.writeBytes(ByteBuffer.allocate(4 + packet.length).putInt(length).put(packet).array());
        out.flush();
    }

    /// Holds back all other writes, also when the client renews the keys.
    private synchronized void exchangeKeys(byte[] clientInit)
            throws IOException, GeneralSecurityException {
        String mac = "hmac-sha2-256";
        byte[] serverInit =
                SshMessage.payload(
                        KEXINIT,
                        0,
                        0,
                        0,
                        0,
                        "curve25519-sha256",
                        HOST_KEY,
                        CIPHER,
                        CIPHER,
                        mac,
                        mac,
                        "none",
                        "none",
                        "",
                        "",
                        false,
                        0);
        writePacket(serverInit);
        byte[] theirs = new SshMessage(readPacket()).bytes();
        KeyPair own = KeyPairGenerator.getInstance("X25519").generateKeyPair();
        byte[] secret = sharedSecret(own, theirs);

        KeyPair host =
                hostKey == null
                        ? KeyPairGenerator.getInstance("Ed25519").generateKeyPair()
                        : hostKey;
        hostKey = host;
        byte[] hostBlob = SshMessage.encode(HOST_KEY, raw(host));
        byte[] hash =
                sha256(
                        SshMessage.encode(
                                clientVersion,
                                VERSION,
                                clientInit,
                                serverInit,
                                hostBlob,
                                theirs,
                                raw(own),
                                secret));
        sessionId = sessionId.length == 0 ? hash : sessionId;
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(host.getPrivate());
        signature.update(hash);
        write(KEX_ECDH_REPLY, hostBlob, raw(own), SshMessage.encode(HOST_KEY, signature.sign()));
        write(NEWKEYS);
        writing = gcm(Cipher.ENCRYPT_MODE, secret, hash, 'B', 'D');
        if (readPacket()[0] != NEWKEYS) {
            throw new IOException("expected the end of the key exchange");
        }
        reading = gcm(Cipher.DECRYPT_MODE, secret, hash, 'A', 'C');
    }

    private static byte[] sharedSecret(KeyPair own, byte[] theirs) throws GeneralSecurityException {
        byte[] encoded = own.getPublic().getEncoded();
        System.arraycopy(theirs, 0, encoded, encoded.length - KEY_BYTES, KEY_BYTES);
        KeyAgreement agreement = KeyAgreement.getInstance("X25519");
        agreement.init(own.getPrivate());
        agreement.doPhase(
                KeyFactory.getInstance("X25519").generatePublic(new X509EncodedKeySpec(encoded)),
                true);
        return new BigInteger(1, agreement.generateSecret()).toByteArray();
    }

    private Gcm gcm(int mode, byte[] secret, byte[] hash, char nonce, char key)
            throws GeneralSecurityException {
        byte[] prefix = SshMessage.encode(secret);
        return new Gcm(
                Cipher.getInstance("AES/GCM/NoPadding"),
                mode,
                new SecretKeySpec(
                        sha256(prefix, hash, new byte[] {(byte) key}, sessionId),
                        0,
                        BLOCK_BYTES,
                        "AES"),
                ByteBuffer.wrap(
                        Arrays.copyOf(
                                sha256(prefix, hash, new byte[] {(byte) nonce}, sessionId), 12)));
    }

    /// The X.509 encoding of both kinds of key ends with the bytes that SSH sends.
    private static byte[] raw(KeyPair pair) {
        byte[] encoded = pair.getPublic().getEncoded();
        return Arrays.copyOfRange(encoded, encoded.length - KEY_BYTES, encoded.length);
    }

    private static byte[] sha256(byte[]... parts) throws GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        Arrays.stream(parts).forEach(digest::update);
        return digest.digest();
    }
}
