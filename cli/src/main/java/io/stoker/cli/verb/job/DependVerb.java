package io.stoker.cli.verb.job;

import io.stoker.api.job.Job;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Cells;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Reply;
import io.stoker.model.reason.Plural;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker depend`: changes what a pending job waits for.
public final class DependVerb extends NamedVerb {
    public DependVerb() {
        super(
                "depend",
                Group.JOBS,
                "Change which jobs a waiting job waits for.",
                List.of(
                        "stoker depend 12 afterok:9",
                        "stoker depend 12 \"after:9+5m,singleton\"",
                        "stoker depend 12 none"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "JOB JOBS", "A job's id; what it waits for, or none.");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        List<String> words = arguments.positionals();
        if (words.size() != 2) {
            throw CliFailure.usage(
                    "expected a job and its dependencies, such as `stoker depend 12 afterok:9`,"
                            + " found "
                            + Plural.of(words.size(), "argument"));
        }
        String job = words.getFirst();
        String id = job.startsWith("job/") ? job.substring(4) : job;
        String rules = words.getLast().equals("none") ? "" : words.getLast();
        Reply<Job> changed = Servers.client(arguments, session).jobs().depend(id, rules);
        String left = Cells.text(changed.value().spec().dependencies());
        JobColumns.print(
                arguments,
                session,
                changed,
                () ->
                        session.out()
                                .printf(
                                        "job %s (%s) waits for %s%n",
                                        id,
                                        changed.value().metadata().name(),
                                        left.isEmpty() ? "no other job" : left));
        return ExitCode.OK;
    }
}
