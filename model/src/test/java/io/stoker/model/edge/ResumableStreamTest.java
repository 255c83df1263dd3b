package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.model.edge.Frames.Type;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ResumableStreamTest {
    private final ResumableStream near = new ResumableStream();
    private final ResumableStream far = new ResumableStream();

    private interface Task {
        void run() throws IOException;
    }

    @AfterEach
    void close() {
        near.close();
        far.close();
    }

    private static Thread start(Task task) {
        return Thread.startVirtualThread(() -> {
            try {
                task.run();
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        });
    }

    private static Frames end(Pipe in, Pipe out) {
        return Frames.over(
                new Duplex(
                        Channels.newInputStream(in.source()),
                        Channels.newOutputStream(out.sink()),
                        () -> {
                            in.source().close();
                            out.sink().close();
                        }));
    }

    private static List<Frames> tunnel() throws IOException {
        Pipe there = Pipe.open();
        Pipe back = Pipe.open();
        return List.of(end(back, there), end(there, back));
    }

    /// Replaces the tunnel, whatever is on its way in it.
    private void connect() throws IOException {
        List<Frames> ends = tunnel();
        long arrivedNear = near.replaceTunnel(ends.getFirst());
        long arrivedFar = far.replaceTunnel(ends.getLast());
        start(() -> near.carry(ends.getFirst(), arrivedFar));
        start(() -> far.carry(ends.getLast(), arrivedNear));
    }

    @Test
    void anEchoOfManyWindowsLosesAndDoublesNothingWhileTunnelsBreak() throws IOException {
        var random = new Random(1);
        byte[] sent = new byte[6 * ResumableStream.WINDOW_BYTES];
        random.nextBytes(sent);
        Frames client = near.frames();
        Frames echo = far.frames();
        start(() -> {
            client.copy(new ByteArrayInputStream(sent), Type.DATA, () -> {});
            client.write(Type.END);
        });
        start(() -> {
            Frames.Frame frame;
            do {
                frame = echo.read();
                echo.write(frame.type(), frame.bytes(), frame.bytes().length);
            } while (frame.type() != Type.END);
        });
        connect();

        var got = new ByteArrayOutputStream();
        for (Frames.Frame frame = client.read(); frame.type() != Type.END; frame = client.read()) {
            got.write(frame.bytes());
            if (random.nextInt(8) == 0) {
                connect();
            }
        }

        assertThat(got.toByteArray()).isEqualTo(sent);
    }

    @Test
    void closingOneEndClosesTheOther() throws IOException {
        connect();

        near.close();

        assertThatThrownBy(far.frames()::read).isInstanceOf(IOException.class);
    }

    @Test
    void aLostTunnelClosesNothing() throws Exception {
        List<Frames> ends = tunnel();
        ends.getFirst().close();

        far.carry(ends.getLast(), far.replaceTunnel(ends.getLast()));

        assertThat(far.isClosed()).isFalse();
        assertThat(far.awaitTunnelAfter(ends.getLast(), Duration.ZERO)).isFalse();
        connect();
        assertThat(far.awaitTunnelAfter(ends.getLast(), Duration.ZERO)).isTrue();
    }

    @Test
    void anEndThatIgnoresTheWindowIsClosed() throws IOException {
        List<Frames> ends = tunnel();
        byte[] piece = new byte[Frames.MAX_BYTES];
        Thread.startVirtualThread(
                () -> far.carry(ends.getLast(), far.replaceTunnel(ends.getLast())));

        assertThatThrownBy(
                        () -> {
                            for (int sent = 0;
                                    sent < 4 * ResumableStream.WINDOW_BYTES;
                                    sent += piece.length) {
                                ends.getFirst().write(Type.DATA, piece, piece.length);
                            }
                        })
                .isInstanceOf(IOException.class);
        assertThat(far.isClosed()).isTrue();
    }
}
