package io.stoker.server.api.tunnel;

import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.protocol.files.ArchiveReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;

/// A tunnel whose far end is a thread of this controller.
final class LocalTunnel {

    @FunctionalInterface
    interface FarEnd {
        void serve(Frames frames) throws IOException;
    }

    private LocalTunnel() {}

    /// As an agent does, the far end says `FAILED` for a failure, and waits until the client
    /// closes.
    static Duplex open(FarEnd end) {
        Pipe up;
        Pipe down;
        try {
            up = Pipe.open();
            down = Pipe.open();
        } catch (IOException noDescriptors) {
            throw new UncheckedIOException(noDescriptors);
        }
        Thread.startVirtualThread(() -> {
            try (Frames frames = Frames.over(duplex(up, down))) {
                // The client's pings would fill the pipe during a long transfer.
                Thread reader = Thread.startVirtualThread(frames::drain);
                try {
                    end.serve(frames);
                } catch (IOException failed) {
                    frames.write(Frames.Type.FAILED, ArchiveReader.describe(failed));
                }
                reader.join();
            } catch (IOException | InterruptedException closed) {
                // The client has gone.
            }
        });
        return duplex(down, up);
    }

    private static Duplex duplex(Pipe in, Pipe out) {
        return new Duplex(
                Channels.newInputStream(in.source()),
                Channels.newOutputStream(out.sink()),
                () -> {
                    in.source().close();
                    out.sink().close();
                });
    }
}
