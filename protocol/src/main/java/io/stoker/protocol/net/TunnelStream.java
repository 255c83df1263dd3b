package io.stoker.protocol.net;

import com.google.protobuf.ByteString;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.stoker.model.edge.BulkInputStream;
import io.stoker.model.edge.Duplex;
import io.stoker.protocol.proto.TunnelBytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/// One end of a tunnel's gRPC call as blocking streams. Both directions have flow control, so a
/// slow reader costs a few messages of memory.
public final class TunnelStream implements StreamObserver<TunnelBytes> {

    /// Messages that may arrive ahead of the reader. The owner requests them at the start.
    public static final int WINDOW = 8;

    private final CallStreamObserver<TunnelBytes> call;
    private final Runnable abort;
    private final BlockingQueue<Optional<ByteString>> received = new LinkedBlockingQueue<>();
    private final Semaphore ready = new Semaphore(0);
    private final AtomicBoolean closed = new AtomicBoolean();
    private final java.util.concurrent.locks.Lock sending =
            new java.util.concurrent.locks.ReentrantLock();

    /// @param call with automatic requests disabled, and not started yet
    /// @param abort ends the call
    public TunnelStream(CallStreamObserver<TunnelBytes> call, Runnable abort) {
        this.call = call;
        this.abort = abort;
        call.setOnReadyHandler(ready::release);
    }

    public Duplex duplex() {
        return new Duplex(new In(), new Out(), this::close);
    }

    @Override
    public void onNext(TunnelBytes message) {
        received.add(Optional.of(message.getData()));
    }

    @Override
    public void onError(Throwable failure) {
        end();
    }

    @Override
    public void onCompleted() {
        close();
    }

    private boolean end() {
        boolean first = closed.compareAndSet(false, true);
        received.add(Optional.empty());
        ready.release();
        return first;
    }

    private void close() {
        if (end()) {
            sending.lock();
            try {
                abort.run();
            } finally {
                sending.unlock();
            }
        }
    }

    private final class In extends BulkInputStream {

        private InputStream message = InputStream.nullInputStream();

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            try {
                while (length > 0 && message.available() == 0) {
                    Optional<ByteString> next = received.take();
                    if (next.isEmpty()) {
                        received.add(next);
                        return -1;
                    }
                    message = next.get().newInput();
                    call.request(1);
                }
                return length == 0 ? 0 : message.read(into, offset, length);
            } catch (InterruptedException stopped) {
                throw new InterruptedIOException("interrupted");
            }
        }
    }

    private final class Out extends OutputStream {

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                ready.drainPermits();
                while (!closed.get() && !call.isReady()) {
                    ready.acquire();
                }
            } catch (InterruptedException stopped) {
                throw new InterruptedIOException("interrupted");
            }
            TunnelBytes message =
                    TunnelBytes.newBuilder()
                            .setData(ByteString.copyFrom(bytes, offset, length))
                            .build();
            sending.lock();
            try {
                if (closed.get()) {
                    throw new IOException("the tunnel is closed");
                }
                call.onNext(message);
            } catch (io.grpc.StatusRuntimeException | IllegalStateException cancelled) {
                throw new IOException("the tunnel is closed", cancelled);
            } finally {
                sending.unlock();
            }
        }
    }
}
