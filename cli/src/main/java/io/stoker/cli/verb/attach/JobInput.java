package io.stoker.cli.verb.attach;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Reconnect;
import io.stoker.client.Jobs;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Passes standard input on to a job's first worker, in the background.
public final class JobInput {

    private final StokerClient client;
    private final String id;
    private final Session session;
    private final boolean terminal;
    private final boolean detaches;
    private volatile boolean sent;
    private volatile boolean delivered;
    private volatile boolean lost;
    private volatile int attempt;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private JobInput(StokerClient client, String id, boolean detaches, Session session) {
        this.client = client;
        this.id = id;
        this.detaches = detaches;
        this.session = session;
        this.terminal = LocalTerminal.isInput(session);
    }

    /// {@return whether there may be input to pass on}
    public static boolean exists(Session session) {
        return LocalTerminal.hasInput(session);
    }

    /// @param client for this alone, because a client belongs to one thread
    /// @param detaches whether Ctrl-C leaves the job running
    public static JobInput start(
            StokerClient client, String id, boolean detaches, Session session) {
        JobInput input = new JobInput(client, id, detaches, session);
        Thread.ofPlatform().daemon().start(input::run);
        return input;
    }

    /// {@return how long the command may reconnect} Zero while input is on its way: a lost
    /// connection ends the job's input early, and the job could then succeed on a part of it.
    public Duration reconnectTimeout() {
        return delivered || (terminal && !sent) ? Reconnect.TIMEOUT : Duration.ZERO;
    }

    /// Says so if the job, which has succeeded, may have read an end of file in place of its input.
    public void warnIfIncomplete(StokerClient reader) {
        String why = "";
        if (lost && (sent || !terminal)) {
            why = "the connection for it was lost";
        } else if (sent && restarted(reader)) {
            why = "it started again, and input is not repeated";
        }
        if (!why.isEmpty()) {
            session.say(
                    "warning: job %s did not get its whole standard input: %s. If it needs none, run it with --no-stdin."
                            .formatted(id, why));
        }
    }

    private boolean restarted(StokerClient reader) {
        return new Reconnect(reader, session)
                        .read(() -> reader.jobs().get(id))
                        .value()
                        .status()
                        .attempt()
                > attempt;
    }

    /// {@return the job once it runs or has ended}
    public static Job awaitStart(Reconnect reconnect, String id, Consumer<Job> waiting) {
        Jobs jobs = reconnect.client().jobs();
        long firstAtNanos = System.nanoTime();
        for (long pauseMillis = 10; ; pauseMillis = Math.min(500, pauseMillis * 3 / 2)) {
            // Short at first, so that `waiting` can soon tell a person that the job is pending.
            long millis = 1_000 + (System.nanoTime() - firstAtNanos) / 1_000_000;
            Job job = reconnect.read(() -> jobs.await(id, WaitHeaders.START, millis)).value();
            if (!List.of("PENDING", "SCHEDULED").contains(job.status().state())) {
                return job;
            }
            waiting.accept(job);
            if (reconnect.client().connection().waitedMillis().orElse(0) == 0) {
                LockSupport.parkNanos(pauseMillis * 1_000_000);
            }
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
        Reconnect quiet = new Reconnect(client, _ -> {}, this::reconnectTimeout);
        JobStatus status = awaitStart(quiet, id, _ -> {}).status();
        if (!sent) {
            attempt = status.attempt();
        }
        return status.state().equals("RUNNING");
    }

    /// What was typed before Ctrl-C is the whole input, so a detached job is not killed.
    private void endTyping(Frames frames) {
        frames.closeAfter(Duration.ofSeconds(2));
        try {
            frames.write(Frames.Type.END);
            closed.join();
        } catch (IOException ended) {
            // The input has ended already.
        }
    }

    private boolean deliver() {
        try (Frames frames = client.jobs().tunnel(id, "stdin", Query.NONE)) {
            if (terminal && detaches) {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> endTyping(frames), "input"));
            }
            frames.onClose(() -> closed.complete(null));
            // On another thread, so that a lost connection is seen while no input comes.
            Thread.ofPlatform().daemon().start(() -> copy(frames));
            delivered = frames.read().type() == Frames.Type.EXIT;
        } catch (IOException broken) {
            lost = true;
        }
        return delivered;
    }

    private void copy(Frames frames) {
        try {
            frames.copy(LocalTerminal.stream(session), Frames.Type.DATA, () -> sent = true);
            frames.write(Frames.Type.END);
        } catch (IOException broken) {
            frames.close();
        }
    }
}
