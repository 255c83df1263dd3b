package io.stoker.cli.verb.attach;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.Reconnect;
import io.stoker.client.Jobs;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Passes standard input on to a job's first worker, in the background. Each attempt and each new
/// connection gets it from its first byte.
public final class JobInput {

    /// Half of the time after which a node ends an input that no client has begun.
    private static final int DOUBT_SECONDS = 30;

    private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    private final StokerClient client;
    private final String id;
    private final boolean terminal;
    private final KeptInput input = new KeptInput();
    private volatile Delivery delivery = new Delivery(0);
    private volatile String failure = "";

    private JobInput(StokerClient client, String id, boolean terminal) {
        this.client = copy(client);
        this.id = id;
        this.terminal = terminal;
    }

    /// {@return whether there may be input to pass on}
    public static boolean exists(Session session) {
        return LocalTerminal.hasInput(session);
    }

    /// @param detaches whether Ctrl-C leaves the job running
    public static JobInput start(
            StokerClient client, String id, boolean detaches, Session session) {
        JobInput input = new JobInput(client, id, LocalTerminal.isInput(session));
        if (input.terminal && detaches) {
            session.caller().onSignal(input::endTyping);
        }
        input.start(LocalTerminal.stream(session));
        return input;
    }

    /// Ends the input at once, for an agent before 0.6.0, which waits for one whenever a client is
    /// attached.
    public static void sendNone(StokerClient client, String id) {
        new JobInput(client, id, false).start(InputStream.nullInputStream());
    }

    /// A client belongs to one thread.
    private static StokerClient copy(StokerClient client) {
        return new StokerClient(client.connection().copy());
    }

    private void start(InputStream stream) {
        Thread.ofPlatform().daemon().start(() -> read(stream));
        Thread.ofPlatform().daemon().start(this::followAttempts);
    }

    private void read(InputStream stream) {
        try {
            input.fill(stream);
        } catch (IOException | InterruptedException unreadable) {
            if (terminal) {
                input.end();
            } else {
                cancel("it cannot be read here: " + unreadable.getMessage());
            }
        }
    }

    /// Fails unless the job, which has ended, has had no other input than this one.
    public void requireDelivered(StokerClient reader, JobStatus end) {
        Delivery last = delivery;
        boolean doubt = last.lost || end.runSeconds() >= DOUBT_SECONDS;
        boolean open = !input.hasEnded() && !terminal;
        boolean delivered = last.attempt == end.attempt() && last.done.isDone();
        String why = failure;
        if (why.isEmpty()
                && end.state().equals("COMPLETED")
                && !delivered
                && (input.hasBytes() || open && doubt)) {
            why = askNode(reader, end.attempt(), doubt);
        }
        if (!why.isEmpty()) {
            throw new CliFailure(
                    ExitCode.FAILURE,
                    "job %s did not get its whole standard input: %s. Give it a file instead, or --no-stdin if it needs none"
                            .formatted(id, why));
        }
    }

    /// {@return why the program may have read an end of file in place of the input, or nothing}
    ///
    /// @param doubt whether the node may have given up waiting for it
    private String askNode(StokerClient reader, int attempt, boolean doubt) {
        String lost = doubt ? "the connection for it was lost" : "";
        try (Frames frames =
                reader.jobs().tunnel(id, "stdin", Query.NONE.with("attempt", attempt))) {
            return frames.read().type() == Frames.Type.EXIT ? "" : lost;
        } catch (IOException broken) {
            return lost;
        } catch (ClientException refused) {
            if (refused.kind() != ClientException.Kind.CONFLICT) {
                return lost;
            }
            return input.hasBytes() ? "a pod or a simulated worker takes none" : "";
        }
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

    /// {@return the job once it has ended, or has an attempt after this one}
    static Job awaitAttemptAfter(
            Reconnect reconnect, String id, int attempt, Consumer<Job> waiting) {
        Jobs jobs = reconnect.client().jobs();
        String goal = WaitHeaders.ATTEMPT + (attempt + 1);
        for (long millis = 1_000; ; millis = Math.min(2 * millis, WaitHeaders.MAX_MILLIS)) {
            long held = millis;
            Job job = reconnect.read(() -> jobs.await(id, goal, held)).value();
            if (JobStates.ended(job) || job.status().attempt() > attempt) {
                return job;
            }
            waiting.accept(job);
            if (reconnect.client().connection().waitedMillis().orElse(0) == 0) {
                LockSupport.parkNanos(FIRST_PAUSE.toNanos());
            }
        }
    }

    private void followAttempts() {
        Reconnect quiet = new Reconnect(client, _ -> {}, () -> Reconnect.TIMEOUT);
        try {
            Job job = awaitStart(quiet, id, _ -> {});
            while (!JobStates.ended(job)) {
                if (!input.isWhole()) {
                    cancel(
                            "it started again, and more than %d MiB cannot be sent again"
                                    .formatted(KeptInput.MAX_BYTES >> 20));
                    return;
                }
                Delivery current = new Delivery(job.status().attempt());
                delivery = current;
                StokerClient own = copy(client);
                Thread.ofPlatform().daemon().start(() -> current.run(own));
                job = awaitAttemptAfter(quiet, id, current.attempt, _ -> {});
                current.stopped.complete(null);
                job = JobStates.ended(job) ? job : awaitStart(quiet, id, _ -> {});
            }
        } catch (ClientException gone) {
            // The main thread reports the controller's absence.
        }
    }

    private void cancel(String why) {
        failure = why;
        try {
            copy(client).jobs().cancel(id, "its standard input was cut off");
        } catch (ClientException gone) {
            // The job has ended, or the main thread reports the controller's absence.
        }
    }

    /// What was typed before Ctrl-C is the whole input, so a detached job is not killed.
    private void endTyping() {
        input.end();
        if (delivery.attempt > 0) {
            delivery.done.copy().completeOnTimeout(null, 2, TimeUnit.SECONDS).join();
        }
    }

    /// Sends the input to one attempt, and connects again when the connection is lost.
    private final class Delivery {

        final int attempt;
        final CompletableFuture<Void> done = new CompletableFuture<>();
        final CompletableFuture<Void> stopped = new CompletableFuture<>();
        volatile boolean lost;

        Delivery(int attempt) {
            this.attempt = attempt;
        }

        void run(StokerClient own) {
            long pauseNanos = FIRST_PAUSE.toNanos();
            while (!stopped.isDone() && !deliver(own) && input.isWhole()) {
                lost = true;
                LockSupport.parkNanos(pauseNanos);
                pauseNanos = Math.min(MAX_PAUSE.toNanos(), pauseNanos * 5 / 4);
            }
        }

        /// {@return whether there is nothing more to try}
        private boolean deliver(StokerClient own) {
            try (Frames frames = own.jobs().tunnel(id, "stdin", Query.NONE)) {
                stopped.thenRun(frames::close);
                // On another thread, so that a lost connection is seen while no input comes.
                Thread.ofPlatform().daemon().start(() -> send(frames));
                if (frames.read().type() == Frames.Type.EXIT) {
                    done.complete(null);
                }
                // After a loss, the node may still hold the pipe for the earlier connection.
                return done.isDone() || !lost;
            } catch (IOException broken) {
                return stopped.isDone();
            } catch (ClientException refused) {
                return refused.kind() == ClientException.Kind.CONFLICT;
            }
        }

        private void send(Frames frames) {
            try {
                long number = 0;
                for (Optional<byte[]> piece = input.piece(number);
                        piece.isPresent();
                        piece = input.piece(++number)) {
                    frames.write(Frames.Type.DATA, piece.get(), piece.get().length);
                }
                frames.write(Frames.Type.END);
            } catch (IOException | InterruptedException broken) {
                frames.close();
            }
        }
    }
}
