package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.api.job.JobStatus;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.verb.JobNames;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker checkpoint`: asks a running job to save, and waits for what becomes of it.
public final class CheckpointVerb extends NamedVerb {

    public CheckpointVerb() {
        super(
                "checkpoint",
                Group.JOBS,
                "Ask a running job to save a checkpoint, and wait until it has.",
                List.of("stoker checkpoint 12", "stoker checkpoint 12 --timeout 10m"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB", "A running job's id or name.");
        Options.text(spec, "TIME", "How long to wait for its answer. Default 60s.", "--timeout");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        String word = arguments.only("job id or name");
        StokerClient client = Servers.client(arguments, session);
        String id = new JobNames(client, session).one(word, JobNames.Match.UNFINISHED);
        Reply<Job> job = client.jobs().checkpoint(id, arguments.textOrNull("--timeout"));
        JobStatus.AwaitedCheckpoint asked = job.value().status().checkpointAsked();
        JobWatch watch = new JobWatch(client, session);
        while (job.value().status().checkpointAsked() != null) {
            watch.pause();
            job = client.jobs().get(id);
        }
        return tell(arguments, session, job, asked == null ? null : asked.at());
    }

    /// @param asked when the request was made; null when it was answered at once
    private static int tell(
            Arguments arguments, Session session, Reply<Job> job, @Nullable String asked) {
        List<JobStatus.CheckpointOutcome> reports = Cells.items(job.value().status().checkpoints());
        boolean answered = !reports.isEmpty() && !before(reports.getLast().at(), asked);
        JobColumns.print(
                arguments,
                session,
                job,
                () -> {
                    if (answered) {
                        session.out().println(CheckpointText.report(reports.getLast()));
                    } else {
                        session.say(
                                "job " + job.value().metadata().id() + " ended before it answered");
                    }
                });
        return answered && reports.getLast().outcome().equals("saved")
                ? ExitCode.OK
                : ExitCode.FAILURE;
    }

    private static boolean before(@Nullable String reported, @Nullable String asked) {
        return reported != null
                && asked != null
                && Instant.parse(reported).isBefore(Instant.parse(asked));
    }
}
