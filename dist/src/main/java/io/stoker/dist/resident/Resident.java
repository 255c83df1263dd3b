package io.stoker.dist.resident;

import io.stoker.cli.config.SecretFile;
import io.stoker.cli.core.CommandTree;
import io.stoker.cli.core.Verb;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/// Accepts the launchers' connections until it is idle, its file is deleted, or the machine's time
/// zone changes. Calls that have begun always run to their end.
final class Resident implements Closeable {
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    /// A process touches its file each second, so an older one was left by a kill.
    private static final Duration STALE = Duration.ofHours(1);

    private static final String SUFFIX = ".address";
    private static final int TICK_MILLIS = 1_000;
    private static final int KEY_TIMEOUT_MILLIS = 10_000;
    private static final int BACKLOG = 1_024;

    private final ServerSocket listener =
            new ServerSocket(0, BACKLOG, InetAddress.ofLiteral("127.0.0.1"));
    private final String key = UUID.randomUUID().toString();
    private final String proof = UUID.randomUUID().toString();
    private final Streams streams = new Streams();
    private final String zone = zone();
    private final Supplier<List<Verb>> verbs;
    private final Path file;

    private int calls;
    private long idleSinceNanos = System.nanoTime();
    private boolean retired;

    /// @param folder where launchers look
    /// @param identity launchers with the same text use this process
    Resident(Path folder, String identity, Supplier<List<Verb>> verbs) throws IOException {
        this.verbs = verbs;
        file = folder.resolve(UUID.randomUUID() + SUFFIX);
        deleteStaleFiles(folder);
        SecretFile.write(
                file,
                ProcessHandle.current().pid()
                        + " "
                        + listener.getLocalPort()
                        + " "
                        + key
                        + " "
                        + proof
                        + "\n"
                        + identity);
    }

    private static void deleteStaleFiles(Path folder) throws IOException {
        long before = Instant.now().minus(STALE).toEpochMilli();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path one : files) {
                if (one.toString().endsWith(SUFFIX) && one.toFile().lastModified() < before) {
                    Files.deleteIfExists(one);
                }
            }
        }
    }

    /// Java reads the zone once.
    private static String zone() {
        try {
            Path rules = Path.of("/etc/localtime").toRealPath();
            return rules + " " + Files.getLastModifiedTime(rules).toMillis();
        } catch (IOException none) {
            return "";
        }
    }

    void serve(Duration idleTimeout) throws IOException {
        listener.setSoTimeout(TICK_MILLIS);
        while (!isOver(idleTimeout)) {
            try {
                Socket socket = listener.accept();
                Thread.startVirtualThread(() -> admit(socket));
            } catch (SocketTimeoutException tick) {
                // The loop's condition is due.
            }
        }
    }

    private synchronized boolean isOver(Duration idleTimeout) throws IOException {
        try {
            Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
        } catch (NoSuchFileException deleted) {
            retired = true;
        }
        if (calls == 0 && System.nanoTime() - idleSinceNanos >= idleTimeout.toNanos()) {
            retired = true;
        }
        if (retired) {
            Files.deleteIfExists(file);
        }
        return retired && calls == 0;
    }

    private void admit(Socket socket) {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(KEY_TIMEOUT_MILLIS);
            byte[] line = socket.getInputStream().readNBytes(key.length() + 1);
            socket.setSoTimeout(0);
            if (streams.connect(new String(line, StandardCharsets.US_ASCII).strip(), socket)) {
                return;
            }
            if (MessageDigest.isEqual(line, (key + "\n").getBytes(StandardCharsets.US_ASCII))
                    && begin()) {
                try {
                    new Call(socket, streams).serve(proof, new CommandTree(verbs.get()));
                } finally {
                    end();
                }
            }
        } catch (IOException gone) {
            // The caller has left.
        }
        Streams.close(socket);
    }

    private synchronized boolean begin() {
        retired |= !zone.equals(zone());
        if (!retired) {
            calls++;
        }
        return !retired;
    }

    private synchronized void end() {
        calls--;
        idleSinceNanos = System.nanoTime();
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(file);
        listener.close();
    }
}
