package io.stoker.agent.probe;

import io.stoker.model.ReplicaTemplate.Probe;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One try of a probe. It reads the status line alone and follows no redirect, so that a replica
/// can make it neither wait, grow nor go elsewhere.
final class PortCheck {
    private static final int MAX_LINE_BYTES = 200;
    private static final Pattern STATUS =
            Pattern.compile("HTTP/1\\.[01] (\\d{3})\\b.*", Pattern.DOTALL);

    record Failure(String message, boolean timedOut) {}

    private PortCheck() {}

    /// {@return why the probe fails; empty when it passes}
    static Optional<Failure> failure(String host, int port, Probe probe, String engineKey) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(probe.timeoutMillis());
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), (int) probe.timeoutMillis());
            if (probe.path().isEmpty()) {
                return Optional.empty();
            }
            String authority = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
            socket.getOutputStream()
                    .write(
                            "GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: stoker-probe\r\n%sConnection: close\r\n\r\n"
                                    .formatted(
                                            probe.path(),
                                            authority,
                                            engineKey.isEmpty()
                                                    ? ""
                                                    : "Authorization: Bearer " + engineKey + "\r\n")
                                    .getBytes(StandardCharsets.US_ASCII));
            Matcher status = STATUS.matcher(firstLine(socket, deadline));
            if (!status.matches()) {
                return failed("GET %s got an answer that is not HTTP".formatted(probe.path()));
            }
            discardRest(socket);
            int code = Integer.parseInt(status.group(1));
            return code >= 200 && code < 400
                    ? Optional.empty()
                    : failed("GET %s answered %d".formatted(probe.path(), code));
        } catch (ConnectException refused) {
            return failed(
                    "nothing listens on %s:%d; the program must use $PORT, on $STOKER_HOST or on all addresses"
                            .formatted(host, port));
        } catch (SocketTimeoutException late) {
            return Optional.of(
                    new Failure(
                            "%s %d ms".formatted(Probe.TIMED_OUT, probe.timeoutMillis()), true));
        } catch (IOException failed) {
            return failed("the connection failed: " + failed.getMessage());
        } catch (RuntimeException unexpected) {
            // It would end the probe's thread, and its last result would stay for ever.
            return failed("the probe failed: " + unexpected);
        }
    }

    private static Optional<Failure> failed(String message) {
        return Optional.of(new Failure(message, false));
    }

    private static String firstLine(Socket socket, long deadline) throws IOException {
        StringBuilder line = new StringBuilder();
        while (line.length() < MAX_LINE_BYTES) {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            // After a pause of the agent, the answer may be there already.
            if (leftMillis <= 0 && socket.getInputStream().available() == 0) {
                throw new SocketTimeoutException();
            }
            socket.setSoTimeout((int) Math.max(1, leftMillis));
            int next = socket.getInputStream().read();
            if (next < 0 || next == '\n') {
                break;
            }
            line.append((char) next);
        }
        return line.toString();
    }

    /// Closing with unread bytes resets the connection, which many servers log as an error.
    private static void discardRest(Socket socket) {
        byte[] buffer = new byte[16_384];
        try {
            socket.setSoTimeout(100);
            int reads = 0;
            while (reads < 8 && socket.getInputStream().read(buffer) >= 0) {
                reads++;
            }
        } catch (IOException late) {
            return; // The status line has decided the probe.
        }
    }
}
