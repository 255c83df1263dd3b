package io.stoker.cli.verb.job;

import io.stoker.api.WaitHeaders;
import io.stoker.api.explain.LastError;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.verb.JobReads;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.WaitNotes;
import io.stoker.client.Jobs;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// Waits for jobs to end and turns their ends into exit codes.
public final class JobWatch {

    private static final long FIRST_PAUSE_MILLIS = 25;
    private static final long MAX_PAUSE_MILLIS = 500;

    /// A shell can end before the controller has heard of its job's end.
    private static final long STOP_MILLIS = 2_000;

    private final StokerClient client;
    private final Session session;
    private long pauseMillis = FIRST_PAUSE_MILLIS;

    public JobWatch(StokerClient client, Session session) {
        this.client = client;
        this.session = session;
    }

    /// {@return the exit code for the job's end, once it has ended}
    public int waitFor(String id) throws IOException {
        return exitCode(awaitEnd(id));
    }

    /// The same as [#exitCode(Job)] for a job whose log was not shown.
    int explainedExitCode(Job job) {
        int code = exitCode(job);
        lastError(client.jobs(), JobColumns.name(job), job.status())
                .map(LastError::line)
                .ifPresent(line -> session.say("  " + line));
        return code;
    }

    /// Says why a job ended under its shell, unless the shell's own exit code ended it.
    void explainStop(String id) {
        try {
            Job job = client.jobs().await(id, WaitHeaders.END, STOP_MILLIS).value();
            if (JobStates.ended(job) && !"USER_ERROR".equals(job.status().cause())) {
                exitCode(job);
            }
        } catch (ClientException unknown) {
            // The shell's exit code stands.
        }
    }

    /// {@return empty unless the job has failed, and the caller may read its log}
    static Optional<LastError> lastError(Jobs jobs, String id, JobStatus status) {
        boolean failed =
                List.of("FAILED", "TIMED_OUT").contains(status.state())
                        || status.state().equals("PENDING") && status.retries() > 0;
        try {
            return failed ? Optional.of(jobs.lastError(id).value()) : Optional.empty();
        } catch (ClientException unknown) {
            return Optional.empty();
        }
    }

    /// {@return the job as `stoker job -o json` shows it}
    Json current(String id) {
        return new Reconnect(client, session).read(() -> client.jobs().get(id)).json();
    }

    Job awaitEnd(String id) throws IOException {
        return await(id, WaitHeaders.END, _ -> false);
    }

    /// The same for one of many jobs, whose ends come with the same requests.
    Job awaitEnd(JobReads jobs, String id) throws IOException {
        return await(WaitHeaders.END, _ -> false, (goal, millis) -> jobs.await(id, goal, millis));
    }

    /// {@return the job once it has ended or is far enough}
    Job await(String id, String goal, Predicate<Job> farEnough) throws IOException {
        return await(goal, farEnough, (asked, millis) -> client.jobs().await(id, asked, millis));
    }

    private Job await(
            String goal, Predicate<Job> farEnough, BiFunction<String, Long, Reply<Job>> request)
            throws IOException {
        Reconnect reconnect = new Reconnect(client, session);
        var notes = new WaitNotes(session);
        while (true) {
            Job job =
                    reconnect
                            .read(() -> request.apply(notes.orNewReason(goal), notes.maxMillis()))
                            .value();
            if (JobStates.ended(job) || farEnough.test(job)) {
                return job;
            }
            notes.note(job);
            pauseUnlessHeld();
        }
    }

    /// {@return the exit code for a job that has ended: its own, or the one for how it ended}
    int exitCode(Job job) {
        return exitCode(JobColumns.name(job), job.status());
    }

    int exitCode(String id, JobStatus status) {
        String state = status.state();
        if (state.equals("COMPLETED")) {
            return ExitCode.OK;
        }
        String cause = Cells.text(status.cause());
        String message = Cells.text(status.message());
        session.say(
                "job %s ended %s%s%s"
                        .formatted(
                                id,
                                state,
                                cause.isEmpty() ? "" : " (" + cause + ")",
                                message.isEmpty() ? "" : ": " + message));
        if (state.equals("REJECTED")) {
            return ExitCode.UNSCHEDULABLE;
        }
        int code = Objects.requireNonNullElse(status.exitCode(), 0);
        return state.equals("FAILED") && code > 0 && code < 256 ? code : ExitCode.ENDED_BADLY;
    }

    /// A controller at which too many requests wait answers at once.
    void pauseUnlessHeld() throws IOException {
        session.out().flush();
        if (client.connection().waitedMillis().orElse(0) == 0) {
            pause();
        }
    }

    /// Pauses before the next look: briefly at first, longer as nothing happens.
    void pause() throws IOException {
        session.out().flush();
        try {
            Thread.sleep(nextPauseMillis());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopped);
        }
    }

    long nextPauseMillis() {
        long millis = pauseMillis;
        pauseMillis = Math.min(MAX_PAUSE_MILLIS, millis * 3 / 2);
        return millis;
    }

    /// Something happened: look again soon.
    void quicken() {
        pauseMillis = FIRST_PAUSE_MILLIS;
    }
}
