package io.stoker.agent.mpi;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Serves each connection to a port in a thread of its own, so that a silent one delays no other.
final class Listener {
    static final int BACKLOG = 4_096;

    interface Session {
        void serve(Socket socket) throws IOException;
    }

    private Listener() {}

    static void start(ServerSocket port, Session session) {
        Thread.startVirtualThread(() -> {
            while (!port.isClosed()) {
                try {
                    Socket socket = port.accept();
                    Thread.startVirtualThread(() -> serve(socket, session));
                } catch (IOException noDescriptors) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                }
            }
        });
    }

    private static void serve(Socket socket, Session session) {
        try (socket) {
            session.serve(socket);
        } catch (IOException gone) {
            // An unknown client, or a peer whose end is reported in another way.
        }
    }
}
