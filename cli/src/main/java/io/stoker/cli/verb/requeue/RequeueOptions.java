package io.stoker.cli.verb.requeue;

import io.stoker.api.RequeueRequest;
import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.attach.HiddenInput;
import io.stoker.client.Jobs;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/// Reads how to requeue a job, and asks a person before a checkpoint is left behind.
public final class RequeueOptions {
    private static final int MAX_ANSWER_LENGTH = 100;

    private RequeueOptions() {}

    public static void declare(CommandSpec spec) {
        Options.flag(
                spec, "Continue from the last checkpoint; refused if there is none.", "--resume");
        Options.flag(
                spec,
                "Start from the beginning, also after a failure or a time limit.",
                "--restart");
        Options.flag(spec, "Leave jobs and tasks alone that have ended meanwhile.", "--if-running");
    }

    /// @param read gives the job, where a person can be asked
    public static RequeueRequest read(
            Arguments arguments, Session session, Jobs jobs, Supplier<Reply<Job>> read) {
        boolean resume = arguments.has("--resume");
        boolean restart = arguments.has("--restart");
        boolean ifRunning = arguments.has("--if-running");
        if (resume && restart) {
            throw CliFailure.usage("expected --resume or --restart, found both; leave one out");
        }
        if (!resume
                && !restart
                && !ifRunning
                && session.terminal().errInteractive()
                && HiddenInput.isTerminal(session)) {
            resume =
                    leavingCheckpoint(jobs, read.get().value())
                            .filter(job -> resumes(job, session))
                            .isPresent();
        }
        return new RequeueRequest(
                arguments.textOrNull("--reason"),
                resume ? true : null,
                restart ? true : null,
                ifRunning ? true : null);
    }

    /// {@return the job, or one of its tasks, that has a checkpoint and would start over}
    private static Optional<Job> leavingCheckpoint(Jobs jobs, Job job) {
        JobStatus status = job.status();
        if (status.tasks() != null) {
            return taskLeavingCheckpoint(jobs, job);
        }
        boolean startsOver =
                status.finishedAt() != null
                        && !List.of("TIMED_OUT", "FAILED").contains(status.state());
        return Optional.of(job).filter(_ -> startsOver && status.checkpoint() != null);
    }

    private static Optional<Job> taskLeavingCheckpoint(Jobs jobs, Job array) {
        Query query =
                Query.NONE
                        .with("array", String.valueOf(array.metadata().id()))
                        .with("state", "CANCELLED")
                        .with("resumable", "true")
                        // A list has the checkpoint only if it is named.
                        .with("fields", "metadata.id,status.checkpoint");
        return jobs.list(query, 1).values().stream().findFirst();
    }

    private static boolean resumes(Job job, Session session) {
        String step =
                Optional.ofNullable(job.status().checkpoint())
                        .map(JobStatus.Checkpoint::step)
                        .map(number -> " of step " + number)
                        .orElse("");
        session.err()
                .printf(
                        "job %d has a checkpoint%s. Resume from it (r), start over (s), or leave the job (Enter)? ",
                        job.metadata().id(), step);
        session.err().flush();
        return switch (line(session).strip().toLowerCase(Locale.ROOT)) {
            case "r", "resume" -> true;
            case "s", "start over" -> false;
            default ->
                    throw new CliFailure(
                            ExitCode.FAILURE,
                            "job %d was not requeued; --resume or --restart answers beforehand"
                                    .formatted(job.metadata().id()));
        };
    }

    private static String line(Session session) {
        var line = new StringBuilder();
        try {
            for (int next = session.in().read();
                    next >= 0 && next != '\n' && line.length() < MAX_ANSWER_LENGTH;
                    next = session.in().read()) {
                line.append((char) next);
            }
        } catch (IOException broken) {
            throw new CliFailure(ExitCode.FAILURE, "standard input: " + broken);
        }
        return line.toString();
    }
}
