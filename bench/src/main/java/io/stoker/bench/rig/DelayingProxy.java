package io.stoker.bench.rig;

import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;

/// Passes TCP connections on, each byte in both directions late by the same time: a long cable, for
/// kernels without netem. Closing it breaks them all.
final class DelayingProxy implements AutoCloseable {

    private static final int PIECE_BYTES = 16 << 10;
    private static final int MOST_PIECES = 1_024;

    private final ServerSocket port;
    private final InetSocketAddress target;
    private final Duration delay;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /// Bytes on their way; none for the end.
    private record Piece(byte[] bytes, long dueNanos) {}

    /// Listens on a free port of `own`.
    DelayingProxy(InetAddress own, InetSocketAddress target, Duration delay) throws IOException {
        this.port = new ServerSocket(FreePorts.next(), 0, own);
        this.target = target;
        this.delay = delay;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return port.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = port.accept();
                sockets.add(caller);
                Thread.startVirtualThread(() -> connect(caller));
            }
        } catch (IOException closed) {
            sockets.forEach(this::drop);
        }
    }

    private void connect(Socket caller) {
        try (Socket called = new Socket(target.getAddress(), target.getPort())) {
            caller.setTcpNoDelay(true);
            called.setTcpNoDelay(true);
            Thread.startVirtualThread(() -> pass(called, caller));
            pass(caller, called);
        } catch (IOException refused) {
            drop(caller);
        }
    }

    /// Reading goes on while bytes wait, so that their delays do not add up.
    private void pass(Socket from, Socket to) {
        BlockingQueue<Piece> line = new LinkedBlockingQueue<>(MOST_PIECES);
        Thread reader = Thread.startVirtualThread(() -> read(from, line));
        try {
            for (Piece piece = line.take(); piece.bytes().length > 0; piece = line.take()) {
                Thread.sleep(Duration.ofNanos(piece.dueNanos() - System.nanoTime()));
                to.getOutputStream().write(piece.bytes());
            }
        } catch (IOException | InterruptedException broken) {
            reader.interrupt();
        }
        drop(from);
        drop(to);
    }

    private void read(Socket from, BlockingQueue<Piece> line) {
        try {
            byte[] bytes;
            do {
                bytes = next(from);
                line.put(new Piece(bytes, System.nanoTime() + delay.toNanos()));
            } while (bytes.length > 0);
        } catch (InterruptedException nobodyTakesThem) {
            Thread.currentThread().interrupt();
        }
    }

    private static byte[] next(Socket from) {
        byte[] buffer = new byte[PIECE_BYTES];
        try {
            return Arrays.copyOf(buffer, Math.max(0, from.getInputStream().read(buffer)));
        } catch (IOException ended) {
            return new byte[0];
        }
    }

    private void drop(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException gone) {
            // as it should be
        }
    }

    @Override
    public void close() throws IOException {
        port.close();
    }
}
