package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.api.job.JobUpdate;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Jobs;
import io.stoker.client.Reply;
import io.stoker.model.TimeRules;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker update`.
public final class UpdateVerb extends NamedVerb {

    public UpdateVerb() {
        super(
                "update",
                Group.JOBS,
                "Change the time limit, priority or queue of jobs.",
                List.of(
                        "stoker update 12 --time +4h",
                        "stoker update 12 13 --queue nlp --priority low"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB...", "Ids of jobs.");
        Options.text(
                spec,
                "DURATION",
                "Time limit, such as 8h, +30m or none. Only operators raise it.",
                "-t",
                "--time");
        Options.text(spec, "PRIORITY", "A class such as high, or a number.", "-p", "--priority");
        Options.text(spec, "QUEUE", "New queue of a waiting job.", "-q", "--queue");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> ids =
                arguments.names(
                        "job", "expected the id of a job, such as `stoker update 12 --time 8h`");
        if (Stream.of("-t", "-p", "-q").noneMatch(arguments::has)) {
            throw CliFailure.usage("expected what to change: --time, --priority or --queue");
        }
        var update =
                new JobUpdate(
                        arguments.textOrNull("-t"),
                        arguments.textOrNull("-p"),
                        arguments.textOrNull("-q"));
        Jobs jobs = Servers.client(arguments, session).jobs();
        return EachName.run(
                "job",
                ids,
                session,
                id -> {
                    Reply<Job> job = jobs.update(id, update);
                    JobColumns.print(
                            arguments,
                            session,
                            job,
                            () -> session.out().println(line(id, job.value())));
                });
    }

    private static String line(String id, Job job) {
        double seconds = Objects.requireNonNullElse(job.spec().time().limitSeconds(), 0.0);
        return "job %s (%s): time limit %s, priority %s, queue %s"
                .formatted(
                        id,
                        job.metadata().name(),
                        TimeRules.limitText(Math.round(1_000 * seconds)),
                        job.spec().priority(),
                        job.spec().queue());
    }
}
