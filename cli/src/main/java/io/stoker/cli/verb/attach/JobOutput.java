package io.stoker.cli.verb.attach;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.Job;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.WaitNotes;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.model.edge.Frames;
import io.stoker.model.interactive.Streams;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Copies the standard output and standard error of a job's first worker, byte for byte. After a
/// lost connection it goes on where it was.
public final class JobOutput {

    private static final Duration PAUSE = Duration.ofMillis(500);

    private static final Duration SHORT_JOB = Duration.ofSeconds(3);

    /// For the node of an ended job to connect to a controller that has restarted.
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(30);

    /// How often the node hears what it may delete; far less than it keeps.
    private static final int CONFIRM_BYTES = 1 << 20;

    public enum Result {
        /// The job has ended.
        ENDED,
        /// Standard output takes nothing more, as in `stoker run -- yes | head`.
        CLOSED,
        /// The worker is a pod, or its agent or controller is older than 0.6.0.
        ONLY_LOG
    }

    private final Reconnect reconnect;
    private final String id;
    private final Session session;
    private final RepeatedOutput out;
    private long outputBytes;
    private long errorBytes;
    private long noteBytes;
    private boolean connected;

    /// A node sends something every 3 s. This doubles with each use, for a slow line's sake.
    private volatile Duration maxSilence = Duration.ofSeconds(12);

    /// Since when a frame is awaited; empty while the reader of the output is.
    private volatile OptionalLong awaitedNanos = OptionalLong.empty();

    private @Nullable Job job;

    /// Why a part of the newest attempt's output is missing; empty when none is.
    private String missing = "";

    public JobOutput(Reconnect reconnect, String id, Session session) {
        this.reconnect = reconnect;
        this.id = id;
        this.session = session;
        this.out = new RepeatedOutput(session.rawOut());
    }

    /// {@return how one worker's output comes here} A person reads the log, which is made safe for
    /// terminals.
    public static Streams.Output wanted(Session session) {
        if (session.terminal().outInteractive()) {
            return Streams.Output.LOG;
        }
        return session.caller().mergesOutputs() ? Streams.Output.MERGED : Streams.Output.APART;
    }

    /// Copies attempt after attempt.
    public Result copy() {
        var notes = new WaitNotes(session);
        CompletableFuture<Optional<Job>> early = awaitEarlyEnd();
        Job now = JobInput.awaitStart(reconnect, id, notes::note);
        for (int attempt = 1; attempt <= now.status().attempt(); attempt++) {
            if (attempt > 1) {
                session.say("-- attempt %d begins --".formatted(attempt));
            }
            Result result = copy(attempt);
            if (result == Result.CLOSED
                    || result == Result.ONLY_LOG
                            && attempt == now.status().attempt()
                            && out.isEmpty()) {
                return result;
            }
            now = JobStates.ended(now) ? now : early.join().orElse(now);
            if (!JobStates.ended(now)) {
                now = JobInput.awaitAttemptAfter(reconnect, id, attempt, notes::note);
            }
            if (!JobStates.ended(now)) {
                now = JobInput.awaitStart(reconnect, id, notes::note);
            }
        }
        job = now;
        out.endAttempt();
        return session.rawOut().checkError() ? Result.CLOSED : Result.ENDED;
    }

    /// The tunnel takes over the command's connection. A short job does not wait for the next one
    /// to be made, because this request makes it meanwhile.
    private CompletableFuture<Optional<Job>> awaitEarlyEnd() {
        var own = new StokerClient(reconnect.client().connection().copy());
        return CompletableFuture.supplyAsync(
                        () ->
                                Optional.of(
                                                own.jobs()
                                                        .await(
                                                                id,
                                                                WaitHeaders.END,
                                                                SHORT_JOB.toMillis())
                                                        .value())
                                        .filter(JobStates::ended),
                        Thread.ofPlatform().daemon()::start)
                .exceptionally(_ -> Optional.empty());
    }

    /// {@return the job after [Result#ENDED]}
    public Job job() {
        return Objects.requireNonNull(job);
    }

    /// {@return why standard output has not got exactly the bytes of the last attempt; empty if it
    /// has}
    public String loss() {
        return missing.isEmpty() && out.isMixed()
                ? "it started again, and a part of an earlier attempt's output is printed too"
                : missing;
    }

    private Result copy(int attempt) {
        out.beginAttempt();
        outputBytes = 0;
        errorBytes = 0;
        noteBytes = 0;
        long sinceNanos = System.nanoTime();
        boolean live = true;
        while (true) {
            Optional<Result> result = connect(attempt);
            if (result.isPresent()) {
                return result.get();
            }
            Job now = reconnect.read(() -> reconnect.client().jobs().get(id)).value();
            String state = now.status().state();
            sinceNanos = live || connected ? System.nanoTime() : sinceNanos;
            live = !JobStates.ended(now);
            if (now.status().attempt() > attempt
                    || state.equals("PENDING")
                    || System.nanoTime() - sinceNanos >= NODE_TIMEOUT.toNanos()) {
                return Result.ENDED;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /// {@return empty when the connection was lost, or could not be made}
    private Optional<Result> connect(int attempt) {
        Query query = Query.NONE.with("attempt", attempt);
        connected = false;
        try (Frames frames = reconnect.client().jobs().tunnel(id, "stdout", query)) {
            Thread watch = Thread.ofPlatform().daemon().start(() -> closeWhenSilent(frames));
            frames.onClose(watch::interrupt);
            confirm(frames);
            if (read(frames).type() != Frames.Type.READY) {
                return Optional.of(withoutPipes());
            }
            connected = true;
            return Optional.of(receive(frames));
        } catch (IOException lost) {
            missing = "the connection to its node was lost";
            return Optional.empty();
        } catch (ClientException refused) {
            missing = String.valueOf(refused.getMessage());
            return switch (refused.kind()) {
                case NOT_FOUND, CONFLICT -> Optional.of(withoutPipes());
                // The controller no longer has this attempt.
                case INVALID -> Optional.of(Result.ENDED);
                case FAILED, UNAVAILABLE, NO_CONTROLLER, UNTRUSTED -> Optional.empty();
                case NOT_ALLOWED, UNSCHEDULABLE -> throw refused;
            };
        }
    }

    private Frames.Frame read(Frames frames) throws IOException {
        awaitedNanos = OptionalLong.of(System.nanoTime());
        try {
            return frames.read();
        } finally {
            awaitedNanos = OptionalLong.empty();
        }
    }

    /// A node or controller that loses its power closes no connection.
    private void closeWhenSilent(Frames frames) {
        try {
            do {
                Thread.sleep(PAUSE);
            } while (awaitedNanos.stream()
                    .allMatch(since -> System.nanoTime() - since < maxSilence.toNanos()));
            maxSilence = maxSilence.multipliedBy(2);
            frames.close();
        } catch (InterruptedException closed) {
            // The connection has ended by itself.
        }
    }

    private Result withoutPipes() {
        missing = "its node has only its log";
        return Result.ONLY_LOG;
    }

    private Result receive(Frames frames) throws IOException {
        long confirmed = outputBytes + errorBytes;
        while (true) {
            Frames.Frame frame = read(frames);
            int length = frame.bytes().length;
            switch (frame.type()) {
                case DATA -> {
                    out.write(frame.bytes());
                    outputBytes += length;
                }
                case ERRORS -> errorBytes += printError(frame);
                case NOTES -> noteBytes += printError(frame);
                default -> {
                    missing = frame.type() == Frames.Type.EXIT ? "" : frame.text();
                    return Result.ENDED;
                }
            }
            if (session.rawOut().checkError()) {
                return Result.CLOSED;
            }
            if (outputBytes + errorBytes - confirmed >= CONFIRM_BYTES) {
                confirmed = outputBytes + errorBytes;
                confirm(frames);
            }
        }
    }

    private int printError(Frames.Frame frame) {
        session.rawErr().writeBytes(frame.bytes());
        session.rawErr().flush();
        return frame.bytes().length;
    }

    private void confirm(Frames frames) throws IOException {
        frames.write(
                Frames.Type.START,
                Long.toString(outputBytes),
                Long.toString(errorBytes),
                Long.toString(noteBytes));
    }
}
