package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Jobs;
import io.stoker.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/// Verbs that change jobs: `cancel`, `hold`, `release`, `requeue`.
///
/// @param kind what is done
public record JobAction(Kind kind) implements Verb {

    /// What can be done to a job.
    public enum Kind {
        CANCEL(
                "Cancel jobs: workers get TERM, then KILL after the grace period.",
                "cancelled",
                true),
        HOLD("Keep waiting jobs from starting.", "held", false),
        RELEASE("Let held jobs start.", "released", false),
        REQUEUE("Stop jobs and put them back into their queue.", "requeued", true);

        private final String summary;
        private final String done;
        private final boolean hasReason;

        Kind(String summary, String done, boolean hasReason) {
            this.summary = summary;
            this.done = done;
            this.hasReason = hasReason;
        }
    }

    @Override
    public String name() {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String summary() {
        return kind.summary;
    }

    @Override
    public List<String> examples() {
        List<String> examples =
                new ArrayList<>(
                        List.of("stoker " + name() + " 12", "stoker " + name() + " 12 13 14"));
        if (kind.hasReason) {
            examples.add("stoker " + name() + " 12 --reason \"wrong data set\"");
        }
        if (kind == Kind.CANCEL) {
            examples.add("stoker jobs --state PENDING -o name | xargs stoker cancel");
        }
        return examples;
    }

    @Override
    public Group group() {
        return Group.JOBS;
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB...", "Ids of jobs; job/12 is read as 12.");
        if (kind.hasReason) {
            Options.text(spec, "TEXT", "Reason, recorded in the job's history.", "--reason");
        }
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> ids =
                arguments.names(
                        "job", "expected the id of a job, such as `stoker " + name() + " 12`");
        Jobs jobs = Servers.client(arguments, session).jobs();
        return EachName.run(
                "job",
                ids,
                session,
                id -> {
                    Reply<Job> job =
                            switch (kind) {
                                case CANCEL -> jobs.cancel(id, arguments.textOrNull("--reason"));
                                case REQUEUE -> jobs.requeue(id, arguments.textOrNull("--reason"));
                                case HOLD -> jobs.hold(id);
                                case RELEASE -> jobs.release(id);
                            };
                    JobColumns.print(
                            arguments,
                            session,
                            job,
                            () ->
                                    session.out()
                                            .printf(
                                                    "job %s (%s) %s%n",
                                                    id, job.value().metadata().name(), kind.done));
                });
    }
}
