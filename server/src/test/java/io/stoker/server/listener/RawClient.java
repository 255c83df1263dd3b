package io.stoker.server.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stoker.server.TestWaits;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;

/// A client that sends exactly the bytes that a test gives it, and reads only when told to.
final class RawClient implements AutoCloseable {

    private static final int READ_TIMEOUT_MILLIS = 60_000;

    private final Socket socket = new Socket();

    RawClient(int port) throws IOException {
        // A small window, so that the server's writes soon block.
        socket.setReceiveBufferSize(8 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    }

    /// {@return a request's head, with further header lines}
    static String head(String method, String target, String... headers) {
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: x\r\n");
        for (String header : headers) {
            head.append(header).append("\r\n");
        }
        return head + "\r\n";
    }

    RawClient send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return this;
    }

    RawClient closeOutput() throws IOException {
        socket.shutdownOutput();
        return this;
    }

    /// Sends a byte now and then, until the server has closed the connection.
    void trickleUntilClosed() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                send("x");
                TestWaits.pause(Duration.ofMillis(20));
            }
        } catch (IOException closed) {
            return;
        }
        throw new AssertionError("the connection stayed open");
    }

    /// {@return what arrives up to and including `end`}
    String readThrough(String end) throws IOException {
        StringBuilder text = new StringBuilder();
        InputStream in = socket.getInputStream();
        while (text.indexOf(end, text.length() - end.length()) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("closed after: " + text);
            }
            text.append((char) next);
        }
        return text.toString();
    }

    /// {@return what arrives until the server closes or resets the connection}
    String readUntilClosed() throws IOException {
        StringBuilder text = new StringBuilder();
        byte[] buffer = new byte[64 << 10];
        try {
            InputStream in = socket.getInputStream();
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                text.append(new String(buffer, 0, n, ISO_8859_1));
            }
            return text.toString();
        } catch (SocketException reset) {
            return text.toString();
        }
    }

    /// {@return whether the connection stays open and silent for this long}
    boolean isSilentFor(int millis) throws IOException {
        socket.setSoTimeout(millis);
        try {
            socket.getInputStream().read();
            return false;
        } catch (SocketTimeoutException silent) {
            return true;
        } finally {
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
