package io.stoker.dist.resident;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// One standard stream of a launcher. It is connected at its first use, so that input which the
/// verb does not read stays with the caller.
final class CallerStream {
    private final CompletableFuture<Socket> connection = new CompletableFuture<>();
    private final AtomicBoolean requested = new AtomicBoolean();
    private final Consumer<CompletableFuture<Socket>> request;

    CallerStream(Consumer<CompletableFuture<Socket>> request) {
        this.request = request;
    }

    private Socket socket() throws IOException {
        if (requested.compareAndSet(false, true)) {
            request.accept(connection);
        }
        try {
            return connection.join();
        } catch (CancellationException ended) {
            throw new IOException("the command has ended", ended);
        }
    }

    InputStream input() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return socket().getInputStream().read();
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return socket().getInputStream().read(into, offset, length);
            }
        };
    }

    OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                socket().getOutputStream().write(one);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                socket().getOutputStream().write(bytes, offset, length);
            }
        };
    }

    /// Sends the end of the output. The socket stays open, because the kernel gives up the bytes of
    /// a closed one whose reader is slow.
    void finish() {
        connection.thenAccept(socket -> {
            try {
                socket.shutdownOutput();
            } catch (IOException readerGone) {
                // The launcher knows.
            }
        });
    }

    void close() {
        connection.cancel(false);
        connection.thenAccept(Streams::close);
    }
}
