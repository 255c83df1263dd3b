package io.stoker.server.http.pipeline;

import io.stoker.model.edge.Duplex;
import io.stoker.server.http.Reply;
import io.stoker.server.http.ReplyLiveBuilder;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.BooleanSupplier;

/// Fails the reads and writes of a stream, download or tunnel once its caller's sign-in has ended.
record RevocationCheck(BooleanSupplier signedIn) {

    Reply guard(Reply reply) {
        return switch (reply) {
            case Reply.Full full -> full;
            case Reply.Live live ->
                    ReplyLiveBuilder.builder(live)
                            .writer(out -> live.writer().write(guard(out)))
                            .build();
            case Reply.Tunnel(Duplex other) -> new Reply.Tunnel(guard(other));
            case Reply.Served served ->
                    new Reply.Served(client -> served.serve().accept(guard(client)));
        };
    }

    private Duplex guard(Duplex wire) {
        return new Duplex(guard(wire.in()), guard(wire.out()), wire.connection());
    }

    /// Checks after each read, which may have blocked since before the revocation.
    private InputStream guard(InputStream source) {
        return new FilterInputStream(source) {
            @Override
            public int read() throws IOException {
                int one = in.read();
                check();
                return one;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = in.read(bytes, offset, length);
                check();
                return count;
            }
        };
    }

    private OutputStream guard(OutputStream target) {
        return new FilterOutputStream(target) {
            @Override
            public void write(int one) throws IOException {
                check();
                out.write(one);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                check();
                out.write(bytes, offset, length);
            }

            /// Closing ends a download as complete.
            @Override
            public void close() throws IOException {
                check();
                out.close();
            }
        };
    }

    private void check() throws IOException {
        if (!signedIn.getAsBoolean()) {
            throw new IOException("the caller's sign-in has ended");
        }
    }
}
