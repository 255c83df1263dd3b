package io.stoker.gateway;

import io.stoker.protocol.net.FreePorts;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A server on loopback that writes whatever bytes a test says, and notices when its peer leaves.
final class ScriptedReplica implements AutoCloseable {
    static final String STREAM_HEAD =
            "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n";
    static final String STREAM_END = "0\r\n\r\n";

    /// A request as it arrived, with the socket to answer on.
    record Seen(String head, String body, Socket socket, CompletableFuture<Void> closed) {
        void write(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        }

        void answer(int status, String text) throws IOException {
            write(
                    "HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(status, text.length(), text));
        }

        void token(String text) throws IOException {
            write("%x\r\n%s\r\n".formatted(text.length(), text));
        }
    }

    @FunctionalInterface
    interface Script {
        void run(Seen request) throws IOException;
    }

    final BlockingQueue<Seen> seen = new LinkedBlockingQueue<>();
    volatile Script script;
    private final int port = FreePorts.next();
    private final ServerSocket server =
            new ServerSocket(port, 1_000, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    ScriptedReplica(Script script) throws IOException {
        this.script = script;
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket socket = server.accept();
                    sockets.add(socket);
                    Thread.startVirtualThread(() -> serve(socket));
                }
            } catch (IOException closed) {
                // The test is over, or has killed this replica.
            }
        });
    }

    private void serve(Socket socket) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        try (socket) {
            socket.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            while (true) {
                String head = readUntil(in, "\r\n\r\n");
                Matcher length = Pattern.compile("(?i)content-length: (\\d+)").matcher(head);
                byte[] body = in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
                Seen request =
                        new Seen(head, new String(body, StandardCharsets.UTF_8), socket, closed);
                Script now = script;
                seen.add(request);
                now.run(request);
            }
        } catch (IOException gone) {
            closed.complete(null);
        }
    }

    static String readUntil(InputStream in, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end, Math.max(0, text.length() - end.length())) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new java.io.EOFException(text.toString());
            }
            text.append((char) next);
        }
        return text.toString();
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
