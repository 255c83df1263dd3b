package io.stoker.server.listener;

import io.stoker.model.edge.BulkInputStream;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A request's body as a blocking stream. The socket is read only as fast as the stream is.
final class RequestBody extends BulkInputStream {

    /// Chunks of at most 8 KiB that the event loop may hand over ahead of the reader. A small body
    /// and its end fit, which saves a round trip between the threads.
    private static final int WINDOW = 4;

    private static final Buffer END = Buffer.buffer(0);
    private static final Buffer BROKEN = Buffer.buffer(0);

    private final HttpServerRequest request;
    private final Context eventLoop;
    private final long deadlineNanos;
    private final BlockingQueue<Buffer> chunks = new LinkedBlockingQueue<>();
    private Buffer chunk = Buffer.buffer(0);
    private int position;
    private int taken;

    /// Call it on the event loop, before the request's handler returns.
    RequestBody(HttpServerRequest request, Context eventLoop, Duration timeout) {
        this.request = request;
        this.eventLoop = eventLoop;
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
        request.pause()
                .handler(chunks::add)
                .endHandler(_ -> chunks.add(END))
                .exceptionHandler(_ -> chunks.add(BROKEN))
                .fetch(WINDOW);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (position == chunk.length()) {
            if (chunk == END) {
                return -1;
            }
            if (chunk == BROKEN) {
                throw new IOException("the request's body broke off");
            }
            chunk = nextChunk();
            position = 0;
        }
        int count = Math.min(length, chunk.length() - position);
        chunk.getBytes(position, position + count, into, offset);
        position += count;
        return count;
    }

    private Buffer nextChunk() throws IOException {
        if (taken == WINDOW) {
            taken = 0;
            eventLoop.runOnContext(_ -> request.fetch(WINDOW));
        }
        try {
            long left = deadlineNanos - System.nanoTime();
            Buffer next = left > 0 ? chunks.poll(left, TimeUnit.NANOSECONDS) : null;
            if (next == null) {
                throw new SocketTimeoutException("the request's body did not arrive in time");
            }
            taken++;
            return next;
        } catch (InterruptedException interrupted) {
            throw new InterruptedIOException("reading the request's body was interrupted");
        }
    }
}
