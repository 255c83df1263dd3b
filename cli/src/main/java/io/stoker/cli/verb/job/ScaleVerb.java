package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.model.reason.Plural;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker scale`: chooses how many workers an elastic job has.
public final class ScaleVerb extends NamedVerb {
    public ScaleVerb() {
        super(
                "scale",
                Group.JOBS,
                "Change how many workers an elastic job has while it runs.",
                List.of("stoker scale 12 8", "stoker scale 12 auto"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(
                spec,
                "JOB WORKERS",
                "A job's id; how many workers, or auto to leave that to the scheduler.");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.size() != 2) {
            throw CliFailure.usage(
                    "expected a job and a number of workers, such as `stoker scale 12 8`,"
                            + " found "
                            + Plural.of(words.size(), "argument"));
        }
        String job = words.getFirst();
        String id = job.startsWith("job/") ? job.substring(4) : job;
        Reply<Job> changed =
                Servers.client(arguments, session).jobs().scale(id, workers(words.getLast()));
        JobColumns.print(
                arguments,
                session,
                changed,
                () -> session.out().println("job " + id + " " + told(changed.value())));
        return ExitCode.OK;
    }

    private static int workers(String word) {
        if (word.equals("auto")) {
            return 0;
        }
        if (!word.matches("[1-9][0-9]{0,8}")) {
            throw CliFailure.usage(
                    "WORKERS: expected a number of 1 or more, or auto, found '" + word + "'");
        }
        return Integer.parseInt(word);
    }

    private static String told(Job job) {
        String name = "(" + job.metadata().name() + ")";
        Integer wanted = job.spec().elastic() == null ? null : job.spec().elastic().wanted();
        long now = job.status().size();
        if (wanted == null) {
            return name + ": the scheduler chooses its size again";
        }
        if (now == 0) {
            return "%s starts with at most %s".formatted(name, Plural.of(wanted, "worker"));
        }
        return now >= wanted
                ? "%s has %s".formatted(name, Plural.of(wanted, "worker"))
                : "%s has %s and grows to %s when there are idle GPUs that no pending job can use"
                        .formatted(name, Plural.of(now, "worker"), wanted);
    }
}
