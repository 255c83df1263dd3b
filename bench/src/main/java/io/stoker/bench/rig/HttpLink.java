package io.stoker.bench.rig;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Locale;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// One kept-alive HTTP/1.1 connection on loopback, as cheap as it gets, so that the measuring side
/// costs little beside what it measures. One thread at a time.
public final class HttpLink implements Closeable {

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    /// Sent with every request.
    private final String always;

    public HttpLink(int port) throws IOException {
        this(port, 60_000);
    }

    /// @param answerMillis longest silence that is waited through
    public HttpLink(int port, int answerMillis) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port), answerMillis, "");
    }

    /// @param token sent with every request; empty for none
    public HttpLink(int port, String token) throws IOException {
        this(
                new Socket(InetAddress.getLoopbackAddress(), port),
                60_000,
                token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n");
    }

    private HttpLink(Socket socket, int answerMillis, String always) throws IOException {
        this.socket = socket;
        this.always = always;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(answerMillis);
        this.in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
        this.out = socket.getOutputStream();
    }

    /// {@return a connection over TLS to another machine}
    ///
    /// @param answerMillis longest silence that is waited through, also for the connection
    /// @param authority certificate by which the server is known
    /// @param token that opens it
    static HttpLink secure(String host, int port, int answerMillis, Path authority, String token)
            throws IOException {
        Socket plain = new Socket();
        try (InputStream certificate = Files.newInputStream(authority)) {
            plain.connect(new InetSocketAddress(host, port), answerMillis);
            plain.setSoTimeout(answerMillis);
            KeyStore known = KeyStore.getInstance("PKCS12");
            known.load(null, null);
            known.setCertificateEntry(
                    "cluster",
                    CertificateFactory.getInstance("X.509").generateCertificate(certificate));
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(known);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            Socket secure = context.getSocketFactory().createSocket(plain, host, port, true);
            return new HttpLink(secure, answerMillis, "Authorization: Bearer " + token + "\r\n");
        } catch (IOException | GeneralSecurityException refused) {
            plain.close();
            throw new IOException(refused);
        }
    }

    /// An answer.
    public record Reply(int status, String body) {}

    public Reply get(String path) throws IOException {
        return send("GET", path, "");
    }

    public Reply post(String path, String json) throws IOException {
        return send("POST", path, json);
    }

    public Reply put(String path, String json) throws IOException {
        return send("PUT", path, json);
    }

    /// @param header one more, as it is sent
    public Reply post(String path, String json, String header) throws IOException {
        return send("POST", path, json, header + "\r\n");
    }

    private Reply send(String method, String path, String body) throws IOException {
        return send(method, path, body, "");
    }

    private Reply send(String method, String path, String body, String more) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        String head =
                "%s %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n%s\r\n"
                        .formatted(method, path, bytes.length, always + more);
        byte[] headBytes = head.getBytes(StandardCharsets.US_ASCII);
        byte[] message = new byte[headBytes.length + bytes.length];
        System.arraycopy(headBytes, 0, message, 0, headBytes.length);
        System.arraycopy(bytes, 0, message, headBytes.length, bytes.length);
        out.write(message);
        return receive();
    }

    private Reply receive() throws IOException {
        int status = Integer.parseInt(line().split(" ")[1]);
        int length = 0;
        boolean chunked = false;
        for (String header = line(); !header.isEmpty(); header = line()) {
            String lower = header.toLowerCase(Locale.ROOT);
            if (lower.startsWith("content-length:")) {
                length = Integer.parseInt(lower.substring(15).strip());
            }
            chunked |= lower.startsWith("transfer-encoding:") && lower.contains("chunked");
        }
        return new Reply(
                status,
                new String(chunked ? chunks() : in.readNBytes(length), StandardCharsets.UTF_8));
    }

    private byte[] chunks() throws IOException {
        var all = new java.io.ByteArrayOutputStream();
        while (true) {
            int size = Integer.parseInt(line().split(";")[0].strip(), 16);
            all.write(in.readNBytes(size));
            line();
            if (size == 0) {
                return all.toByteArray();
            }
        }
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        while (true) {
            int c = in.read();
            if (c < 0) {
                throw new EOFException("the controller closed the connection");
            }
            if (c == '\n') {
                return line.toString();
            }
            if (c != '\r') {
                line.append((char) c);
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
