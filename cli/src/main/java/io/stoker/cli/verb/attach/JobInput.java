package io.stoker.cli.verb.attach;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Session;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// Passes standard input on to a job's first worker, in the background.
public final class JobInput {

    private final StokerClient client;
    private final String id;
    private final Session session;
    private boolean sent;

    private JobInput(StokerClient client, String id, Session session) {
        this.client = client;
        this.id = id;
        this.session = session;
    }

    /// {@return whether there may be input to pass on}
    public static boolean exists(Session session) {
        return LocalTerminal.hasInput(session);
    }

    /// @param client for this alone, because a client belongs to one thread
    public static void start(StokerClient client, String id, Session session) {
        Thread.ofPlatform().daemon().start(new JobInput(client, id, session)::run);
    }

    /// {@return the job once it runs or has ended}
    public static Job awaitStart(StokerClient client, String id, Consumer<Job> waiting) {
        for (long pauseMillis = 10; ; pauseMillis = Math.min(500, pauseMillis * 3 / 2)) {
            Job job = client.jobs().get(id).value();
            if (!List.of("PENDING", "SCHEDULED").contains(job.status().state())) {
                return job;
            }
            waiting.accept(job);
            java.util.concurrent.locks.LockSupport.parkNanos(pauseMillis * 1_000_000);
        }
    }

    private void run() {
        try {
            if (running() && !deliver() && sent && running()) {
                // The program would take a part of its input for the whole.
                session.say(
                        "error: the connection for standard input was lost, so job %s is cancelled"
                                .formatted(id));
                client.jobs().cancel(id, "its standard input was cut off");
            }
        } catch (ClientException gone) {
            // The job has ended or has no process, or the main thread reports the controller's
            // absence.
        }
    }

    private boolean running() {
        return awaitStart(client, id, _ -> {}).status().state().equals("RUNNING");
    }

    private boolean deliver() {
        try (Frames frames = client.jobs().tunnel(id, "stdin", Query.NONE)) {
            frames.copy(LocalTerminal.stream(session), Frames.Type.DATA, () -> sent = true);
            frames.write(Frames.Type.END);
            return frames.read().type() == Frames.Type.EXIT;
        } catch (IOException lost) {
            return false;
        }
    }
}
