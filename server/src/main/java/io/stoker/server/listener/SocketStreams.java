package io.stoker.server.listener;

import io.netty.buffer.ByteBuf;
import io.stoker.model.edge.BulkInputStream;
import io.stoker.model.edge.Duplex;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;

/// An upgraded connection as blocking streams. The socket is read only as fast as the stream is.
final class SocketStreams {

    private static final int WINDOW = 16;

    private final NetSocketInternal socket;
    private final Context eventLoop;
    private final BlockingQueue<Optional<Buffer>> received = new LinkedBlockingQueue<>();

    private SocketStreams(NetSocket socket, Context eventLoop) {
        this.socket = (NetSocketInternal) socket;
        this.eventLoop = eventLoop;
    }

    /// Call it on the event loop.
    static Duplex of(NetSocket socket, Context eventLoop, Connection connection) {
        SocketStreams streams = new SocketStreams(socket, eventLoop);
        Runnable end = () -> streams.received.add(Optional.empty());
        // Vert.x reports an end at once, and hands over the chunks that it holds in a later task.
        Runnable endAfterLastBytes =
                () -> {
                    socket.resume();
                    eventLoop.runOnContext(_ -> end.run());
                };
        socket.pause()
                .handler(data -> streams.received.add(Optional.of(data)))
                .exceptionHandler(_ -> end.run())
                .closeHandler(_ -> endAfterLastBytes.run())
                .fetch(WINDOW);
        connection.onInputEnd(endAfterLastBytes);
        return new Duplex(
                streams.new In(),
                streams.new Out(),
                () -> {
                    end.run();
                    connection.abort();
                });
    }

    private final class In extends BulkInputStream {

        private Buffer chunk = Buffer.buffer(0);
        private int position;
        private int taken;

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            try {
                while (position == chunk.length()) {
                    Optional<Buffer> next = received.take();
                    if (next.isEmpty()) {
                        received.add(next);
                        return -1;
                    }
                    chunk = next.get();
                    position = 0;
                    if (++taken % (WINDOW / 2) == 0) {
                        eventLoop.runOnContext(_ -> socket.fetch(WINDOW / 2));
                    }
                }
            } catch (InterruptedException
                    | java.util.concurrent.RejectedExecutionException stopped) {
                throw new InterruptedIOException("the server is shutting down");
            }
            int count = Math.min(length, chunk.length() - position);
            chunk.getBytes(position, position + count, into, offset);
            position += count;
            return count;
        }
    }

    private final class Out extends OutputStream {

        private CompletableFuture<Void> previous = CompletableFuture.completedFuture(null);

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one});
        }

        /// Waits for the write before, so that the next bytes are fetched while these are sent.
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                previous.get();
                // Netty would copy a Buffer into such a pooled one.
                ByteBuf copy = socket.channelHandlerContext().alloc().directBuffer(length);
                previous =
                        socket.writeMessage(copy.writeBytes(bytes, offset, length))
                                .toCompletionStage()
                                .toCompletableFuture();
            } catch (ExecutionException
                    | InterruptedException
                    | java.util.concurrent.RejectedExecutionException closed) {
                throw new IOException("the connection is closed", closed);
            }
        }
    }
}
