package io.stoker.cli.verb.job;

import io.stoker.api.WaitHeaders;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.api.stream.LogChanges;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.JobStates;
import io.stoker.cli.verb.Reconnect;
import io.stoker.cli.verb.WaitNotes;
import io.stoker.cli.verb.log.LineChoice;
import io.stoker.cli.verb.log.LinePages;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/// Prints a job's log as it grows, attempt after attempt, until the job has ended.
final class LogFollower {
    private static final int FINAL_LOOKS = 3;
    private final StokerClient client;
    private final Session session;
    private final JobWatch watch;
    private final Reconnect reconnect;
    private final WaitNotes notes;
    private final LinePages.Loss loss;
    private boolean anyTaskRan;
    private Optional<JobStatus> end = Optional.empty();

    LogFollower(StokerClient client, Session session) {
        this(new Reconnect(client, session), new LinePages.Loss(false), session);
    }

    LogFollower(Reconnect reconnect, LinePages.Loss loss, Session session) {
        this.loss = loss;
        this.reconnect = reconnect;
        this.client = reconnect.client();
        this.session = session;
        this.notes = new WaitNotes(session);
        this.watch = new JobWatch(client, session);
    }

    /// {@return what was read; empty if it could not be read} A log that cannot be read for a
    /// moment must not hide how its job ends.
    static <T> Optional<T> read(Reconnect reconnect, Supplier<T> page) {
        try {
            return Optional.of(reconnect.read(page));
        } catch (ClientException failure) {
            if (failure.kind() == ClientException.Kind.NOT_FOUND
                    || failure.kind() == ClientException.Kind.FAILED) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /// {@return how the followed job has ended, unless it is an array or the reader has gone}
    Optional<JobStatus> end() {
        return end;
    }

    /// Follows a service's replicas, also later ones, until the service is deleted.
    void followService(String name, LineChoice choice) throws IOException {
        new GroupFollower(reconnect, session, choice, "job", loss)
                .follow(
                        (query, millis) ->
                                client.services().awaitLogChanges(name, query, millis).value(),
                        () -> LogSource.replicas(client, name));
    }

    private LogChanges awaitTasks(String id, Query query, long millis) {
        if (!anyTaskRan) {
            notes.note(client.jobs().get(id).value());
        }
        long held = anyTaskRan ? millis : Math.min(millis, notes.maxMillis());
        LogChanges changes = client.jobs().awaitLogChanges(id, query, held).value();
        anyTaskRan |= !changes.items().isEmpty();
        return changes;
    }

    private int followTasks(String id, LineChoice choice) throws IOException {
        new GroupFollower(reconnect, session, choice, "task", loss)
                .follow(
                        (query, millis) -> awaitTasks(id, query, millis),
                        () -> LogSource.tasks(client, id));
        return session.out().checkError() ? ExitCode.OK : watch.exitCode(job(id));
    }

    /// Follows a job that was just submitted, from its first attempt.
    ///
    /// @return the exit code for the job's end
    int followNew(String id, LineChoice choice) throws IOException {
        return follow(id, choice, true);
    }

    /// Follows the lines that are wanted, from the newest attempt.
    ///
    /// @return the exit code for the job's end
    int follow(String id, LineChoice choice) throws IOException {
        return follow(id, choice, false);
    }

    private int follow(String id, LineChoice choice, boolean fromFirst) throws IOException {
        // Only a client that has connected once outlasts a controller's restart.
        long millis = client.connection().hasConnected() ? Long.MAX_VALUE : 0;
        Job job = awaitAttempt(id, 1, millis);
        if (job.status().tasks() != null) {
            anyTaskRan = !job.status().state().equals("PENDING");
            return followTasks(id, choice);
        }
        return new Attempts(id, choice, fromFirst).await(job);
    }

    private Job awaitAttempt(String id, long number, long millis) {
        String goal = notes.orNewReason(WaitHeaders.ATTEMPT + number);
        long held = Math.min(millis, notes.maxMillis());
        Job job = reconnect.read(() -> client.jobs().await(id, goal, held)).value();
        notes.note(job);
        return job;
    }

    private Job job(String id) {
        return reconnect.read(() -> client.jobs().get(id)).value();
    }

    /// The logs of one job's attempts, one after the other.
    private final class Attempts {
        private final String id;
        private final LineChoice choice;
        private final boolean fromFirst;
        private long attempt;

        /// Reads that have failed since the attempt ended.
        private int failedLooks;

        private Optional<LinePages> pages = Optional.empty();

        Attempts(String id, LineChoice choice, boolean fromFirst) {
            this.id = id;
            this.choice = choice;
            this.fromFirst = fromFirst;
        }

        /// Each request returns when there are lines, the log is complete, or an attempt begins.
        int await(Job first) throws IOException {
            JobStatus status = first.status();
            // Whoever read this may have seen enough: `stoker logs 12 -f | grep -m1 ready`.
            while (!session.out().checkError()) {
                boolean moved;
                if (pages.isPresent() && pages.get().end().isEmpty() && failedLooks < FINAL_LOOKS) {
                    LinePages open = pages.get();
                    Optional<Boolean> lines = read(reconnect, open::await);
                    moved = lines.orElse(false) || open.end().isPresent();
                    status = lines.isPresent() ? open.end().orElse(status) : job(id).status();
                    if (lines.isEmpty()
                            && (JobStates.ended(status) || status.attempt() > attempt)) {
                        failedLooks++;
                    }
                } else if (status.attempt() > attempt) {
                    begin(status);
                    continue;
                } else if (JobStates.ended(status)) {
                    return finish(first, status);
                } else {
                    status = awaitAttempt(id, attempt + 1, Long.MAX_VALUE).status();
                    moved = status.attempt() > attempt || JobStates.ended(status);
                }

                if (!moved) {
                    watch.pauseUnlessHeld();
                }
            }
            return ExitCode.OK;
        }

        /// Opens the next attempt that the controller still has, however briefly it ran.
        private void begin(JobStatus status) {
            long next = status.attempt();
            if ((attempt > 0 || fromFirst) && status.attempts() != null) {
                for (JobStatus.Attempt one : status.attempts()) {
                    next = one.number() > attempt ? Math.min(next, one.number()) : next;
                }
            }
            pages.ifPresent(LinePages::finishLine);
            LineChoice wanted = choice;
            if (attempt > 0) {
                session.out().flush();
                session.say("-- attempt %d begins --".formatted(next));
                wanted =
                        new LineChoice(
                                choice.ranks(), 0, choice.since(), choice.pattern(), choice.form());
            }
            pages = Optional.of(new LinePages(client, session, id, next, wanted).noting(loss));
            attempt = next;
            failedLooks = 0;
        }

        private int finish(Job job, JobStatus status) {
            end = Optional.of(status);
            pages.ifPresent(LinePages::finishLine);
            session.out().flush();
            return watch.exitCode(JobColumns.name(job), status);
        }
    }
}
