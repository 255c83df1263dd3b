package io.stoker.dist.resident;

import java.io.IOException;
import java.net.Socket;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// The connections for standard streams that calls have requested from their launchers.
final class Streams {
    private final Map<String, CompletableFuture<Socket>> awaited = new ConcurrentHashMap<>();

    /// {@return the key with which the launcher connects} It is valid until `connection` is done.
    String expect(CompletableFuture<Socket> connection) {
        String key = UUID.randomUUID().toString();
        awaited.put(key, connection);
        connection.whenComplete((_, _) -> awaited.remove(key));
        return key;
    }

    /// {@return whether a call has taken the socket}
    boolean connect(String key, Socket socket) {
        return awaited.get(key) instanceof CompletableFuture<Socket> connection
                && connection.complete(socket);
    }

    static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException closed) {
            // Nothing is left to release.
        }
    }
}
