package io.stoker.cli.verb.attach;

import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.ResumableStream;
import io.stoker.model.interactive.Streams;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The connection to one command in a worker. When its tunnel is lost, the node keeps the command,
/// and this opens another tunnel.
final class ExecConnection implements AutoCloseable {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);
    private static final long CLOSE_SECONDS = 2;

    private final StokerClient client;
    private final String job;
    private final Query rank;
    private final Consumer<String> log;
    private final ResumableStream stream = new ResumableStream();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile Frames frames = stream.frames();
    private String id = "";
    private volatile boolean lost;
    private volatile boolean interrupted;
    private volatile String failure = "";

    /// @param arrived for [ResumableStream#carry]
    private record Tunnel(Frames frames, long arrived) {}

    /// @param log gets one message when an outage begins, and one when it ends
    ExecConnection(StokerClient client, String job, Query rank, Consumer<String> log) {
        // A client belongs to one thread.
        this.client = new StokerClient(client.connection().copy());
        this.job = job;
        this.rank = rank;
        this.log = log;
    }

    /// {@return the frames of the command}
    Frames open() throws IOException {
        boolean resumable = false;
        try {
            if (connect() instanceof Tunnel first) {
                resumable = true;
                Thread.ofPlatform().daemon().start(() -> carry(first));
            } else {
                // An agent before 0.6.0 refuses the greeting. Its commands end with their tunnel.
                failure = "";
                frames = client.jobs().tunnel(job, "exec", rank);
            }
            return frames;
        } finally {
            if (!resumable) {
                ended.complete(null);
            }
        }
    }

    /// {@return null if the node refuses}
    private @Nullable Tunnel connect() throws IOException {
        Frames tunnel = client.jobs().tunnel(job, "exec", rank);
        tunnel.write(Frames.Type.READY, id, Long.toString(stream.replaceTunnel(tunnel)));
        Frames.Frame answer = tunnel.read();
        if (answer.type() != Frames.Type.READY) {
            failure = answer.text();
            tunnel.close();
            return null;
        }
        id = answer.words().getFirst();
        return new Tunnel(tunnel, Long.parseLong(answer.words().get(1)));
    }

    private void carry(Tunnel first) {
        try (stream) {
            for (Tunnel tunnel = first; tunnel != null; tunnel = reconnect()) {
                stream.carry(tunnel.frames(), tunnel.arrived());
            }
        } finally {
            ended.complete(null);
        }
    }

    /// {@return null if the stream is over}
    private @Nullable Tunnel reconnect() {
        if (stream.isClosed()) {
            return null;
        }
        lost = true;
        log.accept(
                "warning: the connection to job %s was lost; retrying for up to %d s, or until Ctrl-C"
                        .formatted(job, Streams.TIMEOUT.toSeconds()));
        long untilNanos = System.nanoTime() + Streams.TIMEOUT.toNanos();
        long pauseNanos = FIRST_PAUSE.toNanos();
        while (!stream.isClosed() && untilNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(pauseNanos);
            pauseNanos = Math.min(MAX_PAUSE.toNanos(), pauseNanos * 5 / 4);
            try {
                Tunnel tunnel = connect();
                if (tunnel != null) {
                    lost = false;
                    failure = "";
                    log.accept("reconnected to job " + job);
                }
                return tunnel;
            } catch (IOException lostAgain) {
                // The next try may reach the new leader.
            } catch (ClientException refused) {
                failure = String.valueOf(refused.getMessage());
                if (!refused.kind().unanswered() && refused.kind() != ClientException.Kind.FAILED) {
                    return null;
                }
            }
        }
        return null;
    }

    /// {@return whether it is trying to connect again}
    boolean isLost() {
        return lost;
    }

    /// {@return why it could not connect again; empty if nobody said}
    String failure() {
        return failure;
    }

    /// Closes it for a signal or Ctrl-C.
    void interrupt() {
        interrupted = true;
        close();
    }

    boolean isInterrupted() {
        return interrupted;
    }

    /// Ends the command. It waits a moment for the node to hear that, because a tunnel that only
    /// closes leaves the command waiting.
    @Override
    public void close() {
        frames.close();
        if (!lost) {
            ended.copy().completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS).join();
        }
    }
}
