package io.stoker.agent.tunnel;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.process.WorkerAccess;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.ResumableStream;
import io.stoker.model.interactive.Streams;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// Runs the commands of `exec` tunnels, and keeps them for a while when their tunnel is lost.
///
/// A client that can connect again begins with `READY`: the id of its session, or nothing for a new
/// one, and the number for [ResumableStream#carry]. It gets the same two words back. The frames of
/// [ExecSession] then pass through that stream. Any other client's command ends with its tunnel.
final class ExecSessions implements AutoCloseable {
    /// No controller counts sessions without a tunnel, and each holds memory.
    private static final int MAX_WAITING_OF_WORKER = 16;

    private final WorkerAccess workers;
    private final Map<String, Session> sessions = new ConcurrentHashMap<>();

    private record Session(String id, WorkerKey key, ResumableStream stream, Frames frames) {}

    ExecSessions(WorkerAccess workers) {
        this.workers = workers;
    }

    void serve(WorkerKey key, Frames tunnel, Runnable used) throws IOException {
        Frames.Frame first = tunnel.read();
        List<String> words = first.words();
        if (first.type() != Frames.Type.READY) {
            new ExecSession(workers, key, tunnel, used).run(words);
            return;
        }
        long arrived = Long.parseLong(words.get(1));
        Session session =
                words.getFirst().isEmpty() ? start(key, used) : sessions.get(words.getFirst());
        if (session == null || !session.key().equals(key)) {
            throw new IOException(
                    "its node no longer has the command: the agent or the worker has restarted, or the connection was lost for too long");
        }
        ResumableStream stream = session.stream();
        try {
            tunnel.write(
                    Frames.Type.READY, session.id(), Long.toString(stream.replaceTunnel(tunnel)));
            stream.carry(tunnel, arrived);
        } finally {
            if (!awaitClient(session, tunnel)) {
                session.frames().close();
            }
        }
    }

    private boolean awaitClient(Session session, Frames lost) {
        long waiting =
                sessions.values().stream()
                        .filter(one -> one.key().equals(session.key()) && !one.stream().isCarried())
                        .count();
        try {
            return session.stream()
                    .awaitTunnelAfter(
                            lost,
                            waiting > MAX_WAITING_OF_WORKER ? Duration.ZERO : Streams.TIMEOUT);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Session start(WorkerKey key, Runnable used) {
        var stream = new ResumableStream();
        Frames frames = stream.frames();
        var session = new Session(UUID.randomUUID().toString(), key, stream, frames);
        sessions.put(session.id(), session);
        frames.onClose(() -> sessions.remove(session.id()));
        Thread.ofPlatform().daemon().name("stoker-exec").start(() -> run(session, used));
        return session;
    }

    private void run(Session session, Runnable used) {
        try (Frames frames = session.frames()) {
            try {
                new ExecSession(workers, session.key(), frames, used).run(frames.read().words());
            } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException failed) {
                frames.write(Frames.Type.FAILED, String.valueOf(failed.getMessage()));
            }
            frames.drain();
        } catch (IOException closed) {
            // The client has closed the stream, or has not come back.
        }
    }

    @Override
    public void close() {
        sessions.values().forEach(session -> session.frames().close());
    }
}
