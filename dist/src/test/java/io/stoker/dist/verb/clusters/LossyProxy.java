package io.stoker.dist.verb.clusters;

import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Passes HTTP requests on to a controller on this machine, records them, and loses answers.
final class LossyProxy implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    /// The heads of all requests.
    final List<String> requests = new CopyOnWriteArrayList<>();

    /// How many submissions reach the controller and get no answer.
    final AtomicInteger answersToLose = new AtomicInteger();

    /// While set, requests are read and never answered.
    final AtomicBoolean silent = new AtomicBoolean();

    private final ServerSocket listener;
    private final int target;

    LossyProxy(int target) throws IOException {
        this.target = target;
        listener = new ServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    static boolean isSubmission(String head) {
        return head.startsWith("POST /api/v1/jobs") && !head.contains("dryRun");
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.ofVirtual().start(() -> pass(client));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void pass(Socket client) {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
            InputStream in = client.getInputStream();
            String head = head(in);
            requests.add(head);
            if (silent.get()) {
                in.readAllBytes();
                return;
            }
            Matcher length = LENGTH.matcher(head);
            server.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
            server.getOutputStream()
                    .write(in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0));
            if (head.toLowerCase(Locale.ROOT).contains("\r\nupgrade:")) {
                Thread.ofVirtual().start(() -> tunnel(in, server));
            }
            if (isSubmission(head) && answersToLose.getAndDecrement() > 0) {
                server.getInputStream().readAllBytes();
            } else {
                server.getInputStream().transferTo(client.getOutputStream());
            }
        } catch (IOException gone) {
            // The client sees a closed connection.
        }
    }

    private static void tunnel(InputStream from, Socket server) {
        try (server) {
            from.transferTo(server.getOutputStream());
        } catch (IOException gone) {
            // The other direction ends too.
        }
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the request ended early");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
